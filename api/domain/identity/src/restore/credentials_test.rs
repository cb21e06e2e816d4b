//! Tests that the latest passwords, secrets, keys and tokens are the valid ones after a restore.

use raft_store_core::{Tx, TxDecision};

use super::testing::{
    begin_restore, count_by_kind, find_revocations, fork_restore_point, has_password, hash_password, plan_restore,
    reapply_all, restore, setup, sync_operator,
};
use super::*;
use crate::authentication::password;
use crate::authentication::password_reset_link::{self, LinkKind};
use crate::authentication::session::testing::create_user;
use crate::clients::client::{self, AuthMethod, ClientPatch, ClientSecret, RevocationScope};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::testing::{ANNA, FlowFixture};
use crate::testing::{SECRET, TestRealm, id, root, vo};
use crate::tokens::keys::{GeneratedKey, KeyState, SigningAlg, SigningKeys, generate};
use crate::users::user::{self, LinkedIdentity, Provenance};
use crate::{Caller, Kid};

fn new_key(kid: &str) -> GeneratedKey {
    generate(SigningAlg::Es256, Kid::parse(kid).unwrap()).unwrap()
}

fn set_key_state(fixture: &TestRealm, kid: &str, state: KeyState) {
    let record_key = (vo(), Kid::parse(kid).unwrap());
    fixture.commit(|tx| {
        let mut row = tx.get::<SigningKeys>(&record_key).unwrap().unwrap().row;
        row.state = state.stored();
        tx.put::<SigningKeys>(record_key.clone(), row).unwrap().unwrap();
    });
}

/// A credential that was replaced because it had leaked must not become valid again.
#[test]
fn new_password_secret_and_key_work_and_old_ones_are_rejected() {
    let last = setup();
    create_user(&last, ANNA, "anna", Some(&hash_password("leaked")));
    let old_key_token = last.issue_token("robot");
    let restore_point = fork_restore_point(&last);
    last.transact(|tx| password::set(tx, &vo(), ANNA, &hash_password("fresh"), &root())).unwrap();
    let secret = ClientSecret::from_random(&[2; 64]);
    last.transact(|tx| client::rotate_secret(tx, &vo(), &id("robot"), &secret, RevocationScope::SecretOnly, &root()))
        .unwrap();
    set_key_state(&last, "es1", KeyState::Published);
    let key = new_key("es2");
    last.commit(|tx| crate::tokens::keys::store(tx, &vo(), &key, KeyState::Active).unwrap().unwrap());
    set_key_state(&last, "es1", KeyState::Retired);

    let revocations = find_revocations(&restore_point, &last);
    assert_eq!(
        count_by_kind(&revocations),
        [(RevocationKind::Password, 1), (RevocationKind::ClientSecret, 1), (RevocationKind::SigningKey, 1)]
    );
    let new = begin_restore(&restore_point, 1);
    assert!(new.is_active(&old_key_token) && has_password(&new, ANNA, "leaked"));
    assert_eq!(reapply_all(&new, &last, &revocations), 3);
    assert!(!new.is_active(&old_key_token) && !has_password(&new, ANNA, "leaked") && has_password(&new, ANNA, "fresh"));
    let login = |secret| new.authenticate_client("robot", Some(secret), AuthMethod::ClientSecretBasic);
    assert!(login(SECRET).is_err() && login(secret.reveal()).is_ok());
    let signer = new.store.with_view(|view| new.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    assert_eq!(signer.kid().as_str(), "es2");
}

#[test]
fn keys_added_after_the_restore_point_keep_signing() {
    let last = setup();
    let restore_point = fork_restore_point(&last);
    set_key_state(&last, "es1", KeyState::Published);
    let key = new_key("es3");
    last.commit(|tx| crate::tokens::keys::store(tx, &vo(), &key, KeyState::Active).unwrap().unwrap());
    let token = last.issue_token("robot");
    let new = begin_restore(&restore_point, 1);
    let copy_keys = || {
        let copy_from = |last: &raft_store_core::View<'_>| {
            Ok(new.store.run(|tx| copy_signing_keys(tx, last, &vo()).map(TxDecision::Commit)).unwrap())
        };
        last.store.with_view(copy_from).unwrap()
    };
    assert_eq!((copy_keys(), copy_keys()), (true, false));
    assert!(!new.is_active(&token), "the token was issued after the restore point");
    let signer = new.store.with_view(|view| new.keys.signer(view, &vo(), SigningAlg::Es256)).unwrap().unwrap();
    assert_eq!(signer.kid().as_str(), "es3");
    assert!(new.is_active(&new.issue_token("robot")));
}

