//! Consistent, unguarded reads of the state.

mod dependencies;
#[cfg(test)]
mod dependencies_test;
mod export;
mod written_since;

pub use dependencies::QueryDependencies;
pub use export::SealedField;
pub use written_since::{WrittenPage, WrittenSince};

use crate::abort::AbortError;
use crate::apply::ApplyPosition;
use crate::audit::{self, ChainBase, ChainHead, StoredEvent};
use crate::backfill;
use crate::ids::{ClusterLevel, Revision, TableId, Timestamp};
use crate::key::Key;
use crate::kv::{Keyspace, KvPair, ReadKv, prefix_end};
use crate::layout;
use crate::raw_read::{RawRead, RawRecord, SetKeys, SetLocation, deduplicate};
use crate::read::Read;
use crate::recorder::Recorder;
use crate::seal::Sealer;
use crate::table::{Index, Marker, SetAccessPath, StoredRecord, Table, index_entry_key, is_index_declared};

/// Reads from one snapshot at one cluster time.
pub struct View<'a> {
    pub(crate) kv: &'a dyn ReadKv,
    pub(crate) sealer: &'a dyn Sealer,
    now: Timestamp,
    position: ApplyPosition,
    /// Set while the dependencies of a query are recorded. `kv` is then the same object.
    recorder: Option<&'a Recorder<'a>>,
    pub(crate) is_sandbox: bool,
}

type PairVisitor<'a> = dyn FnMut(&[u8], Vec<u8>) -> Result<usize, AbortError> + 'a;

impl<'a> View<'a> {
    /// Opens a view. `now` must come from the cluster clock, never from a wall clock.
    ///
    /// # Errors
    /// When the apply position cannot be read.
    pub fn open(kv: &'a dyn ReadKv, sealer: &'a dyn Sealer, now: Timestamp) -> Result<Self, AbortError> {
        let position = ApplyPosition::read(kv)?;
        Ok(Self { kv, sealer, now: now.max(position.clock), position, recorder: None, is_sandbox: false })
    }

    /// Returns the apply position, which was read from the snapshot itself.
    #[must_use]
    pub fn position(&self) -> ApplyPosition {
        self.prevent_reuse();
        self.position
    }

    /// Keeps the result of the running query, if there is one, from being reused.
    pub(crate) fn prevent_reuse(&self) {
        if let Some(recorder) = self.recorder {
            recorder.prevent_reuse();
        }
    }

    pub(crate) fn get_raw(&self, physical: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        self.kv.get(Keyspace::State, physical)?.map(RawRecord::parse).transpose()
    }

    /// Returns the revision of a record, index entry, epoch or marker.
    pub(crate) fn get_revision(&self, physical: &[u8]) -> Result<Option<Revision>, AbortError> {
        Ok(self.kv.get(Keyspace::State, physical)?.as_deref().and_then(layout::parse_revision))
    }

    /// Returns the first `limit` stored records or index entries of a set, in key order.
    pub(crate) fn scan_set(&self, set: &SetLocation, limit: usize) -> Result<Vec<KvPair>, AbortError> {
        // Every write of a member touches the set's epoch, so a set without an epoch is empty. Reading the epoch is
        // much cheaper than a prefix scan.
        if self.get_revision(&set.epoch_key)?.is_none() && set.is_as_old_as_table {
            return Ok(Vec::new());
        }
        // For the same reason, a query depends on the epoch and not on the scan.
        let snapshot = self.recorder.map_or(self.kv, |recorder| recorder.snapshot);
        Ok(snapshot.range(Keyspace::State, &set.prefix, &prefix_end(&set.prefix), limit)?)
    }

