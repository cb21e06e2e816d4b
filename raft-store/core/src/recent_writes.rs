//! An in-memory index of records and markers by the revision of their last write, for readers that poll for changes.
//!
//! The index is not replicated. A replica starts to keep it for a table or a kind of marker when it is first queried,
//! and [loads](load_step) the existing keys in steps. Until then, and for revisions older than the keys
//! that it keeps, a query returns `None` and the reader scans instead.

use std::collections::BTreeSet;

use parking_lot::Mutex;

use crate::abort::AbortError;
use crate::ids::Revision;
use crate::kv::{Batch, Keyspace, KvError, ReadKv, RevisionIndex, WriteOp, prefix_end};
use crate::layout;
use crate::position::ApplyPosition;
use crate::read::Read as _;
use crate::view::View;

/// Maximum number of keys kept for each table or kind of marker, about 4 MiB.
pub const MAX_KEYS_PER_SOURCE: usize = 1 << 15;
/// Number of keys that one step of the initial load reads, which takes about a millisecond.
const KEYS_PER_LOAD_STEP: usize = 1000;

/// The kind byte and the ID with which all physical keys of a table or a kind of marker begin.
type SourcePrefix = [u8; 3];

/// The most recently written keys of each table and kind of marker that a reader has queried.
#[derive(Debug, Default)]
pub struct RecentWrites(Mutex<IndexState>);

#[derive(Debug, Default)]
struct IndexState {
    /// The revision after the last batch.
    last_revision: Revision,
    sources: Vec<IndexedSource>,
}

#[derive(Debug)]
struct IndexedSource {
    prefix: SourcePrefix,
    /// Physical keys by the revision of a write. A key may also be listed under earlier revisions, or be deleted.
    keys: BTreeSet<(Revision, Box<[u8]>)>,
    /// The highest revision of a key that was dropped to make room.
    dropped_through: Revision,
    /// The oldest view that the index, or while it is loading the next step, may be used with.
    valid_from: Revision,
    /// The key at which the initial load continues; `None` once it is complete.
    load_from: Option<Vec<u8>>,
}

impl IndexedSource {
    fn insert(&mut self, key: &[u8], value: &[u8]) {
        let Some(revision) = layout::parse_revision(value).filter(|revision| *revision > self.dropped_through) else {
            return;
        };
        self.keys.insert((revision, key.into()));
        if self.keys.len() > MAX_KEYS_PER_SOURCE
            && let Some((oldest, _)) = self.keys.pop_first()
        {
            self.dropped_through = self.dropped_through.max(oldest);
        }
    }
}

impl RecentWrites {
    /// Records a batch's keys. Must be called for every batch before it is written, so that a view that includes the
    /// batch also finds its keys.
    pub fn record_batch(&self, batch: &Batch) {
        let mut state = self.0.lock();
        state.last_revision = state.last_revision.max(ApplyPosition::applied_index_after(batch).unwrap_or_default());
        if state.sources.is_empty() {
            return;
        }
        for write in &batch.writes {
            if let WriteOp::Set(Keyspace::State, key, Some(value)) = write
                && let Some(source) = state.sources.iter_mut().find(|source| key.starts_with(&source.prefix))
            {
                source.insert(key, value);
            }
        }
    }
}

impl RevisionIndex for RecentWrites {
    fn keys_since(&self, prefix: &[u8], since: Revision, view_revision: Revision) -> Option<Vec<Box<[u8]>>> {
        let source_prefix = *prefix.first_chunk()?;
        let mut state = self.0.lock();
        let valid_from = state.last_revision;
        let Some(source) = state.sources.iter().find(|source| source.prefix == source_prefix) else {
            state.sources.push(IndexedSource {
                prefix: source_prefix,
                keys: BTreeSet::new(),
                dropped_through: Revision(0),
                valid_from,
                load_from: Some(source_prefix.to_vec()),
            });
            return None;
        };
        if source.load_from.is_some() || view_revision < source.valid_from || since < source.dropped_through {
            return None;
        }
        let newer = source.keys.iter().rev().take_while(|(revision, _)| *revision > since);
        let mut keys: Vec<Box<[u8]>> =
            newer.map(|(_, key)| key).filter(|key| key.starts_with(prefix)).cloned().collect();
        drop(state);
        keys.sort_unstable();
        keys.dedup();
        Some(keys)
    }

    fn load_step(&self, kv: &dyn ReadKv, view_revision: Revision) -> Result<bool, KvError> {
        let unloaded = self
            .0
            .lock()
            .sources
            .iter()
            .find_map(|source| source.load_from.clone().map(|from| (source.prefix, from, source.valid_from)));
        let Some((prefix, from, valid_from)) = unloaded else { return Ok(true) };
        // An older snapshot lacks writes that were made before the source was tracked.
        if view_revision < valid_from {
            return Ok(false);
        }
        let pairs = kv.range(Keyspace::State, &from, &prefix_end(&prefix), KEYS_PER_LOAD_STEP)?;
        let mut state = self.0.lock();
        let is_same_step = |source: &&mut IndexedSource| source.load_from.as_ref() == Some(&from);
        if let Some(source) = state.sources.iter_mut().find(is_same_step) {
            for (key, value) in &pairs {
                source.insert(key, value);
            }
            // An older view may have keys that were deleted before this snapshot.
            source.valid_from = source.valid_from.max(view_revision);
            let last = pairs.last().filter(|_| pairs.len() == KEYS_PER_LOAD_STEP);
            source.load_from = last.map(|(key, _)| [key.as_slice(), &[0]].concat());
        }
        Ok(false)
    }
}

/// Loads more of the existing keys into this replica's index. Returns whether it is complete.
///
/// # Errors
/// When storage fails.
pub fn load_step(view: &View<'_>) -> Result<bool, AbortError> {
    view.kv.revision_index().map_or(Ok(true), |index| Ok(index.load_step(view.kv, view.revision())?))
}
