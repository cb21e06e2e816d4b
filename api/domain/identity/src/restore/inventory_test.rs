//! Tests the record counts and the inconsistencies that an inventory reports.

use super::{build_inventory, check_signing};
use crate::clients::client::ClientPatch;
use crate::ids::{GroupId, UserId};
use crate::testing::{TestRealm, root, vo};
use crate::tokens::keys::{self, SigningKeys};
use crate::users::group::{self, Membership, Memberships, NewGroup};
use crate::users::user::{self, NewUser, Provenance, UserPatch};

const ANNA: UserId = UserId([1; 16]);
const PHYSICS: GroupId = GroupId([2; 16]);

fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let fields = UserPatch { user_name: Some("anna".to_owned()), ..UserPatch::default() };
    let new = NewUser { id: ANNA, fields, provenance: Provenance::Administrator };
    let realm = fixture.realm();
    fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    let new = NewGroup { id: PHYSICS, name: "physics".to_owned(), parent: None, ..NewGroup::default() };
    fixture.transact(|tx| group::create(tx, &vo(), &new, &root())).unwrap();
    let provenance = Provenance::Administrator;
    fixture.transact(|tx| group::add_member(tx, &vo(), ANNA, PHYSICS, None, provenance, &root())).unwrap();
    fixture
}

#[test]
fn all_records_are_counted_and_consistent() {
    let inventory = setup().store.with_view(build_inventory).unwrap();
    assert_eq!([inventory.realms, inventory.users, inventory.groups, inventory.memberships, inventory.clients], [1; 5]);
    assert!(inventory.inconsistencies.is_empty(), "{:?}", inventory.inconsistencies);
}

#[test]
fn signing_key_that_differs_from_the_published_key_is_reported() {
    let fixture = setup();
    let signing_errors = || fixture.store.with_view(check_signing).unwrap();
    assert_eq!(signing_errors(), Vec::<String>::new());
    let key = fixture.store.with_view(|view| keys::list(view, &vo())).unwrap().remove(0);
    let other = keys::generate(key.row.alg().unwrap(), key.key.1.clone()).unwrap();
    fixture.commit(|tx| {
        let row = keys::SigningKey { public_jwk: other.public_jwk.clone(), ..key.row.clone() };
        let _ = tx.put::<SigningKeys>(key.key.clone(), row).unwrap();
    });
    assert!(matches!(&signing_errors()[..], [error] if error.starts_with("realm vo: ")), "{:?}", signing_errors());
}

#[test]
fn dangling_references_are_reported() {
    let fixture = setup();
    let missing_user = UserId([8; 16]);
    let missing_group = GroupId([9; 16]);
    fixture.commit(|tx| {
        let _ = tx.put::<Memberships>((vo(), missing_user, missing_group), Membership::default()).unwrap();
        for key in keys::list(tx, &vo()).unwrap() {
            tx.delete::<SigningKeys>(&key.key).unwrap();
        }
    });
    let errors = fixture.store.with_view(build_inventory).unwrap().inconsistencies;
    assert_eq!(errors.len(), 3, "{errors:?}");
    for (error, expected_id) in
        errors.iter().zip([vo().to_string(), missing_user.to_string(), missing_group.to_string()])
    {
        assert!(error.contains(&expected_id), "{error}");
    }
}