    /// Returns at most `limit` live records of `T` whose key starts with `prefix` and follows the key `after`.
    /// Unguarded: for listings, not for decisions.
    ///
    /// # Errors
    /// When storage fails.
    pub fn scan<T: Table>(
        &self,
        prefix: &impl Key,
        after: Option<&T::Key>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<T>>, AbortError> {
        let after = after.map(|after| layout::row_key(T::ID, &after.to_bytes()));
        let mut out = Vec::new();
        self.visit_pairs(layout::row_key(T::ID, &prefix.to_bytes()), after, limit, &mut |key, value| {
            let raw = RawRecord::parse(value)?;
            if raw.is_live(self.now) {
                out.push(raw.decode(T::Key::from_bytes(layout::typed_part(key))?)?);
            }
            Ok(out.len())
        })?;
        Ok(out)
    }

    /// Passes the pairs under a physical prefix that follow the key `after` to `visit`, which returns the number of
    /// records that it has collected so far. Stops at `limit` records. Not generic, so that it is compiled only once.
    fn visit_pairs(
        &self,
        prefix: Vec<u8>,
        after: Option<Vec<u8>>,
        limit: usize,
        visit: &mut PairVisitor<'_>,
    ) -> Result<(), AbortError> {
        let end = prefix_end(&prefix);
        let mut from = prefix;
        if let Some(mut next) = after {
            next.push(0);
            // A cursor from elsewhere, such as another realm, must not move the start back before the prefix.
            from = from.max(next);
        }
        let mut count = 0;
        while count < limit {
            let batch_size = (limit - count).clamp(16, 1024);
            let pairs = self.kv.range(Keyspace::State, &from, &end, batch_size)?;
            let is_last_batch = pairs.len() < batch_size;
            for (key, value) in pairs {
                if count < limit {
                    count = visit(&key, value)?;
                }
                from = key;
                from.push(0);
            }
            if is_last_batch {
                break;
            }
        }
        Ok(())
    }

    /// Returns every live record under an index prefix, each once, in index order. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn scan_index<I: Index>(&self, prefix: &impl Key) -> Result<Vec<StoredRecord<I::Table>>, AbortError> {
        const { assert!(is_index_declared::<I>(), "not an index of its table") }
        backfill::ensure_index_readable::<I::Table>(self, I::ID, I::NAME)?;
        let entries = self.kv.prefix(Keyspace::State, &layout::index_key(I::ID, &prefix.to_bytes()))?;
        let mut out = Vec::with_capacity(entries.len());
        for encoded_key in list_index_targets(entries) {
            out.extend(self.get::<I::Table>(&<I::Table as Table>::Key::from_bytes(&encoded_key)?)?);
        }
        Ok(out)
    }

    /// Returns at most `limit` live records under an index prefix, in index order. `after` identifies the last record
    /// already read by its index key and primary key. A record with several index keys is listed once for each.
    /// Unguarded: for listings.
    ///
    /// # Errors
    /// When storage fails.
    pub fn page_index<I: Index>(
        &self,
        prefix: &impl Key,
        after: Option<(&I::Key, &<I::Table as Table>::Key)>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<I::Table>>, AbortError> {
        const { assert!(is_index_declared::<I>(), "not an index of its table") }
        backfill::ensure_index_readable::<I::Table>(self, I::ID, I::NAME)?;
        let after = after.map(|(lookup_key, record)| index_entry_key::<I>(lookup_key, record));
        let mut out = Vec::new();
        self.visit_pairs(layout::index_key(I::ID, &prefix.to_bytes()), after, limit, &mut |_, value| {
            out.extend(self.get::<I::Table>(&Key::from_bytes(layout::parse_index_target(&value))?)?);
            Ok(out.len())
        })?;
        Ok(out)
    }

    /// Returns the primary keys of at most `limit` entries under an index prefix, in index order, without reading the
    /// records. Includes expired records that are not swept yet. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn list_index_keys<I: Index>(
        &self,
        prefix: &impl Key,
        limit: usize,
    ) -> Result<Vec<<I::Table as Table>::Key>, AbortError> {
        const { assert!(is_index_declared::<I>(), "not an index of its table") }
        backfill::ensure_index_readable::<I::Table>(self, I::ID, I::NAME)?;
        let from = layout::index_key(I::ID, &prefix.to_bytes());
        let entries = self.kv.range(Keyspace::State, &from, &prefix_end(&from), limit)?;
        entries.iter().map(|(_, value)| Key::from_bytes(layout::parse_index_target(value))).collect()
    }

