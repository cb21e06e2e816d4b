//! Tests for which users are notified about the AUP, and how often.

use std::collections::BTreeMap;

use raft_store_core::{DAY, DAY_MS};
use woad_identity::events::outbox::{self, MessageKind, MessageState};
use woad_identity::lifecycle::aup::{self, AupPatch};
use woad_identity::realms::realm;
use woad_identity::realms::realm::{RealmPatch, SettingsPatch};
use woad_identity::users::user::{self, Provenance, UserPatch};
use woad_identity::{Caller, UserId};
use woad_test_realm::{ANNA, NOW_MS, TestRealm, vo};

use super::*;

const BEN: UserId = UserId([2; 16]);
const ROBOT: UserId = UserId([3; 16]);

fn new_fixture() -> TestRealm {
    let fixture = TestRealm::new(woad_identity::tables());
    fixture.insert_anna();
    fixture.insert_user(BEN, "ben", "Ben", None);
    fixture.insert_user(ROBOT, "robot", "Robot", None);
    let robot = UserPatch { service_account: Some(true), ..UserPatch::default() };
    fixture.run_operation(|tx| {
        let realm = realm::get(tx, &vo())?.unwrap();
        user::update(tx, &realm, ROBOT, &robot, None, Provenance::Administrator, &Caller::system())
    });
    let settings = SettingsPatch { mail_language: Some("en".into()), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.run_operation(|tx| realm::update(tx, &vo(), &patch, None, &Caller::system()));
    fixture
}

fn set_aup(fixture: &TestRealm, patch: &AupPatch) {
    fixture.run_operation(|tx| aup::set(tx, &vo(), patch, &Caller::system()));
}

fn yearly_aup() -> AupPatch {
    let url = Some("https://iam.example.org/aup".to_owned());
    AupPatch { url, validity_days: Some(365), ..AupPatch::default() }
}

/// Runs all due batches, as the job does, and returns the number of users notified.
fn run_job(fixture: &TestRealm) -> usize {
    let mut notified = 0;
    let lists = fixture.lists();
    while let Some(batch) = fixture.memory_store.with_view(|view| next_batch(view, &vo(), &lists)).unwrap() {
        let random = [fixture.revision().0.to_be_bytes().as_slice(), &[0, 0]].concat().try_into().unwrap();
        notified += fixture.run_operation(|tx| send_reminders(tx, &vo(), &batch, random));
    }
    notified
}

/// Returns the kind of each queued email, by recipient.
fn queued_emails(fixture: &TestRealm) -> BTreeMap<String, String> {
    let list_emails = |view: &raft_store_core::View<'_>| {
        outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())
    };
    let emails = fixture.memory_store.with_view(list_emails).unwrap();
    let by_recipient: BTreeMap<_, _> =
        emails.iter().map(|email| (email.row.to.clone(), email.row.purpose.clone())).collect();
    assert_eq!(by_recipient.len(), emails.len(), "one email per user");
    by_recipient
}

/// Simulates a mail server that accepts every email.
fn deliver(fixture: &TestRealm) {
    let list_emails = |view: &raft_store_core::View<'_>| {
        outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 99, &Caller::system())
    };
    for email in fixture.memory_store.with_view(list_emails).unwrap() {
        fixture.run_operation(|tx| outbox::discard(tx, &email.key, &Caller::system()));
    }
}

#[test]
fn all_users_are_notified_once_of_a_new_aup_and_again_before_the_deadline() {
    let fixture = new_fixture();
    assert_eq!(run_job(&fixture), 0, "the realm has no AUP");
    set_aup(&fixture, &yearly_aup());
    assert_eq!(run_job(&fixture), 2);
    let expected_emails = |kind: &str| -> BTreeMap<String, String> {
        ["anna", "ben"].map(|name| (format!("{name}@example.org"), kind.to_owned())).into()
    };
    assert_eq!(queued_emails(&fixture), expected_emails("rules-to-sign"));
    assert_eq!(run_job(&fixture), 0);
    deliver(&fixture);
    fixture.run_operation(|tx| aup::sign_on_behalf(tx, &vo(), ANNA, None, &Caller::system()));
    let mut notified = Vec::new();
    for day in 1..=20 {
        fixture.advance_time(DAY);
        let count = run_job(&fixture);
        if count > 0 {
            notified.push((day, count));
            deliver(&fixture);
        }
    }
    assert_eq!(notified, [(13, 1), (14, 1)], "Ben is notified the day before and at the deadline");
}

