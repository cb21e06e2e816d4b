use std::fs;

use openraft::vote::RaftLeaderId;
use tempfile::TempDir;

use super::*;
use crate::types::LeaderId;

fn log_id(term: u64, index: u64) -> LogId {
    LogId::new(LeaderId::new(term, 1), index)
}

fn committed_vote(term: u64) -> Vote {
    Vote { leader_id: LeaderId::new(term, 1), committed: true }
}

fn uncommitted_vote(term: u64) -> Vote {
    Vote { leader_id: LeaderId::new(term, 1), committed: false }
}

fn stored_state(term: u64, last: LogId) -> StoredRaftState {
    StoredRaftState { generation: 1, vote: Some(committed_vote(term)), last_log_id: Some(last) }
}

/// Creates a sentinel that has recorded a vote and a synced log ID.
fn populated_sentinel() -> (TempDir, StoredRaftState) {
    let dir = tempfile::tempdir().unwrap();
    let sentinel = Sentinel::create(dir.path(), "c", 3).unwrap();
    sentinel.record_vote(&committed_vote(4)).unwrap();
    let mark = sentinel.begin_sync(1, || Some(log_id(4, 100))).unwrap();
    sentinel.record_sync(mark).unwrap();
    (dir, stored_state(4, log_id(4, 100)))
}

fn open_and_verify(dir: &TempDir, stored: &StoredRaftState) -> Result<(), SentinelError> {
    Sentinel::open(dir.path())?.verify("c", 3, stored)
}

fn flip_bit(dir: &TempDir, offset: usize) {
    let path = dir.path().join(FILE_NAME);
    let mut bytes = fs::read(&path).unwrap();
    bytes[offset] ^= 1;
    fs::write(path, bytes).unwrap();
}

#[test]
fn database_at_or_ahead_of_the_sentinel_is_accepted() {
    let (dir, stored) = populated_sentinel();
    open_and_verify(&dir, &stored).unwrap();
    open_and_verify(&dir, &StoredRaftState { vote: Some(uncommitted_vote(5)), ..stored.clone() }).unwrap();
    open_and_verify(&dir, &StoredRaftState { last_log_id: Some(log_id(4, 101)), ..stored.clone() }).unwrap();
    open_and_verify(&dir, &StoredRaftState { last_log_id: Some(log_id(5, 99)), ..stored.clone() }).unwrap();
    open_and_verify(&dir, &StoredRaftState { generation: 2, ..stored }).unwrap();
}

#[test]
fn database_behind_the_sentinel_is_rejected_and_the_loss_is_reported() {
    let (dir, stored) = populated_sentinel();
    for (behind, expected) in [
        (StoredRaftState { vote: None, ..stored.clone() }, "none is stored"),
        (StoredRaftState { vote: Some(committed_vote(3)), ..stored.clone() }, "was promised"),
        (StoredRaftState { vote: Some(uncommitted_vote(4)), ..stored.clone() }, "was promised"),
        (StoredRaftState { last_log_id: None, ..stored.clone() }, "the log ends with nothing"),
        (StoredRaftState { last_log_id: Some(log_id(4, 99)), ..stored.clone() }, "was flushed"),
        (StoredRaftState { last_log_id: Some(log_id(3, 200)), ..stored.clone() }, "was flushed"),
        (StoredRaftState { generation: 0, ..stored.clone() }, "generation 1"),
    ] {
        let error = open_and_verify(&dir, &behind).unwrap_err().to_string();
        assert!(error.contains(expected) && error.contains("sentinel"), "{error}");
    }
}

#[test]
fn one_corrupt_slot_is_tolerated_and_overwritten_next() {
    for slot in [0, 1] {
        let (dir, mut stored) = populated_sentinel();
        flip_bit(&dir, slot * SLOT_BYTES + 30);
        open_and_verify(&dir, &stored).unwrap();
        Sentinel::open(dir.path()).unwrap().record_vote(&committed_vote(9)).unwrap();
        flip_bit(&dir, (1 - slot) * SLOT_BYTES + 30);
        assert!(
            matches!(open_and_verify(&dir, &stored), Err(SentinelError::DatabaseBehind { .. })),
            "slot {slot} must be intact again"
        );
        stored.vote = Some(committed_vote(9));
        open_and_verify(&dir, &stored).unwrap();
    }
}

#[test]
fn sentinel_without_a_valid_slot_is_rejected() {
    let (dir, stored) = populated_sentinel();
    flip_bit(&dir, 30);
    flip_bit(&dir, SLOT_BYTES + 30);
    assert!(matches!(open_and_verify(&dir, &stored), Err(SentinelError::Damaged(_))));
    fs::write(dir.path().join(FILE_NAME), b"").unwrap();
    assert!(matches!(open_and_verify(&dir, &stored), Err(SentinelError::Damaged(_))));
    fs::remove_file(dir.path().join(FILE_NAME)).unwrap();
    assert!(matches!(open_and_verify(&dir, &stored), Err(SentinelError::Missing(_))));
}

#[test]
fn directory_of_another_node_or_with_a_recorded_fatal_error_is_rejected() {
    let (dir, stored) = populated_sentinel();
    let sentinel = Sentinel::open(dir.path()).unwrap();
    assert!(matches!(sentinel.verify("c", 2, &stored), Err(SentinelError::WrongOwner { .. })));
    assert!(matches!(sentinel.verify("d", 3, &stored), Err(SentinelError::WrongOwner { .. })));
    sentinel.record_fatal_error("a block of 000012.sst is damaged").unwrap();
    let error = open_and_verify(&dir, &stored).unwrap_err().to_string();
    assert!(error.contains("000012.sst"), "{error}");
}

#[test]
fn truncation_lowers_the_recorded_log_id_first() {
    let (dir, stored) = populated_sentinel();
    let sentinel = Sentinel::open(dir.path()).unwrap();
    let early_mark = sentinel.begin_sync(1, || Some(log_id(4, 100))).unwrap();
    let guard = sentinel.begin_truncation(Some(log_id(3, 90))).unwrap();
    assert!(
        sentinel.begin_sync(1, || Some(log_id(4, 100))).is_none(),
        "no sync mark is taken while the end of the log changes"
    );
    // After a crash here, the log is either unchanged or truncated. Both are accepted.
    open_and_verify(&dir, &stored).unwrap();
    let truncated_state = StoredRaftState { last_log_id: Some(log_id(3, 90)), ..stored };
    open_and_verify(&dir, &truncated_state).unwrap();
    drop(guard);
    // A sync that started earlier completes now, but the entries that it covered are gone.
    sentinel.record_sync(early_mark).unwrap();
    open_and_verify(&dir, &truncated_state).unwrap();
    let mark = sentinel.begin_sync(1, || Some(log_id(5, 91))).unwrap();
    sentinel.record_sync(mark).unwrap();
    assert!(open_and_verify(&dir, &truncated_state).is_err());
}

#[test]
fn unchanged_record_is_not_rewritten() {
    let (dir, _) = populated_sentinel();
    let sentinel = Sentinel::open(dir.path()).unwrap();
    let before = fs::read(dir.path().join(FILE_NAME)).unwrap();
    sentinel.record_vote(&committed_vote(4)).unwrap();
    let mark = sentinel.begin_sync(1, || Some(log_id(4, 100))).unwrap();
    sentinel.record_sync(mark).unwrap();
    assert_eq!(before, fs::read(dir.path().join(FILE_NAME)).unwrap());
}
