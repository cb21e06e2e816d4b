//! Tests of the expiry of registered clients.

use raft_store_core::TxDecision;

use super::tests::{ANNA, BEN, Client, add, nobody, open_to, signed_in, web};
use super::*;
use crate::client;
use crate::ids::{RealmId, UserId};
use crate::realm::Registrants;
use crate::testing::{World, root, vo};
use crate::user::{self, Purge};

const DAY: u64 = 24 * 3600;

impl World {
    fn is_there(&self, client: &Client) -> bool {
        self.store.look(|view| client::get(view, &vo(), &client.id)).unwrap().is_some()
    }

    /// Deletes expired clients, as the leader's job does.
    fn clean(&self) -> usize {
        let mut gone = 0;
        loop {
            let due: Vec<(RealmId, _)> = self.store.look(due).unwrap();
            match self.store.run(|tx| expire(tx, &due, &crate::access::Caller::system())).unwrap() {
                0 => return gone,
                some => gone += some,
            }
        }
    }

    fn uses(&self, client: &Client) -> bool {
        let realm = self.realm();
        let noted = self.store.run(|tx| {
            let noted = note_use(tx, &realm, &client.id)?;
            Ok(if noted { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) })
        });
        noted.unwrap()
    }
}

#[test]
fn a_client_that_nobody_used_goes_after_a_day_and_a_used_one_stays() {
    let world = open_to(Registrants::Anyone);
    let clients: Vec<Client> = (0..50).map(|_| add(&world, &web(), &nobody()).unwrap()).collect();
    assert!(world.uses(&clients[7]));
    world.pass(DAY - 1);
    assert_eq!(world.clean(), 0);
    world.pass(1);
    assert_eq!(world.clean(), 49);
    let left: Vec<usize> = (0..50).filter(|n| world.is_there(&clients[*n])).collect();
    assert_eq!(left, [7]);
    let event = world.events().pop().unwrap();
    assert_eq!(
        (event["what"].as_str(), event["changes"]["clients"].as_array().unwrap().len()),
        (Some("client.expire"), 9)
    );
}

/// The realm's refresh tokens last 30 days, and one may have been issued a day after the use was recorded.
#[test]
fn a_used_client_goes_when_its_last_refresh_token_has_ended() {
    let world = open_to(Registrants::Anyone);
    let client = add(&world, &web(), &nobody()).unwrap();
    assert!(world.uses(&client));
    assert!(!world.uses(&client), "once a day");
    world.pass(20 * DAY);
    assert!(world.uses(&client));
    world.pass(31 * DAY);
    assert_eq!(world.clean(), 0);
    world.pass(DAY);
    assert_eq!(world.clean(), 1);
}

#[test]
fn what_a_person_registered_stays_once_it_was_used() {
    let world = open_to(Registrants::People);
    let anna = signed_in(&world, ANNA);
    let (used, unused) = (add(&world, &web(), &anna).unwrap(), add(&world, &web(), &anna).unwrap());
    assert!(world.uses(&used));
    world.pass(30 * DAY);
    assert_eq!(world.clean(), 0);
    world.pass(DAY);
    assert_eq!((world.clean(), world.is_there(&unused)), (1, false));
    world.pass(1000 * DAY);
    assert_eq!((world.clean(), world.is_there(&used)), (0, true));
}

#[test]
fn clients_of_a_deleted_person_go_when_nobody_uses_them() {
    let world = open_to(Registrants::People);
    let (anna, ben) = (signed_in(&world, ANNA), signed_in(&world, BEN));
    let clients: Vec<Client> = (0..60).map(|_| add(&world, &web(), &anna).unwrap()).collect();
    let shared = Managed { id: &clients[3].id, token: Some(&clients[3].token) };
    world.decided(|tx| redeem(tx, &vo(), shared, &ben)).unwrap();
    for client in &clients {
        world.uses(client);
    }
    world.decided(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap();
    while world.store.run(|tx| user::purge_step(tx, &vo(), ANNA)).unwrap() == Purge::More {}
    let owned = |user: UserId| world.store.look(|view| clients_of(view, &vo(), user)).unwrap();
    assert_eq!((owned(ANNA).len(), owned(BEN)), (0, vec![clients[3].id.clone()]));
    world.pass(31 * DAY);
    assert_eq!(world.clean(), 59);
}

#[test]
fn a_deleted_client_leaves_nothing() {
    let world = open_to(Registrants::People);
    let client = add(&world, &web(), &signed_in(&world, ANNA)).unwrap();
    world.decided(|tx| client::delete(tx, &vo(), &client.id, &root())).unwrap();
    let left = world.store.look(|view| {
        Ok((owners(view, &vo(), &client.id)?, clients_of(view, &vo(), ANNA)?, registration(view, &vo(), &client.id)?))
    });
    assert_eq!(left.unwrap(), (vec![], vec![], None));
}

/// An administrator assigns an owner to an ownerless client, and removes the owner again.
#[test]
fn a_client_with_an_owner_stays_and_one_without_goes() {
    let world = open_to(Registrants::Anyone);
    let client = add(&world, &web(), &nobody()).unwrap();
    let add = |who| world.decided(|tx| add_owner(tx, &vo(), &client.id, who, &root()));
    let remove = |who| world.decided(|tx| remove_owner(tx, &vo(), &client.id, who, &root()));
    assert_eq!((add(ANNA), add(BEN), add(ANNA)), (Ok(()), Ok(()), Ok(())));
    assert_eq!(world.events().pop().unwrap()["changes"]["owner"], BEN.to_string(), "nothing happens the second time");
    assert!(world.uses(&client));
    world.pass(400 * DAY);
    assert_eq!(world.clean(), 0);
    assert_eq!(remove(ANNA), Ok(()));
    world.pass(400 * DAY);
    assert_eq!((world.clean(), remove(BEN), remove(BEN)), (0, Ok(()), Ok(())));
    world.pass(IDLE_MS / 1000);
    assert_eq!(world.clean(), 1);
    assert_eq!(add(ANNA), Err(OwnerError::NoSuchClient(client::NoSuchClient)));
}

#[test]
fn a_new_registration_token_ends_those_before_it() {
    let world = open_to(Registrants::Anyone);
    let client = add(&world, &web(), &nobody()).unwrap();
    let sees = |token: &str| {
        let managed = Managed { id: &client.id, token: Some(token) };
        world.store.look(|view| look(view, &vo(), managed, &nobody())).unwrap().is_ok()
    };
    let token = crate::opaque::OpaqueToken::from_random(&[9; 32]);
    world.decided(|tx| set_token(tx, &vo(), &client.id, Some(&token), &root())).unwrap();
    assert_eq!((sees(&client.token), sees(token.reveal())), (false, true));
    world.decided(|tx| set_token(tx, &vo(), &client.id, None, &root())).unwrap();
    assert!(!sees(token.reveal()));
}