#[test]
fn no_users_are_scanned_after_the_deadline_if_signatures_never_expire() {
    let fixture = new_fixture();
    set_aup(&fixture, &AupPatch { validity_days: None, ..yearly_aup() });
    assert_eq!(run_job(&fixture), 2);
    fixture.advance_time(15 * DAY);
    assert_eq!(run_job(&fixture), 2, "the time to sign has run out");
    fixture.advance_time(DAY);
    assert!(!fixture.memory_store.with_view(|view| is_run_due(view, &vo())).unwrap());
    set_aup(&fixture, &AupPatch { text: Some("Be kind.".into()), ..AupPatch::default() });
    assert_eq!(run_job(&fixture), 2, "the AUP has changed");
}

#[test]
fn after_an_outage_only_the_newest_reminder_goes_out() {
    let fixture = new_fixture();
    set_aup(&fixture, &AupPatch { reminder_days: Some(vec![3, 2, 1]), ..yearly_aup() });
    run_job(&fixture);
    deliver(&fixture);
    for user in [ANNA, BEN] {
        fixture.run_operation(|tx| aup::sign_on_behalf(tx, &vo(), user, None, &Caller::system()));
    }
    fixture.advance_time(361 * DAY);
    assert_eq!(run_job(&fixture), 0);
    // No emails are delivered, and later no job runs either.
    for _ in 0..3 {
        fixture.advance_time(DAY);
        assert_eq!(run_job(&fixture), 2);
    }
    assert_eq!(queued_emails(&fixture).len(), 2);
    fixture.advance_time(5 * DAY);
    assert_eq!(run_job(&fixture), 2);
    assert!(queued_emails(&fixture).values().all(|kind| kind == "rules-signature-ends"));
}

#[test]
fn run_reads_only_the_users_whose_signature_is_due_for_a_reminder() {
    let count_reads = |other_users: u8| {
        let fixture = new_fixture();
        set_aup(&fixture, &AupPatch { reminder_days: Some(vec![30]), ..yearly_aup() });
        let sign = |user| fixture.run_operation(|tx| aup::sign_on_behalf(tx, &vo(), user, None, &Caller::system()));
        sign(ANNA);
        fixture.advance_time(DAY);
        sign(BEN);
        for number in 10..10 + other_users {
            fixture.insert_user(UserId([number; 16]), &format!("user{number}"), "", None);
            sign(UserId([number; 16]));
        }
        fixture.advance_time(333 * DAY);
        assert_eq!(run_job(&fixture), 0);
        fixture.advance_time(DAY);
        let lists = fixture.lists();
        let before = fixture.memory_store.pairs_read();
        let batch = fixture.memory_store.with_view(|view| next_batch(view, &vo(), &lists)).unwrap().unwrap();
        let reads = fixture.memory_store.pairs_read() - before;
        assert_eq!(fixture.run_operation(|tx| send_reminders(tx, &vo(), &batch, [1; 10])), 1);
        reads
    };
    assert_eq!(count_reads(5), count_reads(50));
}

#[test]
fn signature_times_cover_every_notice() {
    let terms =
        aup::AupTerms { effective_at_ms: DAY_MS, grace_until_ms: 6 * DAY_MS, invalid_before_ms: 0, validity_days: 4 };
    let document = aup::AupDocument { reminder_days: vec![3, 1], ..aup::AupDocument::default() };
    let policy = aup::AcceptableUsePolicy { document, terms };
    let times = || (1..12).flat_map(|day| [day * DAY_MS - 1, day * DAY_MS, day * DAY_MS + 1]);
    for (from_ms, to_ms) in times().flat_map(|from_ms| [1, DAY_MS].map(|length| (from_ms, from_ms + length))) {
        let Some(ranges) = super::notice::due_signature_times(&policy, from_ms, to_ms) else { continue };
        for signed_ms in times().chain([0, 1]) {
            let signer = user::User { aup_signed_ms: signed_ms, ..user::User::default() };
            let is_due = AupNotice::find_due(&policy, &signer, from_ms, to_ms).is_some();
            assert!(!is_due || ranges.iter().any(|range| range.contains(&signed_ms)), "{signed_ms} {from_ms} {to_ms}");
        }
    }
}

