//! Consistent, unguarded reads of the state.

use std::collections::BTreeSet;

use zeroize::Zeroizing;

use crate::apply::Position;
use crate::audit::{self, Base, Head, StoredEvent};
use crate::fill;
use crate::ids::{Level, Revision, TableId, Timestamp};
use crate::key::Key;
use crate::kv::{Keyspace, Pair, ReadKv, prefix_end};
use crate::layout::{self, RowValue};
use crate::read::{Abort, Read};
use crate::row::Row;
use crate::seal::{Sealed, Sealer};
use crate::table::{
    Index, Marker, Set, Stored, Table, Through, Unique, index_entry, index_is_declared, set_is_declared,
};

/// Reads from one snapshot at one cluster time.
pub struct View<'a> {
    pub(crate) kv: &'a dyn ReadKv,
    pub(crate) sealer: &'a dyn Sealer,
    now: Timestamp,
    position: Position,
}

/// A record as stored. It may have expired.
pub(crate) struct Raw {
    pub(crate) revision: Revision,
    pub(crate) expires: Option<Timestamp>,
    pub(crate) fields: Vec<u8>,
}

impl Raw {
    pub(crate) fn live(&self, now: Timestamp) -> bool {
        self.expires.is_none_or(|at| now < at)
    }

    pub(crate) fn decode<T: Table>(&self, key: T::Key) -> Result<Stored<T>, Abort> {
        let row = T::Row::decode_fields(&self.fields).map_err(|_| Abort::corrupt(T::NAME))?;
        Ok(Stored { key, row, revision: self.revision })
    }
}

impl<'a> View<'a> {
    /// Opens a view. `now` must come from the cluster clock, never from a wall clock.
    ///
    /// # Errors
    /// When the apply position cannot be read.
    pub fn open(kv: &'a dyn ReadKv, sealer: &'a dyn Sealer, now: Timestamp) -> Result<Self, Abort> {
        let position = Position::read(kv)?;
        Ok(Self { kv, sealer, now: now.max(position.clock), position })
    }

    /// Returns the apply position, which was read from the snapshot itself.
    #[must_use]
    pub const fn position(&self) -> Position {
        self.position
    }

    pub(crate) fn raw(&self, physical: &[u8]) -> Result<Option<Raw>, Abort> {
        let Some(value) = self.kv.get(Keyspace::State, physical)? else { return Ok(None) };
        let parsed = RowValue::parse(&value)?;
        Ok(Some(Raw { revision: parsed.revision, expires: parsed.expires, fields: parsed.fields.to_vec() }))
    }

    /// Returns the stored records or index entries of a set, in key order.
    pub(crate) fn pairs_of_set<S: Set>(&self, of: &[u8]) -> Result<Vec<Pair>, Abort> {
        // Every write of a member touches the set's epoch, so a set without an epoch is empty. Reading the epoch is
        // much cheaper than a prefix scan. However, a set that is newer than its table may hold records written before
        // it had an epoch.
        let is_as_old = S::SINCE.0 <= <S::Of as Table>::SINCE.0;
        if is_as_old && self.kv.get(Keyspace::State, &layout::epoch_key(S::ID, of))?.is_none() {
            return Ok(Vec::new());
        }
        let prefix = match S::THROUGH {
            Through::Primary => layout::row_key(S::Of::ID, of),
            Through::Index(index) => layout::index_key(index, of),
        };
        Ok(self.kv.prefix(Keyspace::State, &prefix)?)
    }