#[test]
fn client_authenticates_with_its_latest_credentials() {
    let last = setup();
    let old_client_token = last.issue_token("robot");
    let restore_point = fork_restore_point(&last);
    last.transact(|tx| client::delete(tx, &vo(), &id("robot"), &root())).unwrap();
    last.add_client("robot", "openid", ClientPatch::default());
    let secret = ClientSecret::from_random(&[2; 64]);
    last.transact(|tx| client::rotate_secret(tx, &vo(), &id("robot"), &secret, RevocationScope::SecretOnly, &root()))
        .unwrap();
    let new = begin_restore(&restore_point, 1);
    reapply_all(&new, &last, &find_revocations(&restore_point, &last));
    let login = |secret| new.authenticate_client("robot", Some(secret), AuthMethod::ClientSecretBasic);
    assert!(login(SECRET).is_err() && login(secret.reveal()).is_ok() && !new.is_active(&old_client_token));
}

#[test]
fn restore_does_not_make_a_client_public() {
    let last = setup();
    let restore_point = fork_restore_point(&last);
    let update_client = |patch: ClientPatch| {
        let realm = last.realm();
        last.transact(|tx| client::update(tx, &realm, &id("robot"), &patch, &root())).unwrap();
    };
    update_client(ClientPatch { scope: Some("openid profile".into()), ..ClientPatch::default() });
    assert!(find_revocations(&restore_point, &last).is_empty(), "a change of scopes is not a revocation");
    update_client(ClientPatch { token_endpoint_auth_method: Some("none".into()), ..ClientPatch::default() });
    let new = begin_restore(&restore_point, 1);
    assert_eq!(reapply_all(&new, &last, &find_revocations(&restore_point, &last)), 1);
    assert!(
        new.authenticate_with_secret("robot").is_err()
            && new.authenticate_client("robot", None, AuthMethod::None).is_err()
    );
}

#[test]
fn latest_refresh_token_keeps_working() {
    let mut flow = FlowFixture::new();
    let old = flow.issue_refresh_token("web");
    let untouched = flow.issue_refresh_token("app");
    let restore_point = fork_restore_point(&flow.fixture);
    let rotated_token = flow.refresh("web", &old).unwrap();
    flow.fixture.advance_seconds(60);
    let new = begin_restore(&restore_point, 1);
    new.advance_seconds(60);
    let last = std::mem::replace(&mut flow.fixture, new);
    let total_copied = restore_point.store.with_view(|past| {
        let steps = last.store.with_view(|last| {
            let mut families = UsedFamilyScanner::new(past, last);
            let mut copied_count = 0;
            while let Some(step) = families.next_step()? {
                let copy_families = |tx: &mut Tx<'_>| copy_refresh_families(tx, last, &step).map(TxDecision::Commit);
                copied_count += flow.fixture.store.run(copy_families).unwrap();
            }
            Ok(copied_count)
        });
        Ok(steps.unwrap())
    });
    assert_eq!(total_copied, Ok(1), "the unused family is not copied");
    assert!(flow.refresh("web", &rotated_token).is_ok() && flow.refresh("app", &untouched).is_ok());
    assert!(flow.refresh("web", &old).is_err());
}

