//! Consistent, unguarded reads of the state.

mod export;
mod written_since;

pub use export::SealedField;
pub use written_since::{WrittenPage, WrittenSince};

use std::collections::BTreeSet;

use zeroize::Zeroizing;

use crate::apply::ApplyPosition;
use crate::audit::{self, ChainBase, ChainHead, StoredEvent};
use crate::backfill;
use crate::ids::{ClusterLevel, Revision, TableId, Timestamp};
use crate::key::Key;
use crate::kv::{Keyspace, KvPair, ReadKv, prefix_end};
use crate::layout::{self, RowValue};
use crate::read::{AbortError, Read};
use crate::row::Row;
use crate::seal::{SealedValue, Sealer};
use crate::table::{
    Index, Marker, RecordSet, SetAccessPath, StoredRecord, Table, UniqueIndex, index_entry_key, is_index_declared,
    is_set_declared,
};

/// Reads from one snapshot at one cluster time.
pub struct View<'a> {
    pub(crate) kv: &'a dyn ReadKv,
    pub(crate) sealer: &'a dyn Sealer,
    now: Timestamp,
    position: ApplyPosition,
}

/// A record as stored. It may have expired.
pub(crate) struct RawRecord {
    pub(crate) revision: Revision,
    pub(crate) expires_at: Option<Timestamp>,
    pub(crate) fields: Vec<u8>,
}

impl RawRecord {
    fn parse(value: &[u8]) -> Result<Self, AbortError> {
        let parsed = RowValue::parse(value)?;
        Ok(Self { revision: parsed.revision, expires_at: parsed.expires_at, fields: parsed.fields.to_vec() })
    }

    pub(crate) fn is_live(&self, now: Timestamp) -> bool {
        self.expires_at.is_none_or(|expires_at| now < expires_at)
    }

    pub(crate) fn decode<T: Table>(&self, key: T::Key) -> Result<StoredRecord<T>, AbortError> {
        let row = T::Row::decode_fields(&self.fields).map_err(|_| AbortError::corrupt(T::NAME))?;
        Ok(StoredRecord { key, row, revision: self.revision })
    }
}

impl<'a> View<'a> {
    /// Opens a view. `now` must come from the cluster clock, never from a wall clock.
    ///
    /// # Errors
    /// When the apply position cannot be read.
    pub fn open(kv: &'a dyn ReadKv, sealer: &'a dyn Sealer, now: Timestamp) -> Result<Self, AbortError> {
        let position = ApplyPosition::read(kv)?;
        Ok(Self { kv, sealer, now: now.max(position.clock), position })
    }

    /// Returns the apply position, which was read from the snapshot itself.
    #[must_use]
    pub const fn position(&self) -> ApplyPosition {
        self.position
    }

    pub(crate) fn get_raw(&self, physical: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        self.kv.get(Keyspace::State, physical)?.as_deref().map(RawRecord::parse).transpose()
    }

    /// Returns the first `limit` stored records or index entries of a set, in key order.
    pub(crate) fn scan_set<S: RecordSet>(&self, set_prefix: &[u8], limit: usize) -> Result<Vec<KvPair>, AbortError> {
        // Every write of a member touches the set's epoch, so a set without an epoch is empty. Reading the epoch is
        // much cheaper than a prefix scan. However, a set that is newer than its table may hold records written before
        // it had an epoch.
        let is_as_old_as_table = S::SINCE.0 <= <S::Table as Table>::SINCE.0;
        if is_as_old_as_table && self.kv.get(Keyspace::State, &layout::epoch_key(S::ID, set_prefix))?.is_none() {
            return Ok(Vec::new());
        }
        let prefix = match S::ACCESS_PATH {
            SetAccessPath::Primary => layout::row_key(S::Table::ID, set_prefix),
            SetAccessPath::Index(index) => layout::index_key(index, set_prefix),
        };
        Ok(self.kv.range(Keyspace::State, &prefix, &prefix_end(&prefix), limit)?)
    }

