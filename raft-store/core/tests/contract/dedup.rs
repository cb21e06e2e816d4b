//! Tests that an attempt has exactly one outcome, however often it is sent.

use raft_store_core::apply::{AppliedEntry, ApplyVerdict};
use raft_store_core::limits::{OUTCOME_PURGE_STEP, OUTCOME_RETENTION_MS};
use raft_store_core::{Revision, Timestamp, Tx};

use crate::replica::{Replica, attempt, with_timestamp};
use crate::tables::{Accounts, LastUse, LastUses, NotBefore, account, key};

#[expect(clippy::unnecessary_wraps, reason = "a closure of a transaction")]
fn touch(tx: &mut Tx<'_>) -> Result<(), raft_store_core::AbortError> {
    tx.touch::<NotBefore>(&1);
    Ok(())
}

fn create(tx: &mut Tx<'_>) -> Result<(), raft_store_core::AbortError> {
    assert!(tx.insert::<Accounts>(key(1), account("a"))?.is_ok());
    Ok(())
}

#[test]
fn resend_has_no_effect_and_returns_the_first_verdict() {
    let mut replica = Replica::new();
    let blind = replica.build_entry(1, 1_000, 9_000, touch);
    let first = replica.apply_one(&with_timestamp(&blind, 1_000));
    let resend_outcome = replica.apply_one(&with_timestamp(&blind, 3_000));
    assert_eq!(resend_outcome, AppliedEntry { duplicate: true, ..first });
    assert_eq!(resend_outcome.timestamp, Timestamp(1_000));
    let marker = replica.with_view(0, |view| view.marker::<NotBefore>(&1));
    assert_eq!(marker, Some(Revision(1)));
}

#[test]
fn resend_after_the_deadline_still_returns_the_first_verdict() {
    let mut replica = Replica::new();
    let entry = replica.build_entry(1, 1_000, 1_500, create);
    replica.apply_one(&with_timestamp(&entry, 1_000));
    assert_eq!(replica.apply_one(&with_timestamp(&entry, 60_000)).verdict, ApplyVerdict::Committed);
}

#[test]
fn a_conflict_is_remembered_although_the_guards_would_hold_again() {
    let mut replica = Replica::new();
    let late_entry = replica.build_entry(1, 1_000, 9_000, create);
    replica.commit(2, 1_000, create);
    let lost = replica.apply_one(&with_timestamp(&late_entry, 1_000)).verdict;
    assert!(matches!(lost, ApplyVerdict::Conflict(_)));
    replica.commit(3, 1_000, |tx| tx.delete::<Accounts>(&key(1)));
    let resend_outcome = replica.apply_one(&with_timestamp(&late_entry, 1_000));
    assert_eq!((resend_outcome.verdict, resend_outcome.duplicate), (lost, true));
}

#[test]
fn a_resend_within_one_batch_is_recognised() {
    let mut replica = Replica::new();
    let entry = replica.build_entry(1, 1_000, 9_000, touch);
    let entry = Some(with_timestamp(&entry, 1_000));
    let applied = replica.apply(&[entry.clone(), None, entry]).unwrap();
    assert!(applied[2].as_ref().is_some_and(|applied| applied.duplicate && applied.index == Revision(1)));
}

#[test]
fn attempt_past_its_deadline_stays_late() {
    let mut replica = Replica::new();
    let entry = replica.build_entry(1, 1_000, 1_500, touch);
    assert_eq!(replica.apply_one(&with_timestamp(&entry, 1_501)).verdict, ApplyVerdict::Late);
    // A new leader may repeat the last timestamp, but time never runs backwards.
    assert_eq!(replica.apply_one(&with_timestamp(&entry, 1_400)).verdict, ApplyVerdict::Late);
    let other = replica.build_entry(2, 1_000, 1_500, touch);
    assert_eq!(replica.apply_one(&with_timestamp(&other, 1_400)).verdict, ApplyVerdict::Late);
    assert_eq!(replica.position.clock, Timestamp(1_501));
    let just = replica.build_entry(3, 1_000, 1_501, touch);
    assert_eq!(replica.apply_one(&with_timestamp(&just, 1_501)).verdict, ApplyVerdict::Committed);
}

#[test]
fn outcomes_are_purged_after_retention_identically_on_every_replica() {
    let count = 3 * OUTCOME_PURGE_STEP as u64;
    let write = |number: u64| {
        move |tx: &mut Tx<'_>| tx.put_blind::<LastUses>(&u8::try_from(number % 9).unwrap(), &LastUse { at: number })
    };
    let mut steady = Replica::new();
    let mut log = Vec::new();
    let mut apply_at = |number: u64, timestamp: u64, deadline: u64| {
        let entry = steady.build_entry(number, 0, deadline, write(number));
        log.push(Some(with_timestamp(&entry, timestamp)));
        steady.apply(&log[log.len() - 1..]).unwrap().remove(0).unwrap()
    };
    for number in 0..count {
        apply_at(number, 1_000 + number, 30_000);
    }
    let retained_until = 1_000 + OUTCOME_RETENTION_MS + OUTCOME_PURGE_STEP as u64 - 1;
    assert!(apply_at(0, retained_until, 30_000).duplicate, "the outcome is kept for the whole retention period");
    apply_at(count, retained_until + 1, u64::MAX);
    let resend_outcome = apply_at(0, retained_until + 2, 30_000);
    assert_eq!(
        (resend_outcome.verdict, resend_outcome.duplicate),
        (ApplyVerdict::Late, false),
        "the outcome is purged, and a resend is rejected as late"
    );
    for number in count + 1..count + 9 {
        apply_at(number, 10 * retained_until + number, u64::MAX);
    }
    assert!(steady.outcomes.len() < OUTCOME_PURGE_STEP);

    let mut restarted = Replica::new();
    for chunk in log.chunks(100) {
        restarted.apply(chunk).unwrap();
        restarted = Replica::open(restarted.kv);
    }
    assert_eq!(restarted.kv.dump(), steady.kv.dump());
    assert_eq!(restarted.outcomes.len(), steady.outcomes.len());
    for number in 0..count + 9 {
        let outcome_at = |replica: &Replica| replica.outcomes.get(attempt(number), &replica.snapshot()).unwrap();
        assert_eq!(outcome_at(&restarted), outcome_at(&steady));
    }
}
