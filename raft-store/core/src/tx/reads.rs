//! Reads within a transaction, and the guards that they record.

use zeroize::Zeroizing;

use super::Tx;
use crate::backfill;
use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::key::Key;
use crate::kv::Keyspace;
use crate::layout;
use crate::read::{AbortError, Read};
use crate::seal::SealedValue;
use crate::table::{Marker, RecordSet, StoredRecord, Table, UniqueIndex, is_index_declared};
use crate::view::{View, load_first};

impl Read for Tx<'_> {
    fn unguarded(&self) -> &View<'_> {
        &self.view
    }

    fn get<T: Table>(&self, key: &T::Key) -> Result<Option<StoredRecord<T>>, AbortError> {
        let physical = layout::row_key(T::ID, &key.to_bytes());
        if let Some(pending) = self.rows.get(&physical) {
            return self.read_own_write::<T>(pending, key);
        }
        let raw = self.read_base(&physical)?;
        raw.filter(|raw| raw.is_live(self.view.now())).map(|raw| raw.decode(key.clone())).transpose()
    }

    fn find<U: UniqueIndex>(&self, key: &U::Key) -> Result<Option<StoredRecord<U::Table>>, AbortError> {
        const { assert!(U::UNIQUE && is_index_declared::<U>(), "not a unique index of its table") }
        let physical = layout::index_key(U::ID, &key.to_bytes());
        let holder = if let Some(pending) = self.index.get(&physical) {
            pending.clone()
        } else {
            let value = self.view.kv.get(Keyspace::State, &physical)?;
            // An index entry changes only together with its record, and `get` guards the record. Only a missing entry
            // needs its own guard.
            if value.is_none() {
                self.guard(physical, None);
            }
            value.map(|value| layout::parse_index_target(&value).to_vec())
        };
        holder.map_or(Ok(None), |record_key| self.get::<U::Table>(&<U::Table as Table>::Key::from_bytes(&record_key)?))
    }

    fn first<S: RecordSet>(
        &self,
        set_prefix: &S::Prefix,
        limit: usize,
    ) -> Result<Vec<StoredRecord<S::Table>>, AbortError> {
        let encoded_prefix = set_prefix.to_bytes();
        let out = load_first(
            limit,
            |count| self.guarded_member_keys::<S>(&encoded_prefix, count),
            |key| self.load_member::<S::Table>(key),
        )?;
        debug_assert!(
            out.iter().all(|record| S::prefixes(&record.key, &record.row)
                .iter()
                .any(|prefix| prefix.to_bytes() == encoded_prefix)),
            "set {}: a record is stored under a prefix that its `prefixes` function does not return",
            S::ID
        );
        Ok(out)
    }

    fn count_bound<S: RecordSet>(&self, set_prefix: &S::Prefix) -> Result<usize, AbortError> {
        Ok(self.guarded_member_keys::<S>(&set_prefix.to_bytes(), usize::MAX)?.keys.len())
    }

    fn epoch<S: RecordSet>(&self, set_prefix: &S::Prefix) -> Result<Option<Revision>, AbortError> {
        backfill::ensure_set_readable::<S>(self)?;
        let physical = layout::epoch_key(S::ID, &set_prefix.to_bytes());
        if self.touched_keys.contains(&physical) {
            return Ok(Some(Revision::UNCOMMITTED));
        }
        let revision = self.view.epoch::<S>(set_prefix)?;
        self.guard(physical, revision);
        Ok(revision)
    }

    fn marker<M: Marker>(&self, key: &M::Key) -> Result<Option<Revision>, AbortError> {
        let physical = layout::marker_key(M::ID, &key.to_bytes());
        if self.touched_keys.contains(&physical) {
            return Ok(Some(Revision::UNCOMMITTED));
        }
        let revision = self.view.marker::<M>(key)?;
        self.guard(physical, revision);
        Ok(revision)
    }

    fn open<T: Table>(&self, key: &T::Key, sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, AbortError> {
        self.view.open::<T>(key, sealed)
    }

    fn now(&self) -> Timestamp {
        self.view.now()
    }

    fn revision(&self) -> Revision {
        self.view.revision()
    }

    fn level(&self) -> ClusterLevel {
        self.level.map_or(self.view.level(), |raised| raised.max(self.view.level()))
    }
}
