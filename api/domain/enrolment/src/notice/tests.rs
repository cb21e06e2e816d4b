//! Tests for who is notified of which events, and how often.

use std::time::Duration;

use woad_identity::outbox::{self, Kind, State};
use woad_identity::realm::{RealmPatch, SettingsPatch};
use woad_identity::user::{self, Provenance, UserPatch};
use woad_identity::{Caller, password};
use woad_test_realm::{ANNA, TestRealm, cheap_password, vo};

use super::*;

fn by() -> Caller {
    Caller::operator("root", None, "r1")
}

fn speak(world: &TestRealm, language: &str) {
    let settings = SettingsPatch { mail_language: Some(language.into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &by()));
}

/// Runs all due work and returns the kinds of the new emails.
fn round(world: &TestRealm) -> Vec<String> {
    let known = about(world);
    let next = || world.memory.look(|view| due(view, &realm::get(view, &vo())?.unwrap())).unwrap();
    while let Some(due) = next() {
        let random = [world.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap();
        assert!(world.memory.run(|tx| tell(tx, &vo(), &due, random)).unwrap());
        // A concurrent leader that repeats the work writes nothing.
        let revision = world.revision();
        assert!(world.memory.run(|tx| tell(tx, &vo(), &due, random)).unwrap());
        assert_eq!(world.revision(), revision);
    }
    about(world).split_off(known.len())
}

/// Returns the kinds of all emails, oldest first.
fn about(world: &TestRealm) -> Vec<String> {
    let all = world.memory.look(|view| outbox::list(view, Kind::Mail, State::ALL, 99, &by())).unwrap();
    all.into_iter().rev().map(|mail| mail.row.about).collect()
}

fn world() -> TestRealm {
    let world = TestRealm::new(woad_identity::tables());
    world.anna();
    world
}

fn suspend(world: &TestRealm, active: bool) {
    world.decided(|tx| user::set_status(tx, &vo(), ANNA, active, &by()));
}

#[test]
fn people_are_told_once_what_was_done_to_their_account() {
    let world = world();
    speak(&world, "en");
    assert!(round(&world).is_empty());
    suspend(&world, false);
    assert_eq!(round(&world), ["account-suspended"]);
    assert!(round(&world).is_empty());
    suspend(&world, true);
    world.pass(Duration::from_millis(1));
    world.decided(|tx| password::set(tx, &vo(), ANNA, &cheap_password(), &by()));
    assert_eq!(round(&world), ["account-restored", "password-changed"]);
    world.decided(|tx| password::set_temporary(tx, &vo(), ANNA, &cheap_password(), &by()));
    assert!(round(&world).is_empty(), "whoever chose it hands it over");
    let patch = UserPatch { service_account: Some(true), ..UserPatch::default() };
    world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &by())
    });
    assert_eq!(round(&world), ["account-kind"]);
}

#[test]
fn jobs_tell_themselves_what_they_do() {
    let world = world();
    speak(&world, "en");
    round(&world);
    world.decided(|tx| user::set_status(tx, &vo(), ANNA, false, &Caller::job("lifecycle")));
    assert!(round(&world).is_empty());
}

#[test]
fn a_realm_without_a_language_for_mails_tells_nobody_and_nothing_old_later() {
    let world = world();
    suspend(&world, false);
    assert!(round(&world).is_empty());
    speak(&world, "en");
    assert!(round(&world).is_empty());
    speak(&world, "");
    suspend(&world, true);
    assert!(round(&world).is_empty());
    speak(&world, "en");
    assert!(round(&world).is_empty());
}

#[test]
fn a_notice_that_comes_days_late_is_not_sent() {
    let world = world();
    speak(&world, "en");
    round(&world);
    suspend(&world, false);
    world.pass(Duration::from_secs(2 * 86_400));
    assert!(round(&world).is_empty());
    suspend(&world, true);
    assert_eq!(round(&world), ["account-restored"]);
}

#[test]
fn many_events_are_passed_in_steps() {
    let world = world();
    speak(&world, "en");
    round(&world);
    for number in 0..STEP * 2 {
        let patch = UserPatch { title: Some(number.to_string()), ..UserPatch::default() };
        world.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            user::update(tx, &realm, ANNA, &patch, None, Provenance::Administrator, &by())
        });
    }
    suspend(&world, false);
    assert_eq!(round(&world), ["account-suspended"]);
}

#[test]
fn owners_and_contacts_are_told_of_their_client() {
    use woad_identity::ClientId;
    use woad_identity::client::{self, ClientPatch, NewClient};

    let world = world();
    speak(&world, "en");
    round(&world);
    let id = ClientId::parse("portal").unwrap();
    let contacts = vec!["ops@example.org".to_owned(), "help@example.org".to_owned()];
    let fields = ClientPatch {
        client_name: Some("Portal".into()),
        contacts: Some(contacts),
        grant_types: Some(vec!["client_credentials".into()]),
        ..ClientPatch::default()
    };
    world.client("vo", &NewClient { id: id.clone(), fields, dynamically_registered: false });
    world.decided(|tx| client::set_active(tx, &vo(), &id, false, &by()));
    assert_eq!(round(&world), ["client-status", "client-status"]);
}

#[test]
fn people_are_told_of_their_second_factors() {
    let world = world();
    speak(&world, "en");
    round(&world);
    for what in ["user.add_factor", "user.remove_factor", "user.use_recovery_code"] {
        world.commit(|tx| {
            let (realm, caller) = (vo(), by());
            woad_identity::domain::record(
                tx,
                &woad_identity::domain::proven(&realm, &caller),
                what,
                &ANNA.to_string(),
                serde_json::Value::Null,
            )
            .unwrap();
        });
        world.pass(Duration::from_millis(1));
        assert_eq!(round(&world), ["factors-changed"], "{what}");
    }
}