    /// Counts the index entries under a prefix, up to `limit`. Includes expired records that are not swept yet.
    /// Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn count_index<I: Index>(&self, prefix: &impl Key, limit: usize) -> Result<usize, AbortError> {
        const { assert!(is_index_declared::<I>(), "not an index of its table") }
        backfill::ensure_index_readable::<I::Table>(self, I::ID, I::NAME)?;
        let from = layout::index_key(I::ID, &prefix.to_bytes());
        Ok(self.kv.range(Keyspace::State, &from, &prefix_end(&from), limit)?.len())
    }

    /// Returns the keys of the records of `T` that were written after `since`, up to this view, each once. Returns
    /// `None` if this replica does not know them. The caller must then read the table from this view, and can later
    /// query changes from this view's revision (see [`crate::changed_keys`]).
    ///
    /// # Errors
    /// When a key cannot be decoded as a key of this table.
    pub fn changed_keys<T: Table>(&self, since: Revision) -> Result<Option<Vec<T::Key>>, AbortError> {
        let keys = self.kv.changed_keys(T::ID, since);
        keys.map(|keys| keys.iter().map(|key| T::Key::from_bytes(key)).collect()).transpose()
    }

    /// Returns the keys of at most `limit` markers that start with `prefix`. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn list_markers<M: Marker>(&self, prefix: &impl Key, limit: usize) -> Result<Vec<M::Key>, AbortError> {
        let from = layout::marker_key(M::ID, &prefix.to_bytes());
        let pairs = self.kv.range(Keyspace::State, &from, &prefix_end(&from), limit)?;
        pairs.iter().map(|(key, _)| M::Key::from_bytes(layout::typed_part(key))).collect()
    }

    /// Counts the records of a table, including expired ones that are not swept yet. Scans the whole table.
    ///
    /// # Errors
    /// When storage fails.
    pub fn count(&self, table: TableId) -> Result<usize, AbortError> {
        Ok(self.kv.prefix(Keyspace::State, &layout::row_key(table, &[]))?.len())
    }

    /// Returns the head of an audit chain.
    ///
    /// # Errors
    /// When storage fails.
    pub fn audit_head(&self, chain: &str) -> Result<ChainHead, AbortError> {
        self.kv
            .get(Keyspace::State, &audit::head_key(chain))?
            .map_or(Ok(ChainHead::EMPTY), |bytes| ChainHead::parse(&bytes))
    }

    /// Returns the base at which an audit chain starts.
    ///
    /// # Errors
    /// When storage fails.
    pub fn audit_base(&self, chain: &str) -> Result<ChainBase, AbortError> {
        self.kv
            .get(Keyspace::State, &audit::base_key(chain))?
            .map_or(Ok(ChainBase::UNPRUNED), |bytes| ChainBase::parse(&bytes))
    }

    /// Returns at most `limit` events of a chain, starting at number `from`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn audit_events(&self, chain: &str, from: u64, limit: usize) -> Result<Vec<StoredEvent>, AbortError> {
        let start = audit::event_key(chain, from);
        let end = prefix_end(&audit::events_prefix(chain));
        let pairs = self.kv.range(Keyspace::State, &start, &end, limit)?;
        let event_number = |key: &[u8]| key.last_chunk::<8>().map_or(0, |bytes| u64::from_be_bytes(*bytes));
        pairs.iter().map(|(key, value)| StoredEvent::parse(event_number(key), value)).collect()
    }
}

/// Returns the typed keys of the records that index entries point to, each once.
fn list_index_targets(entries: Vec<KvPair>) -> Vec<Vec<u8>> {
    deduplicate(entries.into_iter().map(|(_, value)| layout::parse_index_target(&value).to_vec()).collect())
}

impl RawRead for View<'_> {
    fn read_record(&self, key: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        Ok(self.get_raw(key)?.filter(|raw| raw.expires_at.is_none_or(|expires_at| !self.has_passed(expires_at))))
    }

    fn read_index_target(&self, key: Vec<u8>) -> Result<Option<Vec<u8>>, AbortError> {
        Ok(self.kv.get(Keyspace::State, &key)?.map(|value| layout::parse_index_target(&value).to_vec()))
    }

    fn read_touched(&self, key: Vec<u8>) -> Result<Option<Revision>, AbortError> {
        self.get_revision(&key)
    }

    fn list_members(&self, set: &SetLocation, limit: usize) -> Result<SetKeys, AbortError> {
        let pairs = self.scan_set(set, limit)?;
        let is_complete = pairs.len() < limit;
        let keys = match set.access_path {
            SetAccessPath::Primary => pairs.iter().map(|(key, _)| layout::typed_part(key).to_vec()).collect(),
            SetAccessPath::Index(_) => list_index_targets(pairs),
        };
        Ok(SetKeys { keys, is_complete })
    }

    fn read_member(&self, set: &SetLocation, key: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        match self.recorder {
            // The epoch covers the member, so a query depends only on the member's expiry.
            Some(recorder) if set.is_as_old_as_table => View { kv: recorder.snapshot, ..*self }.read_record(key),
            _ => self.read_record(key),
        }
    }
}

impl Read for View<'_> {
    fn unguarded(&self) -> &View<'_> {
        self
    }

    fn as_dyn(&self) -> &dyn Read {
        self
    }

    fn now(&self) -> Timestamp {
        self.prevent_reuse();
        self.now
    }

    fn has_passed(&self, deadline: Timestamp) -> bool {
        let has_passed = deadline <= self.now;
        if let Some(recorder) = self.recorder {
            recorder.record_deadline(deadline, has_passed);
        }
        has_passed
    }

    fn revision(&self) -> Revision {
        self.position().applied
    }

    fn has_applied(&self, revision: Revision) -> bool {
        let has_applied = revision <= self.position.applied;
        match self.recorder {
            Some(recorder) if has_applied => recorder.record_applied(revision),
            _ => self.prevent_reuse(),
        }
        has_applied
    }

    fn incarnation(&self) -> u64 {
        self.position.applied.incarnation()
    }

    fn level(&self) -> ClusterLevel {
        self.position.level
    }
}
