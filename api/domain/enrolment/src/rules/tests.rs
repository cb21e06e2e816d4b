//! Tests for which users are notified about the AUP, and how often.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::Read as _;
use woad_identity::outbox::{self, Kind, State};
use woad_identity::realm::{RealmPatch, SettingsPatch};
use woad_identity::rules::{self, RulesPatch};
use woad_identity::user::{self, Provenance, UserPatch};
use woad_identity::{Caller, UserId, realm};
use woad_test_realm::{ANNA, NOW_MS, TestRealm, vo};

use super::*;

const DAY: Duration = Duration::from_secs(86_400);
const BEN: UserId = UserId([2; 16]);
const ROBOT: UserId = UserId([3; 16]);

fn world() -> TestRealm {
    let world = TestRealm::new(woad_identity::tables());
    world.anna();
    world.person(BEN, "ben", "Ben", None);
    world.person(ROBOT, "robot", "Robot", None);
    let robot = UserPatch { service_account: Some(true), ..UserPatch::default() };
    world.decided(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, ROBOT, &robot, None, Provenance::Administrator, &Caller::system())
    });
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    world.decided(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    world
}

fn set(world: &TestRealm, patch: &RulesPatch) {
    world.decided(|tx| rules::set(tx, &vo(), patch, &Caller::system()));
}

fn yearly() -> RulesPatch {
    let url = Some("https://iam.example.org/aup".to_owned());
    RulesPatch { url, validity_days: Some(365), ..RulesPatch::default() }
}

/// Runs all due batches, as the job does, and returns the number of users notified.
fn remind(world: &TestRealm) -> usize {
    let mut told = 0;
    while let Some(step) = world.memory.look(|view| next(view, &vo())).unwrap() {
        let random = [world.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap();
        told += world.decided(|tx| tell(tx, &vo(), &step, random));
    }
    told
}

/// Returns the kind of each queued email, by recipient.
fn waiting(world: &TestRealm) -> BTreeMap<String, String> {
    let list =
        |view: &raft_store_core::View<'_>| outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system());
    let all = world.memory.look(list).unwrap();
    let found: BTreeMap<_, _> = all.iter().map(|mail| (mail.row.to.clone(), mail.row.about.clone())).collect();
    assert_eq!(found.len(), all.len(), "one a person");
    found
}

/// Simulates a mail server that accepts every email.
fn deliver(world: &TestRealm) {
    let list =
        |view: &raft_store_core::View<'_>| outbox::list(view, Kind::Mail, &[State::Waiting], 99, &Caller::system());
    for mail in world.memory.look(list).unwrap() {
        world.decided(|tx| outbox::discard(tx, &mail.key, &Caller::system()));
    }
}

#[test]
fn everybody_is_told_once_of_new_rules_and_again_before_their_date() {
    let world = world();
    assert_eq!(remind(&world), 0, "there are no rules");
    set(&world, &yearly());
    assert_eq!(remind(&world), 2);
    let both = |letter: &str| -> BTreeMap<String, String> {
        ["anna", "ben"].map(|name| (format!("{name}@example.org"), letter.to_owned())).into()
    };
    assert_eq!(waiting(&world), both("rules-to-sign"));
    assert_eq!(remind(&world), 0);
    deliver(&world);
    world.decided(|tx| rules::sign_for(tx, &vo(), ANNA, None, &Caller::system()));
    let mut told = Vec::new();
    for day in 1..=20 {
        world.pass(DAY);
        let count = remind(&world);
        if count > 0 {
            told.push((day, count));
            deliver(&world);
        }
    }
    assert_eq!(told, [(13, 1), (14, 1)], "Ben, the day before and at the end");
}

#[test]
fn nobody_is_looked_at_after_the_date_of_rules_that_are_signed_once() {
    let world = world();
    set(&world, &RulesPatch { validity_days: None, ..yearly() });
    assert_eq!(remind(&world), 2);
    world.pass(15 * DAY);
    assert_eq!(remind(&world), 2, "their time is over");
    world.pass(DAY);
    assert_eq!(world.memory.look(|view| next(view, &vo())).unwrap(), None);
    set(&world, &RulesPatch { text: Some("Be kind.".into()), ..RulesPatch::default() });
    assert_eq!(remind(&world), 2, "there are new ones");
}

#[test]
fn after_an_outage_only_the_newest_reminder_goes_out() {
    let world = world();
    set(&world, &RulesPatch { reminder_days: Some(vec![3, 2, 1]), ..yearly() });
    remind(&world);
    deliver(&world);
    for person in [ANNA, BEN] {
        world.decided(|tx| rules::sign_for(tx, &vo(), person, None, &Caller::system()));
    }
    world.pass(361 * DAY);
    assert_eq!(remind(&world), 0);
    // No emails are delivered, and later no job runs either.
    for _ in 0..3 {
        world.pass(DAY);
        assert_eq!(remind(&world), 2);
    }
    assert_eq!(waiting(&world).len(), 2);
    world.pass(5 * DAY);
    assert_eq!(remind(&world), 2);
    assert!(waiting(&world).values().all(|letter| letter == "rules-signature-ends"));
}

#[test]
fn whoever_is_asked_to_sign_again_learns_it_by_mail() {
    let world = world();
    set(&world, &yearly());
    remind(&world);
    deliver(&world);
    for person in [ANNA, ROBOT] {
        world.decided(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            ask(tx, &realm, person, [person.0[0]; 10], &Caller::system())
        });
    }
    assert_eq!(waiting(&world).into_keys().collect::<Vec<_>>(), ["anna@example.org"]);
}

/// Two nodes may both believe that they are the leader.
#[test]
fn a_step_is_taken_once() {
    let world = world();
    set(&world, &yearly());
    let step = world.memory.look(|view| next(view, &vo())).unwrap().unwrap();
    assert_eq!(world.decided(|tx| tell(tx, &vo(), &step, [1; 10])), 2);
    assert_eq!(world.decided(|tx| tell(tx, &vo(), &step, [2; 10])), 0);
    let done = world.memory.look(|view| view.get::<rules::RuleReminders>(&vo())).unwrap().unwrap();
    assert_eq!(done.row.through_ms, NOW_MS);
}

#[test]
fn a_shorter_validity_and_a_touch_are_told_as_they_are() {
    let person = |signed| user::User { aup_signed_ms: signed, created_ms: 5, ..user::User::default() };
    let row = rules::UsageRule::default();
    let day = 86_400_000;
    let told = |terms: rules::Terms, signed, from, to| {
        Notice::due(&rules::Rules { row: row.clone(), terms }, &person(signed), from, to)
    };
    let touched = rules::Terms { since_ms: day, until_ms: day, void_before_ms: 0, validity_days: 0 };
    assert_eq!(told(touched, 10, day - 1, day + 9), Some(Notice::Sign { by_ms: None }));
    assert_eq!(told(touched, 10, day + 9, 9 * day), None);
    assert_eq!(told(touched, day, day - 1, 9 * day), None, "signed for good");
    let new = rules::Terms { until_ms: 15 * day, ..touched };
    assert_eq!(told(new, 10, day - 1, day), Some(Notice::Sign { by_ms: Some(15 * day) }));
    assert_eq!(told(new, 10, 13 * day, 14 * day), Some(Notice::Sign { by_ms: Some(15 * day) }));
    let ending = rules::Terms { validity_days: 10, ..touched };
    assert_eq!(told(ending, 2 * day, 10 * day, 11 * day), Some(Notice::Ends { at_ms: Some(12 * day) }));
    assert_eq!(told(ending, 2 * day, 11 * day, 12 * day), Some(Notice::Ends { at_ms: None }));
}
