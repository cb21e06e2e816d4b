//! Records the reads of a query, from which its [dependencies](crate::QueryDependencies) are built.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::ids::{Revision, TableId, Timestamp};
use crate::kv::{Keyspace, KvError, KvPair, ReadKv, RevisionIndex};
use crate::layout::{self, KeyKind};

/// The reads of a running query so far.
pub(crate) struct Recording {
    pub(crate) keys: BTreeMap<Box<[u8]>, Option<Revision>>,
    pub(crate) period: Range<Timestamp>,
    pub(crate) min_revision: Revision,
    is_reusable: bool,
}

/// A snapshot that records the reads of one query.
pub(crate) struct Recorder<'a> {
    /// The snapshot itself, whose reads are not recorded.
    pub(crate) snapshot: &'a dyn ReadKv,
    recording: Mutex<Recording>,
}

impl<'a> Recorder<'a> {
    pub(crate) fn new(snapshot: &'a dyn ReadKv) -> Self {
        let period = Timestamp(0)..Timestamp(u64::MAX);
        let recording = Recording { keys: BTreeMap::new(), period, min_revision: Revision(0), is_reusable: true };
        Self { snapshot, recording: Mutex::new(recording) }
    }

    /// Returns the recorded reads, unless the query's result cannot be reused.
    pub(crate) fn finish(self) -> Option<Recording> {
        self.recording.into_inner().ok().filter(|recording| recording.is_reusable)
    }

    fn lock(&self) -> MutexGuard<'_, Recording> {
        self.recording.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records that the query has read something that cannot be checked later.
    pub(crate) fn prevent_reuse(&self) {
        self.lock().is_reusable = false;
    }

    /// Records that the query relies on this revision having been applied.
    pub(crate) fn record_applied(&self, revision: Revision) {
        let min_revision = &mut self.lock().min_revision;
        *min_revision = revision.max(*min_revision);
    }

    /// Records on which side of a deadline the query ran.
    pub(crate) fn record_deadline(&self, deadline: Timestamp, has_passed: bool) {
        let period = &mut self.lock().period;
        if has_passed {
            period.start = period.start.max(deadline);
        } else {
            period.end = period.end.min(deadline);
        }
    }
}

impl ReadKv for Recorder<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        let value = self.snapshot.get(space, key).inspect_err(|_| self.prevent_reuse())?;
        let has_revision = space == Keyspace::State
            && matches!(KeyKind::from_key(key), Some(KeyKind::Row | KeyKind::Index | KeyKind::Epoch | KeyKind::Marker));
        let mut recording = self.lock();
        recording.is_reusable &= has_revision;
        if recording.is_reusable && !recording.keys.contains_key(key) {
            recording.keys.insert(key.into(), value.as_deref().and_then(layout::parse_revision));
        }
        Ok(value)
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError> {
        self.prevent_reuse();
        self.snapshot.range(space, from, to, limit)
    }

    fn changed_keys(&self, table: TableId, since: Revision) -> Option<Vec<Box<[u8]>>> {
        self.prevent_reuse();
        self.snapshot.changed_keys(table, since)
    }

    fn revision_index(&self) -> Option<&dyn RevisionIndex> {
        self.prevent_reuse();
        self.snapshot.revision_index()
    }
}