    /// Returns the typed keys of a set's records without duplicates, ordered by the table's key or by the set's index.
    pub(crate) fn set_keys<S: Set>(&self, of: &S::Prefix) -> Result<Vec<Vec<u8>>, Abort> {
        let pairs = self.pairs_of_set::<S>(&of.to_bytes())?.into_iter();
        Ok(match S::THROUGH {
            Through::Primary => pairs.map(|(key, _)| layout::typed_part(&key).to_vec()).collect(),
            Through::Index(_) => distinct(pairs.map(|(_, value)| layout::index_of(&value).to_vec())),
        })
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
    ) -> Result<Vec<Stored<T>>, Abort> {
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
            let step = (limit - out.len()).clamp(16, 1024);
            let pairs = self.kv.range(Keyspace::State, &from, &end, step)?;
            let done = pairs.len() < step;
            for (key, value) in pairs {
                let parsed = RowValue::parse(&value)?;
                let raw = Raw { revision: parsed.revision, expires: parsed.expires, fields: parsed.fields.to_vec() };
                if raw.live(self.now) && out.len() < limit {
                    out.push(raw.decode(T::Key::from_bytes(layout::typed_part(&key))?)?);
                }
                from = key;
                from.push(0);
            }
            if done {
                break;
            }
        }
        Ok(out)
    }

    /// Returns every live record under an index prefix, each once, in index order. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn scan_index<I: Index>(&self, prefix: &impl Key) -> Result<Vec<Stored<I::Of>>, Abort> {
        const { assert!(index_is_declared::<I>(), "not an index of its table") }
        fill::readable::<I::Of>(self, I::ID, I::NAME)?;
        let entries = self.kv.prefix(Keyspace::State, &layout::index_key(I::ID, &prefix.to_bytes()))?;
        let mut out = Vec::with_capacity(entries.len());
        for typed in distinct(entries.into_iter().map(|(_, value)| layout::index_of(&value).to_vec())) {
            out.extend(self.get::<I::Of>(&<I::Of as Table>::Key::from_bytes(&typed)?)?);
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
        after: Option<(&I::Key, &<I::Of as Table>::Key)>,
        limit: usize,
    ) -> Result<Vec<Stored<I::Of>>, Abort> {
        const { assert!(index_is_declared::<I>(), "not an index of its table") }
        fill::readable::<I::Of>(self, I::ID, I::NAME)?;
        let prefix = layout::index_key(I::ID, &prefix.to_bytes());
        let end = prefix_end(&prefix);
        let mut from = prefix;
        if let Some((found_by, record)) = after {
            let mut next = index_entry::<I>(found_by, record);
            next.push(0);
            // A cursor from elsewhere, such as another realm, must not move the start back before the prefix.
            from = from.max(next);
        }
        let mut out = Vec::new();
        while out.len() < limit {
            let step = (limit - out.len()).clamp(16, 1024);
            let pairs = self.kv.range(Keyspace::State, &from, &end, step)?;
            let done = pairs.len() < step;
            for (key, value) in pairs {
                if out.len() < limit {
                    out.extend(self.get::<I::Of>(&<I::Of as Table>::Key::from_bytes(layout::index_of(&value))?)?);
                }
                from = key;
                from.push(0);
            }
            if done {
                break;
            }
        }
        Ok(out)
    }

    /// Counts the index entries under a prefix, up to `limit`. Includes expired records that are not swept yet.
    /// Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn count_index<I: Index>(&self, prefix: &impl Key, limit: usize) -> Result<usize, Abort> {
        const { assert!(index_is_declared::<I>(), "not an index of its table") }
        fill::readable::<I::Of>(self, I::ID, I::NAME)?;
        let from = layout::index_key(I::ID, &prefix.to_bytes());
        Ok(self.kv.range(Keyspace::State, &from, &prefix_end(&from), limit)?.len())
    }

    /// Returns the keys of the records of `T` that were written after `since`, up to this view, each once. Returns
    /// `None` if this replica does not know them. The caller must then read the table from this view, and can later
    /// query changes from this view's revision (see [`crate::changed`]).
    ///
    /// # Errors
    /// When a key cannot be decoded as a key of this table.
    pub fn changed<T: Table>(&self, since: Revision) -> Result<Option<Vec<T::Key>>, Abort> {
        let keys = self.kv.changed(T::ID, since);
        keys.map(|keys| keys.iter().map(|key| T::Key::from_bytes(key)).collect()).transpose()
    }

    /// Returns the keys of at most `limit` markers that start with `prefix`. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn markers<M: Marker>(&self, prefix: &impl Key, limit: usize) -> Result<Vec<M::Key>, Abort> {
        let from = layout::marker_key(M::ID, &prefix.to_bytes());
        let pairs = self.kv.range(Keyspace::State, &from, &prefix_end(&from), limit)?;
        pairs.iter().map(|(key, _)| M::Key::from_bytes(layout::typed_part(key))).collect()
    }

    /// Returns at most `limit` markers, with their revisions, whose keys start with `prefix` and follow the bytes
    /// `after`. Unguarded.
    ///
    /// # Errors
    /// When storage fails.
    pub fn markers_after<M: Marker>(
        &self,
        prefix: &impl Key,
        after: Option<&[u8]>,
        limit: usize,
    ) -> Result<Vec<(M::Key, Revision)>, Abort> {
        let first = layout::marker_key(M::ID, &prefix.to_bytes());
        let from = after.map(|key| [layout::marker_key(M::ID, key), vec![0]].concat()).filter(|from| *from > first);
        let pairs = self.kv.range(Keyspace::State, from.as_ref().unwrap_or(&first), &prefix_end(&first), limit)?;
        let revision = |value: &[u8]| layout::revision_of(value).ok_or_else(|| Abort::corrupt("marker"));
        pairs.iter().map(|(key, value)| Ok((M::Key::from_bytes(layout::typed_part(key))?, revision(value)?))).collect()
    }

    /// Counts the records of a table, including expired ones that are not swept yet. Scans the whole table.
    ///
    /// # Errors
    /// When storage fails.
    pub fn count(&self, table: TableId) -> Result<usize, Abort> {
        Ok(self.kv.prefix(Keyspace::State, &layout::row_key(table, &[]))?.len())
    }

    /// Returns the head of an audit chain.
    ///
    /// # Errors
    /// When storage fails.
    pub fn audit_head(&self, chain: &str) -> Result<Head, Abort> {
        self.kv.get(Keyspace::State, &audit::head_key(chain))?.map_or(Ok(Head::EMPTY), |bytes| Head::parse(&bytes))
    }

    /// Returns the base at which an audit chain starts.
    ///
    /// # Errors
    /// When storage fails.
    pub fn audit_base(&self, chain: &str) -> Result<Base, Abort> {
        self.kv.get(Keyspace::State, &audit::base_key(chain))?.map_or(Ok(Base::WHOLE), |bytes| Base::parse(&bytes))
    }

    /// Returns at most `limit` events of a chain, starting at number `from`.
    ///
    /// # Errors
    /// When storage fails.
    pub fn audit_events(&self, chain: &str, from: u64, limit: usize) -> Result<Vec<StoredEvent>, Abort> {
        let start = audit::event_key(chain, from);
        let end = prefix_end(&audit::events_prefix(chain));
        let pairs = self.kv.range(Keyspace::State, &start, &end, limit)?;
        let number = |key: &[u8]| key.last_chunk::<8>().map_or(0, |bytes| u64::from_be_bytes(*bytes));
        pairs.iter().map(|(key, value)| StoredEvent::parse(number(key), value)).collect()
    }
}