#[test]
fn user_asked_to_sign_again_is_notified_by_email() {
    let fixture = new_fixture();
    set_aup(&fixture, &yearly_aup());
    run_job(&fixture);
    deliver(&fixture);
    for user in [ANNA, ROBOT] {
        fixture.run_operation(|tx| {
            let realm = realm::get(tx, &vo())?.unwrap();
            request_signature(tx, &realm, user, [user.0[0]; 10], &Caller::system())
        });
    }
    assert_eq!(queued_emails(&fixture).into_keys().collect::<Vec<_>>(), ["anna@example.org"]);
}

/// Two nodes may both believe that they are the leader.
#[test]
fn batch_is_processed_only_once() {
    let fixture = new_fixture();
    set_aup(&fixture, &yearly_aup());
    let lists = fixture.lists();
    let batch = fixture.memory_store.with_view(|view| next_batch(view, &vo(), &lists)).unwrap().unwrap();
    assert_eq!(fixture.run_operation(|tx| send_reminders(tx, &vo(), &batch, [1; 10])), 2);
    assert_eq!(fixture.run_operation(|tx| send_reminders(tx, &vo(), &batch, [2; 10])), 0);
    let reminders = fixture.memory_store.with_view(|view| view.get::<aup::AupReminders>(&vo())).unwrap().unwrap();
    assert_eq!(reminders.row.sent_until_ms, NOW_MS);
}

#[test]
fn notices_reflect_a_shorter_validity_and_a_touched_aup() {
    let user_signed_at = |signed| user::User { aup_signed_ms: signed, created_ms: 5, ..user::User::default() };
    let row = aup::AupDocument::default();
    let due_notice = |terms: aup::AupTerms, signed, from, to| {
        AupNotice::find_due(
            &aup::AcceptableUsePolicy { document: row.clone(), terms },
            &user_signed_at(signed),
            from,
            to,
        )
    };
    let touched =
        aup::AupTerms { effective_at_ms: DAY_MS, grace_until_ms: DAY_MS, invalid_before_ms: 0, validity_days: 0 };
    assert_eq!(
        due_notice(touched, 10, DAY_MS - 1, DAY_MS + 9),
        Some(AupNotice::SignatureRequired { deadline_ms: None })
    );
    assert_eq!(due_notice(touched, 10, DAY_MS + 9, 9 * DAY_MS), None);
    assert_eq!(due_notice(touched, DAY_MS, DAY_MS - 1, 9 * DAY_MS), None, "the signature does not expire");
    let new = aup::AupTerms { grace_until_ms: 15 * DAY_MS, ..touched };
    assert_eq!(
        due_notice(new, 10, DAY_MS - 1, DAY_MS),
        Some(AupNotice::SignatureRequired { deadline_ms: Some(15 * DAY_MS) })
    );
    assert_eq!(
        due_notice(new, 10, 13 * DAY_MS, 14 * DAY_MS),
        Some(AupNotice::SignatureRequired { deadline_ms: Some(15 * DAY_MS) })
    );
    let expiring_terms = aup::AupTerms { validity_days: 10, ..touched };
    assert_eq!(
        due_notice(expiring_terms, 2 * DAY_MS, 10 * DAY_MS, 11 * DAY_MS),
        Some(AupNotice::SignatureExpiry { expires_at_ms: Some(12 * DAY_MS) })
    );
    assert_eq!(
        due_notice(expiring_terms, 2 * DAY_MS, 11 * DAY_MS, 12 * DAY_MS),
        Some(AupNotice::SignatureExpiry { expires_at_ms: None })
    );
}
