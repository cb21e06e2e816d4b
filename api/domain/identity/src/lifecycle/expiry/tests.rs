//! Tests of end times with a grace period.

use std::fmt::Write as _;

use prost::Message as _;
use raft_store_core::{DAY_MS, Key as _, Timestamp};

use super::*;
use crate::golden::{compare, hex};
use crate::ids::{ClientId, MessageId};
use crate::lifecycle::last_use::{LastUse, TimestampKey};
use crate::realms::realm::{self, RealmPatch, SettingsPatch};
use crate::testing::{START, TestRealm, root, vo};
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user::{self, NewUser, Provenance, UserNotBefore, UserPatch};

const HOUR_MS: u64 = 3_600_000;
const MIRA: UserId = UserId([1; 16]);

fn setup_with_grace(grace: u32) -> TestRealm {
    let fixture = TestRealm::new();
    let fields = UserPatch { user_name: Some("mira".into()), ..UserPatch::default() };
    let realm = fixture.realm();
    let new = NewUser { id: MIRA, fields, provenance: Provenance::Import };
    fixture.transact(|tx| user::create(tx, &realm, &new, None, &root())).unwrap();
    set_grace_days(&fixture, grace);
    fixture
}

fn set_grace_days(fixture: &TestRealm, grace: u32) {
    let settings = SettingsPatch { end_grace_days: Some(grace), ..SettingsPatch::default() };
    let patch = RealmPatch { settings, ..RealmPatch::default() };
    fixture.transact(|tx| realm::update(tx, &vo(), &patch, None, &root())).unwrap();
}

fn set_end_time(fixture: &TestRealm, end_ms: Option<u64>) {
    fixture.transact(|tx| user::set_end_time(tx, &vo(), MIRA, end_ms, &root())).unwrap();
}

fn blocker(fixture: &TestRealm) -> Option<AccessBlocker> {
    let find_blocker = |view: &View<'_>| {
        access_blocker::find(view, &user::get(view, &vo(), MIRA)?.unwrap(), AccessMethod::RefreshToken)
    };
    fixture.store.with_view(find_blocker).unwrap()
}

/// Whether Mira's sessions and tokens were revoked.
fn are_tokens_revoked(fixture: &TestRealm) -> bool {
    fixture.store.with_view(|view| view.marker::<UserNotBefore>(&(vo(), MIRA))).unwrap().is_some()
}

fn stage_and_deadline(fixture: &TestRealm) -> Option<(ExpiryStage, u64)> {
    let state = fixture.store.with_view(|view| get(view, &vo(), &LifecycleSubject::User(MIRA))).unwrap()?;
    Some((state.stage().unwrap(), state.until_ms))
}

#[test]
fn an_end_time_takes_effect_unless_the_realm_has_a_grace_period() {
    for (grace, expected) in [(0, Some(AccessBlocker::Expired)), (7, None)] {
        let fixture = setup_with_grace(grace);
        set_end_time(&fixture, Some(START.0 + 1000));
        assert_eq!(blocker(&fixture), None);
        fixture.advance_seconds(1);
        assert_eq!(blocker(&fixture), expected);
        // Her account is extended: a user in the grace period loses nothing.
        set_end_time(&fixture, None);
        assert_eq!((blocker(&fixture), are_tokens_revoked(&fixture)), (None, grace == 0));
    }
}

#[test]
fn an_end_time_in_the_past_starts_the_grace_period_once() {
    let fixture = setup_with_grace(7);
    let past_end_ms = START.0 - 60 * DAY_MS;
    set_end_time(&fixture, Some(past_end_ms));
    assert_eq!((blocker(&fixture), are_tokens_revoked(&fixture)), (None, false));
    assert_eq!(
        stage_and_deadline(&fixture),
        Some((ExpiryStage::PendingSuspension, 0)),
        "the notice email is still to be queued"
    );
    let notified = ExpiryState::new(ExpiryStage::PendingSuspension, ExpiryCause::EndTime, START.0)
        .with_notice(START.0 + 7 * DAY_MS, None);
    fixture
        .commit(|tx| tx.put::<ExpiryStates>((vo(), LifecycleSubject::User(MIRA)), notified.clone()).unwrap().unwrap());
    // The same end time again, as a nightly directory sync sends it.
    set_end_time(&fixture, Some(past_end_ms));
    assert_eq!(stage_and_deadline(&fixture), Some((ExpiryStage::PendingSuspension, START.0 + 7 * DAY_MS)));
    set_end_time(&fixture, Some(START.0 + DAY_MS));
    assert_eq!(stage_and_deadline(&fixture), None);
}

