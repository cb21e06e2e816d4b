//! Tests the record counts and the inconsistencies that an inventory reports.

use super::{inventory, signing_faults};
use crate::client::ClientPatch;
use crate::group::{self, Membership, Memberships, NewGroup};
use crate::ids::{GroupId, UserId};
use crate::keys::{self, SigningKeys};
use crate::testing::{World, root, vo};
use crate::user::{self, NewUser, Provenance, UserPatch};

const ANNA: UserId = UserId([1; 16]);
const PHYSICS: GroupId = GroupId([2; 16]);

fn world() -> World {
    let world = World::new();
    world.client("robot", "openid", ClientPatch::default());
    let fields = UserPatch { user_name: Some("anna".to_owned()), ..UserPatch::default() };
    let new = NewUser { id: ANNA, fields, provenance: Provenance::Administrator };
    let realm = world.realm();
    world.decided(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    let new = NewGroup { id: PHYSICS, name: "physics".to_owned(), parent: None, ..NewGroup::default() };
    world.decided(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
    let by = Provenance::Administrator;
    world.decided(|tx| group::add_member(tx, &vo(), ANNA, PHYSICS, None, by, &root())).unwrap();
    world
}

#[test]
fn all_records_are_counted_and_fit_together() {
    let found = world().store.look(inventory).unwrap();
    assert_eq!([found.realms, found.people, found.groups, found.memberships, found.clients], [1; 5]);
    assert!(found.faults.is_empty(), "{:?}", found.faults);
}

#[test]
fn a_realm_that_signs_with_another_key_than_it_publishes_is_a_fault() {
    let world = world();
    let faults = || world.store.look(signing_faults).unwrap();
    assert_eq!(faults(), Vec::<String>::new());
    let key = world.store.look(|view| keys::list(view, &vo())).unwrap().remove(0);
    let other = keys::generate(key.row.alg().unwrap(), key.key.1.clone()).unwrap();
    world.commit(|tx| {
        let row = keys::SigningKey { public_jwk: other.public_jwk.clone(), ..key.row.clone() };
        let _ = tx.put::<SigningKeys>(key.key.clone(), row).unwrap();
    });
    assert!(matches!(&faults()[..], [fault] if fault.starts_with("realm vo: ")), "{:?}", faults());
}

#[test]
fn records_that_name_what_does_not_exist_are_faults() {
    let world = world();
    let (nobody, nowhere) = (UserId([8; 16]), GroupId([9; 16]));
    world.commit(|tx| {
        let _ = tx.put::<Memberships>((vo(), nobody, nowhere), Membership::default()).unwrap();
        for key in keys::list(tx, &vo()).unwrap() {
            tx.delete::<SigningKeys>(&key.key).unwrap();
        }
    });
    let faults = world.store.look(inventory).unwrap().faults;
    assert_eq!(faults.len(), 3, "{faults:?}");
    for (fault, named) in faults.iter().zip([vo().to_string(), nobody.to_string(), nowhere.to_string()]) {
        assert!(fault.contains(&named), "{fault}");
    }
}
