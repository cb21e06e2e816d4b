//! Tests of the expiry of registered clients.

use raft_store_core::{DAY_SECS, TxDecision};

use super::tests::{
    ANNA, BEN, TestClient, anonymous_caller, register_client, session_caller, setup_with_registrants, web_metadata,
};
use super::*;
use crate::clients::client;
use crate::ids::{RealmId, UserId};
use crate::realms::realm::ClientRegistrationPolicy;
use crate::testing::{TestRealm, root, vo};
use crate::tokens::custom_claim::ClaimOwner;
use crate::tokens::token::testing::TokenFixture;
use crate::users::user::{self, PurgeProgress};

impl TestRealm {
    fn client_exists(&self, client: &TestClient) -> bool {
        self.store.with_view(|view| client::get(view, &vo(), &client.id)).unwrap().is_some()
    }

    /// Deletes expired clients, as the leader's job does.
    fn expire_clients(&self) -> usize {
        let mut deleted = 0;
        loop {
            let expired_clients: Vec<(RealmId, _)> =
                self.store.with_view(|view| list_expired(view, &vo(), 10)).unwrap();
            match self.store.run(|tx| expire(tx, &expired_clients, &crate::access::Caller::system())).unwrap() {
                0 => return deleted,
                count => deleted += count,
            }
        }
    }

    fn record_client_use(&self, client: &TestClient) -> bool {
        let realm = self.realm();
        let recorded = self.store.run(|tx| {
            let recorded = record_use(tx, &realm, &client.id)?;
            Ok(if recorded { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) })
        });
        recorded.unwrap()
    }
}

#[test]
fn an_unused_client_expires_after_a_day_and_a_used_one_is_kept() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let clients: Vec<TestClient> =
        (0..50).map(|_| register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap()).collect();
    assert!(fixture.record_client_use(&clients[7]));
    fixture.advance_seconds(DAY_SECS - 1);
    assert_eq!(fixture.expire_clients(), 0);
    fixture.advance_seconds(1);
    assert_eq!(fixture.expire_clients(), 49);
    let remaining_indexes: Vec<usize> = (0..50).filter(|n| fixture.client_exists(&clients[*n])).collect();
    assert_eq!(remaining_indexes, [7]);
    let event = fixture.events().pop().unwrap();
    assert_eq!(
        (event["what"].as_str(), event["changes"]["clients"].as_array().unwrap().len()),
        (Some("client.expire"), 9)
    );
}

/// The realm's refresh tokens last 30 days, and one may have been issued a day after the use was recorded.
#[test]
fn a_used_client_expires_after_its_last_refresh_token() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let client = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    assert!(fixture.record_client_use(&client));
    assert!(!fixture.record_client_use(&client), "use is recorded at most once a day");
    fixture.advance_seconds(20 * DAY_SECS);
    assert!(fixture.record_client_use(&client));
    fixture.advance_seconds(31 * DAY_SECS);
    assert_eq!(fixture.expire_clients(), 0);
    fixture.advance_seconds(DAY_SECS);
    assert_eq!(fixture.expire_clients(), 1);
}

#[test]
fn a_client_registered_by_a_user_is_kept_once_used() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Users);
    let anna = session_caller(&fixture, ANNA);
    let used = register_client(&fixture, &web_metadata(), &anna).unwrap();
    let unused = register_client(&fixture, &web_metadata(), &anna).unwrap();
    assert!(fixture.record_client_use(&used));
    fixture.advance_seconds(30 * DAY_SECS);
    assert_eq!(fixture.expire_clients(), 0);
    fixture.advance_seconds(DAY_SECS);
    assert_eq!((fixture.expire_clients(), fixture.client_exists(&unused)), (1, false));
    fixture.advance_seconds(1000 * DAY_SECS);
    assert_eq!((fixture.expire_clients(), fixture.client_exists(&used)), (0, true));
}

#[test]
fn clients_of_a_deleted_user_expire_when_unused() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Users);
    let anna = session_caller(&fixture, ANNA);
    let ben = session_caller(&fixture, BEN);
    let clients: Vec<TestClient> =
        (0..60).map(|_| register_client(&fixture, &web_metadata(), &anna).unwrap()).collect();
    let shared = ManagementRequest { id: &clients[3].id, token: Some(&clients[3].token) };
    fixture.transact(|tx| redeem(tx, &vo(), shared, &ben)).unwrap();
    for client in &clients {
        fixture.record_client_use(client);
    }
    fixture.transact(|tx| user::delete(tx, &vo(), ANNA, &root())).unwrap();
    while fixture.store.run(|tx| user::purge_step(tx, &vo(), ANNA)).unwrap() == PurgeProgress::More {}
    let owned_clients = |user: UserId| fixture.store.with_view(|view| list_owned_clients(view, &vo(), user)).unwrap();
    assert_eq!((owned_clients(ANNA).len(), owned_clients(BEN)), (0, vec![clients[3].id.clone()]));
    fixture.advance_seconds(31 * DAY_SECS);
    assert_eq!(fixture.expire_clients(), 59);
}

