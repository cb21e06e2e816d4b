//! Helpers that delete and purge the realm `vo`, for this crate's tests.

use super::{RealmPurgeProgress, SETTLE_MS, begin_purge, delete, purge_step};
use crate::realms::realm_data::RemovalCursor;
use crate::testing::{TestRealm, root, vo};

/// Deletes the realm, to be kept for this long.
pub(crate) fn delete_realm(fixture: &TestRealm, keep_seconds: u64) {
    fixture.transact(|tx| delete(tx, &vo(), keep_seconds, &root())).unwrap();
}

/// Runs one step of the realm's purge.
pub(crate) fn run_purge_step(fixture: &TestRealm, cursor: &RemovalCursor) -> RealmPurgeProgress {
    fixture.store.run(|tx| purge_step(tx, &vo(), cursor, &[], &root())).unwrap()
}

/// Begins the purge of the deleted realm, and runs at most `max_steps` steps. Returns whether the realm is gone.
pub(crate) fn purge_realm(fixture: &TestRealm, max_steps: usize) -> bool {
    fixture.transact(|tx| begin_purge(tx, &vo(), &root())).unwrap();
    fixture.advance_seconds(SETTLE_MS / 1000);
    let mut cursor = RemovalCursor::default();
    for _ in 0..max_steps {
        match run_purge_step(fixture, &cursor) {
            RealmPurgeProgress::More(next) => cursor = next,
            RealmPurgeProgress::Done => return true,
            RealmPurgeProgress::NotDue => panic!("the purge has begun, so a step must be due"),
        }
    }
    false
}
