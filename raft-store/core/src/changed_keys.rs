//! Tracks recently written records, for the in-memory caches that a replica keeps alongside the state.
//!
//! A cache is not notified of changes. It asks a view which keys of a table were written since the cache's revision,
//! and reads those records from that view, so it is exactly as fresh as the view. Apply only records keys, and only for
//! tables that a cache has queried.

use std::collections::VecDeque;

use parking_lot::Mutex;

use crate::ids::{Revision, TableId};
use crate::kv::{Batch, Keyspace, WriteOp};
use crate::layout::{self, KeyKind};
use crate::position::ApplyPosition;

/// Maximum number of keys tracked per table, about 6 MiB. A reader that has missed more changes must reread the whole
/// table.
const MAX_KEYS_PER_TABLE: usize = 1 << 16;

/// The written keys of each table that a reader has queried. Each table can have only one reader, because a query
/// discards the keys up to the reader's revision.
#[derive(Debug, Default)]
pub struct ChangedKeys(Mutex<TrackerState>);

#[derive(Debug, Default)]
struct TrackerState {
    /// The revision after the last batch.
    last_revision: Revision,
    tracked_tables: Vec<TrackedTable>,
}

#[derive(Debug)]
struct TrackedTable {
    id: TableId,
    /// All keys written after this revision are in `keys`.
    complete_after: Revision,
    keys: VecDeque<(Revision, Box<[u8]>)>,
}

impl ChangedKeys {
    /// Records a batch's keys. Must be called for every batch before it is written, so that a view that includes the
    /// batch also knows its keys.
    pub fn record_batch(&self, batch: &Batch) {
        let mut tables = self.0.lock();
        // After a batch without a position, the state's revision is unknown, and `between` returns `None` from then on.
        let revision = ApplyPosition::applied_index_after(batch).unwrap_or(Revision(u64::MAX));
        tables.last_revision = tables.last_revision.max(revision);
        if revision.0 == u64::MAX {
            tables.tracked_tables.clear();
        }
        if tables.tracked_tables.is_empty() {
            return;
        }
        for write in &batch.writes {
            match write {
                WriteOp::Set(Keyspace::State, key, _) if KeyKind::from_key(key) == Some(KeyKind::Row) => {
                    let id = layout::parse_id(key);
                    if let Some(table) = tables.tracked_tables.iter_mut().find(|table| Some(table.id.0) == id) {
                        table.record_key(revision, layout::typed_part(key));
                    }
                }
                WriteOp::DeleteRange(Keyspace::State, ..) => {
                    tables.tracked_tables.clear();
                    return;
                }
                WriteOp::Set(..) | WriteOp::DeleteRange(..) => {}
            }
        }
    }

    /// Returns the typed keys of the table's records written after `since` and up to `until`, sorted and deduplicated.
    /// Returns `None` if they are unknown: the caller must read the whole table, and can then query later changes.
    #[must_use]
    pub fn between(&self, table: TableId, since: Revision, until: Revision) -> Option<Vec<Box<[u8]>>> {
        let mut tables = self.0.lock();
        let last = tables.last_revision;
        let Some(table) = tables.tracked_tables.iter_mut().find(|tracked| tracked.id == table) else {
            tables.tracked_tables.push(TrackedTable { id: table, complete_after: last, keys: VecDeque::new() });
            return None;
        };
        if since < table.complete_after {
            return None;
        }
        table.discard_through(since);
        let tracked = table.keys.iter().take_while(|(revision, _)| *revision <= until);
        let mut keys: Vec<Box<[u8]>> = tracked.map(|(_, key)| key.clone()).collect();
        keys.sort_unstable();
        keys.dedup();
        Some(keys)
    }
}

impl TrackedTable {
    fn record_key(&mut self, revision: Revision, key: &[u8]) {
        if self.keys.len() == MAX_KEYS_PER_TABLE
            && let Some((oldest, _)) = self.keys.pop_front()
        {
            self.discard_through(oldest);
        }
        self.keys.push_back((revision, key.into()));
    }

    /// Discards the keys written up to and including `until`.
    fn discard_through(&mut self, until: Revision) {
        self.complete_after = self.complete_after.max(until);
        while self.keys.front().is_some_and(|(revision, _)| *revision <= until) {
            self.keys.pop_front();
        }
        if self.keys.is_empty() {
            self.keys.shrink_to_fit();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const USERS: TableId = TableId(7);

    fn batch(revision: u64, keys: &[&[u8]]) -> Batch {
        let to_write = |key: &&[u8]| WriteOp::Set(Keyspace::State, layout::row_key(USERS, key), None);
        let position = ApplyPosition { applied: Revision(revision), ..ApplyPosition::default() };
        Batch { writes: keys.iter().map(to_write).chain([position.to_write_op()]).collect() }
    }

    fn between(changed: &ChangedKeys, since: u64, until: u64) -> Option<Vec<Vec<u8>>> {
        let keys = changed.between(USERS, Revision(since), Revision(until))?;
        Some(keys.into_iter().map(Vec::from).collect())
    }

    #[test]
    fn writes_are_tracked_from_the_first_query() {
        let changed = ChangedKeys::default();
        changed.record_batch(&batch(4, &[b"a"]));
        assert_eq!(between(&changed, 0, 4), None, "this table was not tracked");
        changed.record_batch(&batch(6, &[b"c", b"b"]));
        changed.record_batch(&batch(9, &[b"b"]));
        assert_eq!(between(&changed, 3, 9), None, "the first batch was not recorded");
        assert_eq!(between(&changed, 4, 6), Some(vec![b"b".to_vec(), b"c".to_vec()]));
        assert_eq!(between(&changed, 4, 9), Some(vec![b"b".to_vec(), b"c".to_vec()]));
        assert_eq!(between(&changed, 6, 9), Some(vec![b"b".to_vec()]));
        assert_eq!(between(&changed, 4, 9), None, "changes before an earlier query are discarded");
        assert_eq!(between(&changed, 9, 9), Some(vec![]));
        assert_eq!(changed.between(TableId(8), Revision(9), Revision(9)), None, "another table");
    }

    #[test]
    fn tracked_keys_are_bounded_and_untracked_keys_never_count_as_unchanged() {
        let changed = ChangedKeys::default();
        assert_eq!(between(&changed, 0, 0), None);
        for revision in 1..=MAX_KEYS_PER_TABLE as u64 {
            changed.record_batch(&batch(revision, &[&revision.to_be_bytes()]));
        }
        assert_eq!(between(&changed, 0, u64::MAX).map(|keys| keys.len()), Some(MAX_KEYS_PER_TABLE));
        changed.record_batch(&batch(1 << 40, &[b"one more", b"and another"]));
        assert_eq!(between(&changed, 1, u64::MAX), None);
        assert_eq!(between(&changed, 2, u64::MAX).map(|keys| keys.len()), Some(MAX_KEYS_PER_TABLE));

        let mut range_delete_batch = batch(1 << 41, &[]);
        range_delete_batch.writes.push(WriteOp::DeleteRange(Keyspace::State, vec![0], vec![9]));
        changed.record_batch(&range_delete_batch);
        assert_eq!(between(&changed, 1 << 40, 1 << 41), None);
        assert_eq!(between(&changed, 1 << 41, 1 << 41), Some(vec![]));

        changed
            .record_batch(&Batch { writes: vec![WriteOp::Set(Keyspace::State, layout::row_key(USERS, b"x"), None)] });
        for _ in 0..2 {
            assert_eq!(between(&changed, 1 << 41, 1 << 42), None, "the batch does not specify its starting revision");
        }
    }
}