#[test]
fn a_user_who_expired_before_the_grace_period_was_enabled_stays_blocked() {
    let fixture = setup_with_grace(0);
    set_end_time(&fixture, Some(START.0 + 1000));
    fixture.advance_seconds(60);
    set_grace_days(&fixture, 7);
    assert_eq!(blocker(&fixture), Some(AccessBlocker::Expired));
    let exempt = user::Label { name: IGNORE_LABEL.into(), ..user::Label::default() };
    let realm = fixture.realm();
    fixture.transact(|tx| user::set_label(tx, &realm, MIRA, &exempt, &root())).unwrap();
    assert_eq!(blocker(&fixture), None, "an exempt user is not blocked");
    fixture.transact(|tx| user::remove_label(tx, &realm, MIRA, "", IGNORE_LABEL, &root())).unwrap();
    assert_eq!(blocker(&fixture), Some(AccessBlocker::Expired));
    for active in [false, true] {
        fixture.transact(|tx| user::set_status(tx, &vo(), MIRA, active, &root())).unwrap();
    }
    assert_eq!(blocker(&fixture), None, "restoring the user also starts the grace period");
    set_grace_days(&fixture, 0);
    assert_eq!(blocker(&fixture), Some(AccessBlocker::Expired));
}

#[test]
fn a_stage_lasts_until_its_date_and_as_long_as_its_email_promised() {
    use crate::events::outbox::{EmailContent, MessageContent, MessageState, NewMessage, Outbox, Priority, enqueue};

    let fixture = TestRealm::new();
    let email = EmailContent {
        to: "mira@example.org".into(),
        subject: "End".into(),
        text: "Soon.".into(),
        html: String::new(),
    };
    let content = MessageContent::Email(email);
    let new =
        NewMessage { purpose: "test", content: &content, priority: Priority::Urgent, topic: "", valid_until: None };
    let message = fixture.transact(|tx| enqueue(tx, Some(&vo()), &new, [0; 10])).unwrap();
    let until = START.0 + 2 * DAY_MS;
    let state = ExpiryState::new(ExpiryStage::PendingSuspension, ExpiryCause::EndTime, START.0);
    let is_due_at = |expiry: &ExpiryState, now_ms: u64| {
        fixture.store.set_now(Timestamp(now_ms));
        fixture.store.with_view(|view| is_due(view, &vo(), expiry)).unwrap()
    };
    let silent = state.clone().with_notice(until, None);
    assert_eq!([until - 1, until].map(|now_ms| is_due_at(&silent, now_ms)), [false, true]);
    assert!(!is_due_at(&state.clone().with_notice(0, None), u64::MAX / 2), "there is no next stage");

    let notified = state.with_notice(until, Some(message));
    assert!(!is_due_at(&notified, until), "the email has not been delivered yet");
    fixture.commit(|tx| {
        let message_key = ("vo".to_owned(), message);
        let row = tx.get::<Outbox>(&message_key).unwrap().unwrap().row;
        let sent = crate::events::outbox::OutboxMessage { state: 4, since_ms: START.0 + DAY_MS, ..row };
        assert_eq!(sent.state().unwrap(), MessageState::Sent);
        tx.put::<Outbox>(message_key, sent).unwrap().unwrap();
    });
    assert!(!is_due_at(&notified, until + 22 * HOUR_MS), "a notice sent a day late delays the next stage");
    assert!(is_due_at(&notified, until + DAY_MS));

    // The delay is still known after the outbox has deleted the email.
    let subject = LifecycleSubject::User(MIRA);
    let mut postponed_expiry = None;
    fixture.commit(|tx| {
        tx.put::<ExpiryStates>((vo(), subject.clone()), notified.clone()).unwrap().unwrap();
        postponed_expiry = postpone(tx, &vo(), &subject).unwrap();
    });
    let postponed_expiry = postponed_expiry.unwrap();
    assert_eq!((postponed_expiry.since_ms, postponed_expiry.until_ms), (START.0 + 23 * HOUR_MS, until + 23 * HOUR_MS));
    assert_eq!(postponed_expiry.message(), None);
    let is_expiry_late = |expiry: &ExpiryState| fixture.store.with_view(|view| is_late(view, &vo(), expiry)).unwrap();
    assert_eq!((is_expiry_late(&notified), is_expiry_late(&postponed_expiry)), (true, false));
}

/// A difference means that the format on disk has changed.
#[test]
fn records_keep_their_encoding() {
    let mut state =
        ExpiryState::new(ExpiryStage::PendingRemoval, ExpiryCause::Unused, 1).with_notice(2, Some(MessageId([3; 16])));
    state.approved = true;
    let mut lines = format!("ending: {}\n", hex(&state.encode_to_vec()));
    let client = ClientId::parse("portal").unwrap();
    for subject in [LifecycleSubject::User(MIRA), LifecycleSubject::Client(client)] {
        assert_eq!(LifecycleSubject::from_bytes(&subject.to_bytes()).unwrap(), subject);
        writeln!(lines, "of {subject}: {}", hex(&subject.to_bytes())).unwrap();
    }
    for timestamp in [
        TimestampKey::Used(MIRA),
        TimestampKey::GraceEnabled,
        TimestampKey::AccountExpiryEnabled,
        TimestampKey::ClientExpiryEnabled,
        TimestampKey::ApprovalRequested,
    ] {
        assert_eq!(TimestampKey::from_bytes(&timestamp.to_bytes()).unwrap(), timestamp);
        writeln!(lines, "moment: {}", hex(&timestamp.to_bytes())).unwrap();
    }
    writeln!(lines, "last use: {}", hex(&LastUse { at_ms: 1 }.encode_to_vec())).unwrap();
    compare("records-endings.txt", &lines);
}