    /// Returns the keys among a set's first `limit` stored pairs, ordered by the table's key or by the set's index.
    fn list_set_keys<S: RecordSet>(&self, set_prefix: &S::Prefix, limit: usize) -> Result<SetKeys, AbortError> {
        let pairs = self.scan_set::<S>(&set_prefix.to_bytes(), limit)?.into_iter();
        let is_complete = pairs.len() < limit;
        let keys = match S::ACCESS_PATH {
            SetAccessPath::Primary => pairs.map(|(key, _)| layout::typed_part(&key).to_vec()).collect(),
            SetAccessPath::Index(_) => deduplicate(pairs.map(|(_, value)| layout::parse_index_target(&value).to_vec())),
        };
        Ok(SetKeys { keys, is_complete })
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
        let prefix = layout::row_key(T::ID, &prefix.to_bytes());
        let mut from = prefix.clone();
        if let Some(after) = after {
            let mut next = layout::row_key(T::ID, &after.to_bytes());
            next.push(0);
            // A cursor from elsewhere, such as another realm, must not move the start back before the prefix.
            from = from.max(next);
        }
        let end = prefix_end(&prefix);
        let mut out = Vec::new();
        while out.len() < limit {
            let batch_size = (limit - out.len()).clamp(16, 1024);
            let pairs = self.kv.range(Keyspace::State, &from, &end, batch_size)?;
            let is_last_batch = pairs.len() < batch_size;
            for (key, value) in pairs {
                let raw = RawRecord::parse(&value)?;
                if raw.is_live(self.now) && out.len() < limit {
                    out.push(raw.decode(T::Key::from_bytes(layout::typed_part(&key))?)?);
                }
                from = key;
                from.push(0);
            }
            if is_last_batch {
                break;
            }
        }
        Ok(out)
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
        for encoded_key in
            deduplicate(entries.into_iter().map(|(_, value)| layout::parse_index_target(&value).to_vec()))
        {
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
        let prefix = layout::index_key(I::ID, &prefix.to_bytes());
        let end = prefix_end(&prefix);
        let mut from = prefix;
        if let Some((lookup_key, record)) = after {
            let mut next = index_entry_key::<I>(lookup_key, record);
            next.push(0);
            // A cursor from elsewhere, such as another realm, must not move the start back before the prefix.
            from = from.max(next);
        }
        let mut out = Vec::new();
        while out.len() < limit {
            let batch_size = (limit - out.len()).clamp(16, 1024);
            let pairs = self.kv.range(Keyspace::State, &from, &end, batch_size)?;
            let is_last_batch = pairs.len() < batch_size;
            for (key, value) in pairs {
                if out.len() < limit {
                    out.extend(
                        self.get::<I::Table>(&<I::Table as Table>::Key::from_bytes(layout::parse_index_target(
                            &value,
                        ))?)?,
                    );
                }
                from = key;
                from.push(0);
            }
            if is_last_batch {
                break;
            }
        }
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

/// The typed keys of a set's first records, without duplicates.
pub(crate) struct SetKeys {
    pub(crate) keys: Vec<Vec<u8>>,
    /// Whether the set has no further records.
    pub(crate) is_complete: bool,
}

/// Loads the first `limit` live records of a set. Some keys may belong to expired or deleted records, so more keys are
/// listed until there are enough.
pub(crate) fn load_first<R>(
    limit: usize,
    list_keys: impl Fn(usize) -> Result<SetKeys, AbortError>,
    load: impl Fn(&[u8]) -> Result<Option<R>, AbortError>,
) -> Result<Vec<R>, AbortError> {
    let mut count = limit;
    loop {
        let SetKeys { keys, is_complete } = list_keys(count)?;
        let live = keys.iter().filter_map(|key| load(key).transpose());
        let records: Vec<R> = live.take(limit).collect::<Result<_, _>>()?;
        if is_complete || records.len() == limit {
            return Ok(records);
        }
        count = count.saturating_mul(4);
    }
}

/// Removes duplicates, keeping the first occurrence. A record can have several keys in an index.
pub(crate) fn deduplicate(keys: impl Iterator<Item = Vec<u8>>) -> Vec<Vec<u8>> {
    let mut seen_keys = BTreeSet::new();
    keys.filter(|key| seen_keys.insert(key.clone())).collect()
}

impl Read for View<'_> {
    fn unguarded(&self) -> &View<'_> {
        self
    }

    fn get<T: Table>(&self, key: &T::Key) -> Result<Option<StoredRecord<T>>, AbortError> {
        let raw = self.get_raw(&layout::row_key(T::ID, &key.to_bytes()))?;
        raw.filter(|raw| raw.is_live(self.now)).map(|raw| raw.decode(key.clone())).transpose()
    }

    fn find<U: UniqueIndex>(&self, key: &U::Key) -> Result<Option<StoredRecord<U::Table>>, AbortError> {
        const { assert!(U::UNIQUE && is_index_declared::<U>(), "not a unique index of its table") }
        let Some(value) = self.kv.get(Keyspace::State, &layout::index_key(U::ID, &key.to_bytes()))? else {
            return Ok(None);
        };
        let record_key = <U::Table as Table>::Key::from_bytes(layout::parse_index_target(&value))?;
        self.get::<U::Table>(&record_key)
    }

    fn first<S: RecordSet>(
        &self,
        set_prefix: &S::Prefix,
        limit: usize,
    ) -> Result<Vec<StoredRecord<S::Table>>, AbortError> {
        const { assert!(is_set_declared::<S>(), "not a set of its table") }
        backfill::ensure_set_readable::<S>(self)?;
        load_first(
            limit,
            |count| self.list_set_keys::<S>(set_prefix, count),
            |key| self.get::<S::Table>(&<S::Table as Table>::Key::from_bytes(key)?),
        )
    }

    fn count_bound<S: RecordSet>(&self, set_prefix: &S::Prefix) -> Result<usize, AbortError> {
        const { assert!(is_set_declared::<S>(), "not a set of its table") }
        backfill::ensure_set_readable::<S>(self)?;
        Ok(self.list_set_keys::<S>(set_prefix, usize::MAX)?.keys.len())
    }

    fn epoch<S: RecordSet>(&self, set_prefix: &S::Prefix) -> Result<Option<Revision>, AbortError> {
        const { assert!(is_set_declared::<S>(), "not a set of its table") }
        backfill::ensure_set_readable::<S>(self)?;
        let value = self.kv.get(Keyspace::State, &layout::epoch_key(S::ID, &set_prefix.to_bytes()))?;
        Ok(value.as_deref().and_then(layout::parse_revision))
    }

    fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, AbortError> {
        let value = self.kv.get(Keyspace::State, &layout::marker_key(M::ID, &key.to_bytes()))?;
        Ok(value.as_deref().and_then(layout::parse_revision))
    }

    fn open<T: Table>(&self, key: &T::Key, sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, AbortError> {
        Ok(self.sealer.open(&layout::row_key(T::ID, &key.to_bytes()), sealed)?)
    }

    fn now(&self) -> Timestamp {
        self.now
    }

    fn revision(&self) -> Revision {
        self.position.applied
    }

    fn level(&self) -> ClusterLevel {
        self.position.level
    }
}
