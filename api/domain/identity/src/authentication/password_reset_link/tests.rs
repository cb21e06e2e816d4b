//! Tests what a one-time link allows, and how often.

use std::time::Duration;

use raft_store_core::StoredRecord;

use super::*;
use crate::access::Caller;
use crate::authentication::password;
use crate::authentication::session::testing::{create_user, set_active};
use crate::authentication::signin::testing::{
    ANNA, CORRECT_PASSWORD, HOME_IP, begin_attempt, complete_to_session, correct_password_hash, sign_in,
};
use crate::ids::UserId;
use crate::opaque_token::TokenHash;
use crate::testing::{TestRealm, root, vo};
use crate::users::user::{self, Email, Provenance, UserPatch};

const LIFETIME: Duration = Duration::from_secs(600);

fn setup() -> TestRealm {
    let fixture = TestRealm::new();
    create_user(&fixture, ANNA, "anna", None);
    fixture
}

fn token_hash(name: &str) -> TokenHash {
    TokenHash::digest(name.as_bytes())
}

fn create_link(fixture: &TestRealm, name: &str, lifetime: Duration) -> Result<CreatedLink, CreateLinkError> {
    fixture.transact(|tx| create(tx, &vo(), ANNA, LinkKind::FirstAdministrator, token_hash(name), lifetime, &root()))
}

fn validate_link(fixture: &TestRealm, name: &str) -> Result<LiveLink, InvalidLinkError> {
    fixture.store.with_view(|view| validate(view, &vo(), &token_hash(name))).unwrap()
}

fn redeem_link(fixture: &TestRealm, name: &str) -> Result<UserId, InvalidLinkError> {
    fixture
        .transact(|tx| redeem(tx, &vo(), &token_hash(name), &correct_password_hash(), &Caller::anonymous(None, "r2")))
}

/// Validating a link does not consume it, and it can be redeemed once.
#[test]
fn a_link_sets_the_password_once() {
    let fixture = setup();
    create_link(&fixture, "one", LIFETIME).unwrap();
    for _ in 0..3 {
        let LiveLink { kind, user: StoredRecord { key, .. } } = validate_link(&fixture, "one").unwrap();
        assert_eq!((kind, key.1), (LinkKind::FirstAdministrator, ANNA));
    }
    assert_eq!(redeem_link(&fixture, "one"), Ok(ANNA));
    assert_eq!(
        (validate_link(&fixture, "one"), redeem_link(&fixture, "one")),
        (Err(InvalidLinkError), Err(InvalidLinkError))
    );
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    assert!(password::verify(&attempt.hash(), CORRECT_PASSWORD).matches);
    assert!(complete_to_session(&fixture, &attempt, None).is_ok());
    let events: Vec<_> = fixture.events().iter().map(|event| event["what"].as_str().unwrap().to_owned()).collect();
    assert!(events.windows(2).any(|two| two == ["link.redeem", "user.set_password"]), "{events:?}");
    let event = fixture.events().into_iter().find(|event| event["what"] == "link.redeem").unwrap();
    assert_eq!(event["actor"]["id"], ANNA.to_string());
}

#[test]
fn link_expires_after_its_lifetime() {
    let fixture = setup();
    create_link(&fixture, "one", LIFETIME).unwrap();
    fixture.advance_seconds(LIFETIME.as_secs() - 1);
    assert!(validate_link(&fixture, "one").is_ok());
    fixture.advance_seconds(1);
    assert_eq!(
        (validate_link(&fixture, "one"), redeem_link(&fixture, "one")),
        (Err(InvalidLinkError), Err(InvalidLinkError))
    );
}

#[test]
fn link_is_invalidated_when_its_users_access_is_revoked() {
    let fixture = setup();
    for name in ["one", "two", "three"] {
        create_link(&fixture, name, LIFETIME).unwrap();
    }
    redeem_link(&fixture, "one").unwrap();
    assert_eq!(redeem_link(&fixture, "two"), Err(InvalidLinkError), "using one link invalidates the other");
    create_link(&fixture, "four", LIFETIME).unwrap();
    set_active(&fixture, ANNA, false);
    assert_eq!(redeem_link(&fixture, "four"), Err(InvalidLinkError), "suspended");
    set_active(&fixture, ANNA, true);
    assert_eq!(redeem_link(&fixture, "four"), Err(InvalidLinkError), "restored");
}

