//! Tests for who is notified of which events, and how often.

use std::time::Duration;

use raft_store_core::DAY;
use woad_identity::Caller;
use woad_identity::authentication::password;
use woad_identity::authentication::session::{Amr, SessionParams};
use woad_identity::authentication::signin::{self, NewSession, PasswordProof};
use woad_identity::events::outbox::{self, MessageContent, MessageKind, MessageState};
use woad_identity::opaque_token::OpaqueToken;
use woad_identity::realms::realm::{RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Provenance, UserPatch};
use woad_test_realm::{ANNA, TestRealm, cheap_password_hash, vo};

use super::*;

fn operator() -> Caller {
    Caller::operator("root", None, "r1")
}

fn set_email_language(fixture: &TestRealm, language: &str) {
    let settings = SettingsPatch { mail_language: Some(language.into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &operator()));
}

/// Runs all due work and returns the kinds of the new emails.
fn run_job(fixture: &TestRealm) -> Vec<String> {
    let previous = email_kinds(fixture);
    let next_notice =
        || fixture.memory_store.with_view(|view| find_due(view, &realm::get(view, &vo())?.unwrap())).unwrap();
    while let Some(due_notice) = next_notice() {
        let random = [fixture.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap();
        assert!(fixture.memory_store.run(|tx| send_due(tx, &vo(), &due_notice, random)).unwrap());
        // A concurrent leader that repeats the work writes nothing.
        let revision = fixture.revision();
        assert!(fixture.memory_store.run(|tx| send_due(tx, &vo(), &due_notice, random)).unwrap());
        assert_eq!(fixture.revision(), revision);
    }
    email_kinds(fixture).split_off(previous.len())
}

/// Returns the kinds of all emails, oldest first.
fn email_kinds(fixture: &TestRealm) -> Vec<String> {
    let messages = fixture
        .memory_store
        .with_view(|view| outbox::list(view, MessageKind::Mail, MessageState::ALL, 99, &operator()))
        .unwrap();
    messages.into_iter().rev().map(|email| email.row.purpose).collect()
}

fn new_fixture() -> TestRealm {
    let fixture = TestRealm::new(woad_identity::tables());
    fixture.insert_anna();
    fixture
}

fn set_active(fixture: &TestRealm, active: bool) {
    fixture.run_operation(|tx| user::set_status(tx, &vo(), ANNA, active, &operator()));
}

#[test]
fn users_are_notified_once_of_changes_to_their_account() {
    let fixture = new_fixture();
    set_email_language(&fixture, "en");
    assert!(run_job(&fixture).is_empty());
    set_active(&fixture, false);
    assert_eq!(run_job(&fixture), ["account-suspended"]);
    assert!(run_job(&fixture).is_empty());
    set_active(&fixture, true);
    fixture.advance_time(Duration::from_millis(1));
    fixture.run_operation(|tx| password::set(tx, &vo(), ANNA, &cheap_password_hash(), &operator()));
    assert_eq!(run_job(&fixture), ["account-restored", "password-changed"]);
    fixture.run_operation(|tx| password::set_temporary(tx, &vo(), ANNA, &cheap_password_hash(), &operator()));
    assert!(run_job(&fixture).is_empty(), "no notice is sent for a temporary password");
    let patch = UserPatch { service_account: Some(true), ..UserPatch::default() };
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &operator())
    });
    assert_eq!(run_job(&fixture), ["account-kind"]);
}

#[test]
fn change_between_enabling_email_and_the_first_round_is_reported() {
    let fixture = new_fixture();
    set_active(&fixture, false);
    set_email_language(&fixture, "en");
    set_active(&fixture, true);
    assert_eq!(run_job(&fixture), ["account-restored"]);
}

#[test]
fn changes_by_jobs_cause_no_notice() {
    let fixture = new_fixture();
    set_email_language(&fixture, "en");
    run_job(&fixture);
    fixture.run_operation(|tx| user::suspend(tx, &vo(), ANNA, &Caller::job("lifecycle")));
    assert!(run_job(&fixture).is_empty());
}

#[test]
fn realm_without_an_email_language_sends_no_notices_even_retroactively() {
    let fixture = new_fixture();
    set_active(&fixture, false);
    assert!(run_job(&fixture).is_empty());
    set_email_language(&fixture, "en");
    assert!(run_job(&fixture).is_empty());
    set_email_language(&fixture, "");
    set_active(&fixture, true);
    assert!(run_job(&fixture).is_empty());
    set_email_language(&fixture, "en");
    assert!(run_job(&fixture).is_empty());
}

