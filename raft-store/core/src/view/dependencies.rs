//! Records what a query depends on, so that its result can be reused in later views (ADR 88).
//!
//! The dependencies are the revision of each key that was read, the epoch of each set, and the period in which no
//! deadline passes. A query that reads anything else, such as the time itself or a range of keys, cannot be reused.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

use super::View;
use crate::abort::AbortError;
use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::key::Key as _;
use crate::layout;
use crate::raw_read::RawRead as _;
use crate::read::Read as _;
use crate::recorder::{Recorder, Recording};
use crate::table::{StoredRecord, Table};

/// A key that was read, with its revision (`None`: absent).
type KeyRevision = (Box<[u8]>, Option<Revision>);

/// The conditions under which a query would return the same result again.
#[derive(Debug)]
pub struct QueryDependencies {
    keys: Box<[KeyRevision]>,
    period: Range<Timestamp>,
    level: ClusterLevel,
    incarnation: u64,
    min_revision: Revision,
    /// The revision of the last view in which the keys were unchanged.
    checked_revision: AtomicU64,
}

impl QueryDependencies {
    /// Estimates the memory that the dependencies take.
    #[must_use]
    pub fn estimated_bytes(&self) -> usize {
        size_of::<Self>() + self.keys.iter().map(|(key, _)| 2 * size_of::<KeyRevision>() + key.len()).sum::<usize>()
    }
}

impl View<'_> {
    /// Runs a query and returns its result with its dependencies. There are none if the result cannot be reused: the
    /// query has called [`Read::now`](crate::Read::now) or [`Read::revision`](crate::Read::revision), has scanned
    /// anything but a declared set, is part of another query, or runs in a [`Sandbox`](crate::Sandbox).
    ///
    /// The query must read only from the view that it is given.
    pub fn record_dependencies<A>(&self, query: impl FnOnce(&View<'_>) -> A) -> (A, Option<QueryDependencies>) {
        if !self.can_reuse_results() {
            return (query(self), None);
        }
        let recorder = Recorder::new(self.kv);
        let result = query(&View { kv: &recorder, recorder: Some(&recorder), ..*self });
        (result, recorder.finish().map(|recording| self.to_dependencies(recording)))
    }

    /// An enclosing query has to record all reads itself, and the revisions of a sandbox will be used again by real
    /// commits.
    const fn can_reuse_results(&self) -> bool {
        self.recorder.is_none() && !self.is_sandbox
    }

    fn to_dependencies(&self, Recording { keys, period, min_revision, .. }: Recording) -> QueryDependencies {
        QueryDependencies {
            keys: keys.into_iter().collect(),
            period,
            level: self.level(),
            incarnation: self.incarnation(),
            min_revision,
            checked_revision: AtomicU64::new(self.position.applied.0),
        }
    }

    /// Declares that the running query uses a record that was read before it started. If that record is not the one in
    /// this view, the query's result is not reused. If it may come from another view, its revision must also be among
    /// the query's parameters: otherwise the caller could get a result for a newer version than the one that it holds.
    ///
    /// # Errors
    /// When storage fails.
    pub fn depend_on<T: Table>(&self, record: &StoredRecord<T>) -> Result<(), AbortError> {
        let Some(recorder) = self.recorder else { return Ok(()) };
        let stored = self.read_record(&layout::row_key(T::ID, &record.key.to_bytes()))?;
        if stored.is_none_or(|stored| stored.revision != record.revision) {
            recorder.prevent_reuse();
        }
        Ok(())
    }

    /// Returns whether the query that had these dependencies would return the same result in this view. Both views must
    /// be of the same store.
    ///
    /// # Errors
    /// When storage fails.
    pub fn satisfies(&self, dependencies: &QueryDependencies) -> Result<bool, AbortError> {
        let QueryDependencies { keys, period, level, incarnation, min_revision, checked_revision } = dependencies;
        let is_comparable = self.can_reuse_results() && (*level, *incarnation) == (self.level(), self.incarnation());
        if !is_comparable || !period.contains(&self.now) || self.position.applied < *min_revision {
            return Ok(false);
        }
        let revision = self.position.applied.0;
        if checked_revision.load(Ordering::Relaxed) == revision {
            return Ok(true);
        }
        for (key, expected) in keys {
            if self.get_revision(key)? != *expected {
                return Ok(false);
            }
        }
        checked_revision.store(revision, Ordering::Relaxed);
        Ok(true)
    }
}
