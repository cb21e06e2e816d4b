//! Tests which password sign-ins succeed, and which are rejected.

use raft_store_core::Timestamp;

use super::testing::{
    ANNA, CORRECT_PASSWORD, HOME_IP, begin_attempt, caller_from, complete_to_session, complete_with_wrong_password,
    correct_password_hash, setup, sign_in,
};
use super::*;
use crate::authentication::password;
use crate::authentication::session::testing::set_active;
use crate::authentication::session::{Amr, SessionParams, validate};
use crate::opaque_token::TokenHash;
use crate::testing::{START, TestRealm, root, vo};
use crate::users::access_blocker::AccessBlocker;

fn has_valid_session(fixture: &TestRealm, hash: &TokenHash) -> bool {
    fixture.store.with_view(|view| validate(view, &vo(), hash)).unwrap().is_ok()
}

#[test]
fn correct_password_creates_a_session_and_terminates_the_previous_one() {
    let fixture = setup();
    for login in ["anna", "ANNA", "\u{ff41}nna", "anna@example.org", "Anna@Example.ORG"] {
        let attempt = begin_attempt(&fixture, login, HOME_IP, None).unwrap();
        assert!(password::verify(&attempt.hash(), CORRECT_PASSWORD).matches, "{login}");
        let first = complete_to_session(&fixture, &attempt, None).unwrap();
        assert_eq!(first.session.user().key.1, ANNA);
        assert_eq!(first.session.amr(), [Amr::Password]);
        let second_attempt = begin_attempt(&fixture, login, HOME_IP, None).unwrap();
        let second = complete_to_session(&fixture, &second_attempt, Some(*first.session.hash())).unwrap();
        assert!(!has_valid_session(&fixture, first.session.hash()));
        assert!(has_valid_session(&fixture, second.session.hash()));
    }
    let last = fixture.store.with_view(|view| last_login(view, &vo(), ANNA)).unwrap();
    assert_eq!(last, Some(Timestamp(START.0)));
    let event = fixture.events().pop().unwrap();
    assert_eq!(event["what"], "session.start");
    assert_eq!(event["actor"], serde_json::json!({"kind": "user", "id": ANNA.to_string()}));
    assert_eq!(event["address"], HOME_IP);
    assert_eq!(event["changes"]["amr"], serde_json::json!(["pwd"]));
}

/// Each login is verified against a hash of the same cost, and is rejected regardless of the result.
#[test]
fn invalid_logins_are_rejected_at_the_same_hashing_cost() {
    let fixture = setup();
    let dummy = password::dummy_hash();
    for (login, reason) in [
        ("unknown", PasswordSignInError::UserNotFound),
        ("", PasswordSignInError::UserNotFound),
        ("anna@example.com", PasswordSignInError::UserNotFound),
        ("idle", PasswordSignInError::PasswordNotSet),
    ] {
        let attempt = begin_attempt(&fixture, login, HOME_IP, None).unwrap();
        assert_eq!(attempt.hash(), dummy, "{login}");
        assert_eq!(complete_to_session(&fixture, &attempt, None), Err(reason), "{login}");
        assert_eq!(complete_with_wrong_password(&fixture, &attempt), Err(reason), "{login}");
    }
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    assert_eq!(complete_with_wrong_password(&fixture, &attempt), Err(PasswordSignInError::WrongPassword));
    set_active(&fixture, ANNA, false);
    let suspended = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    assert_eq!(suspended.hash(), dummy);
    assert_eq!(
        complete_to_session(&fixture, &suspended, None),
        Err(PasswordSignInError::UserBlocked(AccessBlocker::Suspended))
    );
}

#[test]
fn changes_during_password_verification_take_effect() {
    let fixture = setup();
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    set_active(&fixture, ANNA, false);
    assert_eq!(
        complete_to_session(&fixture, &attempt, None),
        Err(PasswordSignInError::UserBlocked(AccessBlocker::Suspended))
    );
    set_active(&fixture, ANNA, true);
    fixture.transact(|tx| password::set(tx, &vo(), ANNA, &correct_password_hash(), &root())).unwrap();
    assert_eq!(complete_to_session(&fixture, &attempt, None), Err(PasswordSignInError::PasswordChanged));
    fixture.transact(|tx| password::remove(tx, &vo(), ANNA, &root())).unwrap();
    assert_eq!(complete_to_session(&fixture, &attempt, None), Err(PasswordSignInError::PasswordNotSet));
}

#[test]
fn weak_hash_is_replaced_without_revoking_access() {
    let fixture = setup();
    let before = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    let session = complete_to_session(&fixture, &before, None).unwrap().session;
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    let stronger = password::dummy_hash();
    let realm = fixture.realm();
    let seed = SessionParams {
        hash: TokenHash::digest(b"another"),
        amr: vec![Amr::Password],
        ip: None,
        user_agent: String::new(),
    };
    let new = NewSession {
        params: seed,
        previous_session: None,
        new_device_id: [0; 16],
        client: None,
        return_to: String::new(),
    };
    let proof = PasswordProof { verified: true, rehash: Some(stronger.clone()) };
    fixture.transact(|tx| complete(tx, &realm, &attempt, &proof, &new, &caller_from(HOME_IP))).unwrap();
    assert_eq!(begin_attempt(&fixture, "anna", HOME_IP, None).unwrap().hash(), stronger);
    assert!(has_valid_session(&fixture, session.hash()));
}

#[test]
fn attempted_names_are_not_stored() {
    let fixture = setup();
    let entered_text = "my-secret-in-the-wrong-field";
    begin_attempt(&fixture, entered_text, HOME_IP, None).unwrap();
    assert!(!fixture.state_contains(entered_text.as_bytes()));
}

#[test]
fn attempt_can_be_completed_only_in_its_own_realm() {
    let fixture = setup();
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    let other_realm_attempt = SignInAttempt { realm: crate::RealmId::parse("other").unwrap(), ..attempt };
    assert_eq!(complete_to_session(&fixture, &other_realm_attempt, None), Err(PasswordSignInError::WrongPassword));
}

#[test]
fn device_cookie_is_valid_only_for_its_user_and_until_it_expires() {
    let fixture = setup();
    let device = sign_in(&fixture, HOME_IP, None).unwrap();
    let verify_device = |text: &str| {
        fixture.store.with_view(|view| device_cookie::DeviceToken::verify(view, &vo(), ANNA, text)).unwrap()
    };
    let other = crate::ids::UserId([2; 16]);
    assert!(verify_device(&device).is_some());
    assert_eq!(fixture.store.with_view(|view| DeviceToken::verify(view, &vo(), other, &device)).unwrap(), None);
    assert_eq!(verify_device("x"), None);
    fixture.advance_seconds(DEVICE_COOKIE_LIFETIME.as_secs() / 2);
    let renewed = sign_in(&fixture, HOME_IP, Some(&device)).unwrap();
    fixture.advance_seconds(DEVICE_COOKIE_LIFETIME.as_secs() / 2 + 1);
    assert_eq!(verify_device(&device), None);
    assert!(verify_device(&renewed).is_some());
}
