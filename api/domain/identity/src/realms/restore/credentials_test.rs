//! Tests that the latest passwords, secrets, keys and tokens are the valid ones after a restore.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::testing::{begin, found, hashed, is_password, kinds, plan, point, repeat_all, restore, sync, world};
use super::*;
use crate::authorize::testing::{ANNA, Flow};
use crate::client::{self, AuthMethod, ClientPatch, ClientSecret, SecretEnds};
use crate::keys::{GeneratedKey, KeyState, SigningAlg, SigningKeys, generate};
use crate::link::{self, LinkKind};
use crate::opaque::TokenHash;
use crate::password;
use crate::session::testing::person;
use crate::testing::{SECRET, World, id, root, vo};
use crate::user::{self, LinkedIdentity, Provenance};
use crate::{Caller, Kid};

fn new_key(kid: &str) -> GeneratedKey {
    generate(SigningAlg::Es256, Kid::parse(kid).unwrap()).unwrap()
}

fn set_key_state(world: &World, kid: &str, state: KeyState) {
    let at = (vo(), Kid::parse(kid).unwrap());
    world.commit(|tx| {
        let mut row = tx.get::<SigningKeys>(&at).unwrap().unwrap().row;
        row.state = state.stored();
        tx.put::<SigningKeys>(at.clone(), row).unwrap().unwrap();
    });
}