#[test]
fn a_deleted_client_leaves_no_records() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Users);
    let client = register_client(&fixture, &web_metadata(), &session_caller(&fixture, ANNA)).unwrap();
    fixture.transact(|tx| client::delete(tx, &vo(), &client.id, &root())).unwrap();
    let remaining_records = fixture.store.with_view(|view| {
        Ok((
            list_owners(view, &vo(), &client.id)?,
            list_owned_clients(view, &vo(), ANNA)?,
            load_registration(view, &vo(), &client.id)?,
        ))
    });
    assert_eq!(remaining_records.unwrap(), (vec![], vec![], None));
}

/// An administrator assigns an owner to an ownerless client, and removes the owner again.
#[test]
fn a_client_with_an_owner_is_kept_and_one_without_expires() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let client = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    let add = |owner| fixture.transact(|tx| add_owner(tx, &vo(), &client.id, owner, &root()));
    let remove = |owner| fixture.transact(|tx| remove_owner(tx, &vo(), &client.id, owner, &root()));
    assert_eq!((add(ANNA), add(BEN), add(ANNA)), (Ok(()), Ok(()), Ok(())));
    assert_eq!(
        fixture.events().pop().unwrap()["changes"]["owner"],
        BEN.to_string(),
        "adding the same owner again records no event"
    );
    assert!(fixture.record_client_use(&client));
    fixture.advance_seconds(400 * DAY_SECS);
    assert_eq!(fixture.expire_clients(), 0);
    assert_eq!(remove(ANNA), Ok(()));
    fixture.advance_seconds(400 * DAY_SECS);
    assert_eq!((fixture.expire_clients(), remove(BEN), remove(BEN)), (0, Ok(()), Ok(())));
    fixture.advance_seconds(IDLE_LIFETIME_MS / 1000);
    assert_eq!(fixture.expire_clients(), 1);
    assert_eq!(add(ANNA), Err(OwnerError::ClientNotFound(client::ClientNotFoundError)));
}

#[test]
fn a_new_registration_token_revokes_the_previous_ones() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let client = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    let can_read = |token: &str| {
        let managed = ManagementRequest { id: &client.id, token: Some(token) };
        fixture.store.with_view(|view| load_authorized(view, &vo(), managed, &anonymous_caller())).unwrap().is_ok()
    };
    let token = crate::opaque_token::OpaqueToken::from_random(&[9; 32]);
    fixture.transact(|tx| set_token(tx, &vo(), &client.id, Some(&token), &root())).unwrap();
    assert_eq!((can_read(&client.token), can_read(token.reveal())), (false, true));
    fixture.transact(|tx| set_token(tx, &vo(), &client.id, None, &root())).unwrap();
    assert!(!can_read(token.reveal()));
}

#[test]
fn a_restricted_client_neither_expires_nor_can_be_deleted_by_its_owner() {
    let fixture = setup_with_registrants(ClientRegistrationPolicy::Anyone);
    let anna = session_caller(&fixture, ANNA);
    let registered = register_client(&fixture, &web_metadata(), &anna).unwrap();
    let anonymous = register_client(&fixture, &web_metadata(), &anonymous_caller()).unwrap();
    let realm = fixture.realm();
    let patch = client::ClientPatch { restrict_access: Some(true), ..Default::default() };
    for id in [&registered.id, &anonymous.id] {
        fixture.transact(|tx| client::update(tx, &realm, id, &patch, &root())).unwrap();
    }
    let request = ManagementRequest { id: &registered.id, token: None };
    assert!(fixture.store.run(|tx| remove(tx, &vo(), request, &anna)).is_err());
    fixture.advance_seconds(DAY_SECS);
    assert_eq!(fixture.expire_clients(), 0);
    assert!(fixture.client_exists(&registered) && fixture.client_exists(&anonymous));
    assert_eq!(fixture.store.with_view(|view| list_expired(view, &vo(), 10)).unwrap(), []);
}

#[test]
fn a_client_with_custom_claims_neither_expires_nor_can_be_deleted_by_its_registrant() {
    let fixture = TokenFixture(setup_with_registrants(ClientRegistrationPolicy::Anyone));
    for caller in [session_caller(&fixture, ANNA), anonymous_caller()] {
        let registered = register_client(&fixture, &web_metadata(), &caller).unwrap();
        fixture.set_list_claim(&ClaimOwner::Client(registered.id.clone()), "site", "'north'");
        let token = caller.user_id().is_none().then_some(registered.token.as_str());
        let request = ManagementRequest { id: &registered.id, token };
        assert!(fixture.store.run(|tx| remove(tx, &vo(), request, &caller)).is_err());
    }
    fixture.advance_seconds(100 * DAY_SECS);
    assert_eq!(fixture.expire_clients(), 0);
}