#[test]
fn links_last_at_most_an_hour_and_require_an_active_user() {
    let fixture = setup();
    for (lifetime, expected) in [
        (Duration::ZERO, Err(CreateLinkError::InvalidLifetime)),
        (Duration::from_millis(999), Err(CreateLinkError::InvalidLifetime)),
        (MAX_LIFETIME + Duration::from_millis(1), Err(CreateLinkError::InvalidLifetime)),
        (MAX_LIFETIME, Ok(())),
        (LIFETIME, Err(CreateLinkError::AlreadyExists)),
    ] {
        assert_eq!(create_link(&fixture, "one", lifetime).map(|_| ()), expected, "{lifetime:?}");
    }
    set_active(&fixture, ANNA, false);
    assert_eq!(create_link(&fixture, "two", LIFETIME), Err(CreateLinkError::UserInactive));
    let kind = LinkKind::SetPassword;
    let unknown = fixture.transact(|tx| create(tx, &vo(), UserId([9; 16]), kind, token_hash("x"), LIFETIME, &root()));
    assert_eq!(unknown, Err(CreateLinkError::UserNotFound));
    assert_eq!(validate_link(&fixture, "never made"), Err(InvalidLinkError));
}

#[test]
fn redeeming_a_link_terminates_the_users_sessions() {
    let fixture = setup();
    create_link(&fixture, "one", LIFETIME).unwrap();
    redeem_link(&fixture, "one").unwrap();
    let attempt = begin_attempt(&fixture, "anna", HOME_IP, None).unwrap();
    let session = complete_to_session(&fixture, &attempt, None).unwrap().session;
    create_link(&fixture, "two", LIFETIME).unwrap();
    redeem_link(&fixture, "two").unwrap();
    let live =
        fixture.store.with_view(|view| crate::authentication::session::validate(view, &vo(), session.hash())).unwrap();
    assert_eq!(live, Err(crate::authentication::session::InvalidSessionError::UserAccessRevoked));
    assert!(sign_in(&fixture, HOME_IP, None).is_ok());
}

/// Replaces Anna's email addresses, and returns them as they are stored.
fn set_emails(fixture: &TestRealm, addresses: &[&str]) -> Vec<Email> {
    let emails = addresses.iter().map(|address| Email { value: (*address).into(), ..Email::default() }).collect();
    let realm = fixture.realm();
    let patch = UserPatch { emails: Some(emails), ..UserPatch::default() };
    fixture
        .transact(|tx| user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &root()))
        .unwrap()
        .row
        .emails
}

#[test]
fn an_emailed_link_is_valid_only_while_the_account_has_its_mailbox() {
    let cases: [(&[&str], bool); 5] = [
        (&["Anna@Strasse.example"], true),
        (&["anna@lab.example", "anna@strasse.example"], true),
        (&["anna@lab.example"], false),
        (&["anna@straße.example"], false),
        (&[], false),
    ];
    for kind in [LinkKind::NewAccount, LinkKind::ForgottenPassword] {
        for (addresses, is_valid) in cases {
            let fixture = setup();
            set_emails(&fixture, &["anna@strasse.example"]);
            fixture.transact(|tx| create(tx, &vo(), ANNA, kind, token_hash("one"), LIFETIME, &root())).unwrap();
            set_emails(&fixture, addresses);
            assert_eq!(redeem_link(&fixture, "one").is_ok(), is_valid, "{kind:?} {addresses:?}");
        }
    }
}

#[test]
fn verification_does_not_pass_to_a_similar_address() {
    let fixture = setup();
    set_emails(&fixture, &["anna@strasse.example"]);
    fixture.transact(|tx| create(tx, &vo(), ANNA, LinkKind::NewAccount, token_hash("one"), LIFETIME, &root())).unwrap();
    redeem_link(&fixture, "one").unwrap();
    assert!(set_emails(&fixture, &["ANNA@strasse.example"])[0].verified);
    assert!(!set_emails(&fixture, &["anna@straße.example"])[0].verified);
}