#[test]
fn credentials_changed_by_an_excluded_author_are_not_copied() {
    let last = setup();
    create_user(&last, ANNA, "anna", Some(&hash_password("leaked")));
    let restore_point = fork_restore_point(&last);
    let secrets = [2, 3].map(|byte| ClientSecret::from_random(&[byte; 64]));
    for (caller, password, secret) in [(root(), "fresh", &secrets[0]), (sync_operator(), "planted", &secrets[1])] {
        last.transact(|tx| password::set(tx, &vo(), ANNA, &hash_password(password), &caller)).unwrap();
        last.transact(|tx| {
            client::rotate_secret(tx, &vo(), &id("robot"), secret, RevocationScope::SecretOnly, &caller)
        })
        .unwrap();
    }
    let mut revocations = find_revocations(&restore_point, &last);
    revocations.without_author("sync").unwrap();

    let listed: Vec<String> = plan_restore(&restore_point, &last, revocations.clone())
        .reverted_restrictions
        .into_iter()
        .map(|restriction| restriction.change)
        .collect();
    assert_eq!(
        listed,
        [
            "a left-out author may have set the password, so it is removed",
            "client robot: a left-out author may have set its credentials, so they are removed"
        ]
    );
    let new = restore(&restore_point, &last, revocations);
    assert!(!["leaked", "fresh", "planted"].iter().any(|password| has_password(&new, ANNA, password)));
    for secret in [SECRET, secrets[0].reveal(), secrets[1].reveal()] {
        assert!(new.authenticate_client("robot", Some(secret), AuthMethod::ClientSecretBasic).is_err());
    }
}

#[test]
fn excluded_author_cannot_plant_a_credential_through_a_link_or_a_recreated_client() {
    let last = setup();
    create_user(&last, ANNA, "anna", Some(&hash_password("old")));
    let restore_point = fork_restore_point(&last);
    let hash = TokenHash::digest(b"link");
    let lifetime = std::time::Duration::from_secs(60);
    last.transact(|tx| {
        password_reset_link::create(tx, &vo(), ANNA, LinkKind::FirstAdministrator, hash, lifetime, &sync_operator())
    })
    .unwrap();
    last.transact(|tx| {
        password_reset_link::redeem(tx, &vo(), &hash, &hash_password("planted"), &Caller::anonymous(None, "r2"))
    })
    .unwrap();
    let secret = ClientSecret::from_random(&[2; 64]);
    last.transact(|tx| client::rotate_secret(tx, &vo(), &id("robot"), &secret, RevocationScope::SecretOnly, &root()))
        .unwrap();
    last.transact(|tx| client::delete(tx, &vo(), &id("robot"), &sync_operator())).unwrap();
    // The recreated client has the secret `SECRET`.
    last.add_client("robot", "openid", ClientPatch::default());

    let mut revocations = find_revocations(&restore_point, &last);
    revocations.without_author("sync").unwrap();
    let new = restore(&restore_point, &last, revocations);
    assert!(!has_password(&new, ANNA, "planted"));
    assert!(new.authenticate_client("robot", Some(SECRET), AuthMethod::ClientSecretBasic).is_err());
}

#[test]
fn password_is_not_copied_if_an_excluded_author_linked_an_account_to_the_user() {
    let last = setup();
    create_user(&last, ANNA, "anna", Some(&hash_password("old")));
    let restore_point = fork_restore_point(&last);
    let issuer = "https://idp.example".to_owned();
    let subject = "intruder".to_owned();
    let account = LinkedIdentity { kind: LinkedIdentity::OIDC, issuer, subject, ..LinkedIdentity::default() };
    last.transact(|tx| user::link_identity(tx, &vo(), ANNA, &account, Provenance::Administrator, &sync_operator()))
        .unwrap();
    last.transact(|tx| password::set(tx, &vo(), ANNA, &hash_password("planted"), &root())).unwrap();

    let mut revocations = find_revocations(&restore_point, &last);
    assert!(has_password(&restore(&restore_point, &last, revocations.clone()), ANNA, "planted"));
    revocations.without_author("sync").unwrap();
    assert!(!has_password(&restore(&restore_point, &last, revocations), ANNA, "planted"));
}