/// A credential that was replaced because it had leaked must not become valid again.
#[test]
fn the_new_password_secret_and_key_work_and_the_old_ones_are_refused() {
    let last = world();
    person(&last, ANNA, "anna", Some(&hashed("leaked")));
    let of_old_key = last.token("robot");
    let past = point(&last);
    last.decided(|tx| password::set(tx, &vo(), ANNA, &hashed("fresh"), &root())).unwrap();
    let secret = ClientSecret::from_random(&[2; 64]);
    last.decided(|tx| client::rotate_secret(tx, &vo(), &id("robot"), &secret, SecretEnds::Secret, &root())).unwrap();
    set_key_state(&last, "es1", KeyState::Published);
    let key = new_key("es2");
    last.commit(|tx| crate::keys::store(tx, &vo(), &key, KeyState::Active).unwrap().unwrap());
    set_key_state(&last, "es1", KeyState::Retired);

    let all = found(&past, &last);
    assert_eq!(kinds(&all), [(Kind::Password, 1), (Kind::ClientSecret, 1), (Kind::SigningKey, 1)]);
    let new = begin(&past, 1);
    assert!(new.active(&of_old_key) && is_password(&new, ANNA, "leaked"));
    assert_eq!(repeat_all(&new, &last, &all), 3);
    assert!(!new.active(&of_old_key) && !is_password(&new, ANNA, "leaked") && is_password(&new, ANNA, "fresh"));
    let login = |secret| new.present("robot", Some(secret), AuthMethod::ClientSecretBasic);
    assert!(login(SECRET).is_err() && login(secret.reveal()).is_ok());
    let signer = new.store.look(|view| new.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    assert_eq!(signer.kid().as_str(), "es2");
}

#[test]
fn keys_that_came_after_the_point_go_on_signing() {
    let last = world();
    let past = point(&last);
    set_key_state(&last, "es1", KeyState::Published);
    let key = new_key("es3");
    last.commit(|tx| crate::keys::store(tx, &vo(), &key, KeyState::Active).unwrap().unwrap());
    let token = last.token("robot");
    let new = begin(&past, 1);
    let take = || {
        let taken = |last: &raft_store_core::View<'_>| {
            Ok(new.store.run(|tx| take_signing_keys(tx, last, &vo()).map(TxDecision::Commit)).unwrap())
        };
        last.store.look(taken).unwrap()
    };
    assert_eq!((take(), take()), (true, false));
    assert!(!new.active(&token), "it was issued after the point");
    let signer = new.store.look(|view| new.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    assert_eq!(signer.kid().as_str(), "es3");
    assert!(new.active(&new.token("robot")));
}

#[test]
fn a_client_proves_itself_as_it_does_now() {
    let last = world();
    let of_the_old = last.token("robot");
    let past = point(&last);
    last.decided(|tx| client::delete(tx, &vo(), &id("robot"), &root())).unwrap();
    last.client("robot", "openid", ClientPatch::default());
    let secret = ClientSecret::from_random(&[2; 64]);
    last.decided(|tx| client::rotate_secret(tx, &vo(), &id("robot"), &secret, SecretEnds::Secret, &root())).unwrap();
    let new = begin(&past, 1);
    repeat_all(&new, &last, &found(&past, &last));
    let login = |secret| new.present("robot", Some(secret), AuthMethod::ClientSecretBasic);
    assert!(login(SECRET).is_err() && login(secret.reveal()).is_ok() && !new.active(&of_the_old));
}

#[test]
fn a_client_does_not_become_public_by_a_restore() {
    let last = world();
    let past = point(&last);
    let change = |patch: ClientPatch| {
        let realm = last.realm();
        last.decided(|tx| client::update(tx, &realm, &id("robot"), &patch, &root())).unwrap();
    };
    change(ClientPatch { scope: Some("openid profile".into()), ..ClientPatch::default() });
    assert!(found(&past, &last).is_empty(), "scopes are data");
    change(ClientPatch { token_endpoint_auth_method: Some("none".into()), ..ClientPatch::default() });
    let new = begin(&past, 1);
    assert_eq!(repeat_all(&new, &last, &found(&past, &last)), 1);
    assert!(new.login("robot").is_err() && new.present("robot", None, AuthMethod::None).is_err());
}

#[test]
fn the_refresh_token_that_a_client_holds_now_goes_on_working() {
    let mut flow = Flow::new();
    let old = flow.refresh_token("web");
    let untouched = flow.refresh_token("app");
    let past = point(&flow.world);
    let held = flow.refresh("web", &old).unwrap();
    flow.world.pass(60);
    let new = begin(&past, 1);
    new.pass(60);
    let last = std::mem::replace(&mut flow.world, new);
    let taken = past.store.look(|past| {
        let steps = last.store.look(|last| {
            let (mut families, mut taken) = (UsedFamilies::new(past, last), 0);
            while let Some(step) = families.next_step()? {
                let take = |tx: &mut Tx<'_>| take_refresh_families(tx, last, &step).map(TxDecision::Commit);
                taken += flow.world.store.run(take).unwrap();
            }
            Ok(taken)
        });
        Ok(steps.unwrap())
    });
    assert_eq!(taken, Ok(1), "the other was not used");
    assert!(flow.refresh("web", &held).is_ok() && flow.refresh("app", &untouched).is_ok());
    assert!(flow.refresh("web", &old).is_err());
}

#[test]
fn credentials_that_a_left_out_author_changed_are_not_copied() {
    let last = world();
    person(&last, ANNA, "anna", Some(&hashed("leaked")));
    let past = point(&last);
    let secrets = [2, 3].map(|byte| ClientSecret::from_random(&[byte; 64]));
    for (caller, password, secret) in [(root(), "fresh", &secrets[0]), (sync(), "planted", &secrets[1])] {
        last.decided(|tx| password::set(tx, &vo(), ANNA, &hashed(password), &caller)).unwrap();
        last.decided(|tx| client::rotate_secret(tx, &vo(), &id("robot"), secret, SecretEnds::Secret, &caller)).unwrap();
    }
    let mut withdrawals = found(&past, &last);
    withdrawals.without_author("sync").unwrap();

    let listed: Vec<String> =
        plan(&past, &last, withdrawals.clone()).reverted.into_iter().map(|one| one.change).collect();
    assert_eq!(
        listed,
        [
            "a left-out author may have set the password, so it is removed",
            "client robot: a left-out author may have set its credentials, so they are removed"
        ]
    );
    let new = restore(&past, &last, withdrawals);
    assert!(!["leaked", "fresh", "planted"].iter().any(|password| is_password(&new, ANNA, password)));
    for secret in [SECRET, secrets[0].reveal(), secrets[1].reveal()] {
        assert!(new.present("robot", Some(secret), AuthMethod::ClientSecretBasic).is_err());
    }
}

#[test]
fn neither_a_link_nor_a_successor_of_a_client_lets_a_left_out_author_plant_a_credential() {
    let last = world();
    person(&last, ANNA, "anna", Some(&hashed("old")));
    let past = point(&last);
    let (hash, lifetime) = (TokenHash::of(b"link"), std::time::Duration::from_secs(60));
    last.decided(|tx| link::create(tx, &vo(), ANNA, LinkKind::FirstAdministrator, (hash, lifetime), &sync())).unwrap();
    last.decided(|tx| link::redeem(tx, &vo(), &hash, &hashed("planted"), &Caller::anonymous(None, "r2"))).unwrap();
    let secret = ClientSecret::from_random(&[2; 64]);
    last.decided(|tx| client::rotate_secret(tx, &vo(), &id("robot"), &secret, SecretEnds::Secret, &root())).unwrap();
    last.decided(|tx| client::delete(tx, &vo(), &id("robot"), &sync())).unwrap();
    // The recreated client has the secret `SECRET`.
    last.client("robot", "openid", ClientPatch::default());

    let mut withdrawals = found(&past, &last);
    withdrawals.without_author("sync").unwrap();
    let new = restore(&past, &last, withdrawals);
    assert!(!is_password(&new, ANNA, "planted"));
    assert!(new.present("robot", Some(SECRET), AuthMethod::ClientSecretBasic).is_err());
}

#[test]
fn a_password_is_not_copied_if_a_left_out_author_linked_an_account_to_the_user() {
    let last = world();
    person(&last, ANNA, "anna", Some(&hashed("old")));
    let past = point(&last);
    let (issuer, subject) = ("https://idp.example".to_owned(), "intruder".to_owned());
    let account = LinkedIdentity { kind: LinkedIdentity::OIDC, issuer, subject, ..LinkedIdentity::default() };
    last.decided(|tx| user::link_identity(tx, &vo(), ANNA, &account, Provenance::Administrator, &sync())).unwrap();
    last.decided(|tx| password::set(tx, &vo(), ANNA, &hashed("planted"), &root())).unwrap();

    let mut withdrawals = found(&past, &last);
    assert!(is_password(&restore(&past, &last, withdrawals.clone()), ANNA, "planted"));
    withdrawals.without_author("sync").unwrap();
    assert!(!is_password(&restore(&past, &last, withdrawals), ANNA, "planted"));
}