/// Removes duplicates, keeping the first occurrence. A record can have several keys in an index.
pub(crate) fn distinct(keys: impl Iterator<Item = Vec<u8>>) -> Vec<Vec<u8>> {
    let mut seen = BTreeSet::new();
    keys.filter(|key| seen.insert(key.clone())).collect()
}

impl Read for View<'_> {
    fn unguarded(&self) -> &View<'_> {
        self
    }

    fn get<T: Table>(&self, key: &T::Key) -> Result<Option<Stored<T>>, Abort> {
        let raw = self.raw(&layout::row_key(T::ID, &key.to_bytes()))?;
        raw.filter(|raw| raw.live(self.now)).map(|raw| raw.decode(key.clone())).transpose()
    }

    fn find<U: Unique>(&self, key: &U::Key) -> Result<Option<Stored<U::Of>>, Abort> {
        const { assert!(U::UNIQUE && index_is_declared::<U>(), "not a unique index of its table") }
        let Some(value) = self.kv.get(Keyspace::State, &layout::index_key(U::ID, &key.to_bytes()))? else {
            return Ok(None);
        };
        let of = <U::Of as Table>::Key::from_bytes(layout::index_of(&value))?;
        self.get::<U::Of>(&of)
    }

    fn all<S: Set>(&self, of: &S::Prefix) -> Result<Vec<Stored<S::Of>>, Abort> {
        const { assert!(set_is_declared::<S>(), "not a set of its table") }
        fill::set_readable::<S>(self)?;
        let mut out = Vec::new();
        for key in self.set_keys::<S>(of)? {
            out.extend(self.get::<S::Of>(&<S::Of as Table>::Key::from_bytes(&key)?)?);
        }
        Ok(out)
    }

    fn count_bound<S: Set>(&self, of: &S::Prefix) -> Result<usize, Abort> {
        const { assert!(set_is_declared::<S>(), "not a set of its table") }
        fill::set_readable::<S>(self)?;
        Ok(self.set_keys::<S>(of)?.len())
    }

    fn epoch<S: Set>(&self, of: &S::Prefix) -> Result<Option<Revision>, Abort> {
        const { assert!(set_is_declared::<S>(), "not a set of its table") }
        fill::set_readable::<S>(self)?;
        let value = self.kv.get(Keyspace::State, &layout::epoch_key(S::ID, &of.to_bytes()))?;
        Ok(value.as_deref().and_then(layout::revision_of))
    }

    fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, Abort> {
        let value = self.kv.get(Keyspace::State, &layout::marker_key(M::ID, &key.to_bytes()))?;
        Ok(value.as_deref().and_then(layout::revision_of))
    }

    fn open<T: Table>(&self, key: &T::Key, sealed: &Sealed) -> Result<Zeroizing<Vec<u8>>, Abort> {
        Ok(self.sealer.open(&layout::row_key(T::ID, &key.to_bytes()), sealed)?)
    }

    fn now(&self) -> Timestamp {
        self.now
    }

    fn revision(&self) -> Revision {
        self.position.applied
    }

    fn level(&self) -> Level {
        self.position.level
    }
}