#[test]
fn a_notice_that_comes_days_late_is_not_sent() {
    let fixture = new_fixture();
    set_email_language(&fixture, "en");
    run_job(&fixture);
    set_active(&fixture, false);
    fixture.advance_time(DAY * 2);
    assert!(run_job(&fixture).is_empty());
    set_active(&fixture, true);
    assert_eq!(run_job(&fixture), ["account-restored"]);
}

#[test]
fn many_events_are_processed_in_batches() {
    let fixture = new_fixture();
    set_email_language(&fixture, "en");
    run_job(&fixture);
    for number in 0..BATCH_SIZE * 2 {
        let patch = UserPatch { title: Some(number.to_string()), ..UserPatch::default() };
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &operator())
        });
    }
    set_active(&fixture, false);
    assert_eq!(run_job(&fixture), ["account-suspended"]);
}

#[test]
fn owners_and_contacts_are_notified_about_their_client() {
    use woad_identity::ClientId;
    use woad_identity::clients::client::{self, ClientPatch, NewClient};

    let fixture = new_fixture();
    set_email_language(&fixture, "en");
    run_job(&fixture);
    let id = ClientId::parse("portal").unwrap();
    let contacts = vec!["ops@example.org".to_owned(), "help@example.org".to_owned()];
    let fields = ClientPatch {
        client_name: Some("Portal".into()),
        contacts: Some(contacts),
        grant_types: Some(vec!["client_credentials".into()]),
        ..ClientPatch::default()
    };
    fixture.insert_client("vo", &NewClient { id: id.clone(), fields, dynamically_registered: false });
    fixture.run_operation(|tx| client::set_active(tx, &vo(), &id, false, &operator()));
    assert_eq!(run_job(&fixture), ["client-status", "client-status"]);
}

#[test]
fn users_are_notified_of_changes_to_their_second_factors() {
    let fixture = new_fixture();
    set_email_language(&fixture, "en");
    run_job(&fixture);
    for event_name in ["user.add_factor", "user.remove_factor", "user.use_recovery_code"] {
        fixture.commit(|tx| {
            let realm = vo();
            let caller = operator();
            woad_identity::unchecked::record_event(
                tx,
                &woad_identity::unchecked::unchecked_access(&realm, &caller),
                event_name,
                &ANNA.to_string(),
                serde_json::Value::Null,
            )
            .unwrap();
        });
        fixture.advance_time(Duration::from_millis(1));
        assert_eq!(run_job(&fixture), ["factors-changed"], "{event_name}");
    }
}

#[test]
fn new_browser_email_names_the_time_the_browser_and_the_ip_address() {
    for (user_agent, browser) in [("Mozilla/5.0 (X11; Linux) Firefox/140.0", "Firefox, Linux"), ("Call us", "Unknown")]
    {
        let fixture = new_fixture();
        fixture.sign_in_user("anna");
        set_email_language(&fixture, "en");
        run_job(&fixture);
        let caller = Caller::anonymous(Some([192, 0, 2, 7].into()), "r1");
        let attempt = fixture.run_operation(|tx| signin::begin(tx, &vo(), "anna", None, &caller));
        let hash = OpaqueToken::from_random(&[7; 32]).hash();
        let params = SessionParams { hash, amr: vec![Amr::Password], ip: None, user_agent: user_agent.into() };
        let new = NewSession {
            params,
            previous_session: None,
            new_device_id: [1; 16],
            client: None,
            return_to: String::new(),
        };
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            signin::complete(tx, &realm, &attempt, &PasswordProof { verified: true, rehash: None }, &new, &caller)
        });
        fixture.advance_time(Duration::from_secs(120));
        assert_eq!(run_job(&fixture), ["new-browser"]);
        let entry = fixture
            .memory_store
            .with_view(|view| outbox::load_entry(view, &outbox::list_due(view)?.due[0].key, &operator()));
        let Some(MessageContent::Email(email)) = entry.unwrap().unwrap().content else { panic!("not an email") };
        let facts = format!("Time: 2027-01-15 08:00 UTC\nBrowser: {browser}\nIP address: 192.0.2.7\n");
        assert!(email.text.contains(&facts), "{}", email.text);
    }
}
