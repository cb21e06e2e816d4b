//! Reads a declared set, including this transaction's own writes.

use std::collections::{BTreeMap, BTreeSet};

use super::Tx;
use crate::backfill;
use crate::key::Key as _;
use crate::kv::Keyspace;
use crate::layout;
use crate::read::{AbortError, Read as _};
use crate::table::{RecordSet, SetAccessPath, StoredRecord, Table, is_set_declared};
use crate::view::{SetKeys, deduplicate};

impl Tx<'_> {
    /// Returns the typed keys of the set's records (see [`member_keys`](Self::member_keys)), guarded by the set's
    /// epoch: if another transaction adds, removes or changes one of the records, this one conflicts.
    pub(super) fn guarded_member_keys<S: RecordSet>(
        &self,
        set_prefix: &[u8],
        limit: usize,
    ) -> Result<SetKeys, AbortError> {
        const { assert!(is_set_declared::<S>(), "not a set of its table") }
        backfill::ensure_set_readable::<S>(self)?;
        let epoch = layout::epoch_key(S::ID, set_prefix);
        let revision = self.view.kv.get(Keyspace::State, &epoch)?.as_deref().and_then(layout::parse_revision);
        self.guard(epoch, revision);
        self.member_keys::<S>(set_prefix, limit)
    }

    /// Returns the keys among the set's first `limit` stored pairs and this transaction's writes between them, ordered
    /// by the table's key or by the set's index. They may include records that this transaction deleted.
    fn member_keys<S: RecordSet>(&self, set_prefix: &[u8], limit: usize) -> Result<SetKeys, AbortError> {
        let base = self.view.scan_set::<S>(set_prefix, limit)?;
        let is_complete = base.len() < limit;
        let last = base.last().map(|(key, _)| key.clone());
        let is_listed =
            |key: &Vec<u8>, prefix: &[u8]| key.starts_with(prefix) && (is_complete || Some(key) <= last.as_ref());
        let keys = match S::ACCESS_PATH {
            SetAccessPath::Primary => {
                let prefix = layout::row_key(<S::Table as Table>::ID, set_prefix);
                let mut keys: BTreeSet<Vec<u8>> = base.into_iter().map(|(key, _)| key).collect();
                let own_writes = self.rows.range(prefix.clone()..).take_while(|(key, _)| is_listed(key, &prefix));
                keys.extend(own_writes.map(|(key, _)| key.clone()));
                keys.iter().map(|key| layout::typed_part(key).to_vec()).collect()
            }
            SetAccessPath::Index(index) => {
                let prefix = layout::index_key(index, set_prefix);
                let mut entries: BTreeMap<Vec<u8>, Vec<u8>> =
                    base.into_iter().map(|(key, value)| (key, layout::parse_index_target(&value).to_vec())).collect();
                for (key, target) in self.index.range(prefix.clone()..).take_while(|(key, _)| is_listed(key, &prefix)) {
                    match target {
                        Some(target) => entries.insert(key.clone(), target.clone()),
                        None => entries.remove(key),
                    };
                }
                deduplicate(entries.into_values())
            }
        };
        Ok(SetKeys { keys, is_complete })
    }

    /// Loads a member of a set. It needs no guard of its own, because the set's epoch covers it.
    pub(super) fn load_member<T: Table>(&self, encoded_key: &[u8]) -> Result<Option<StoredRecord<T>>, AbortError> {
        let physical = layout::row_key(T::ID, encoded_key);
        let key = T::Key::from_bytes(encoded_key)?;
        if let Some(pending) = self.rows.get(&physical) {
            return self.read_own_write::<T>(pending, &key);
        }
        let raw = self.view.get_raw(&physical)?.ok_or_else(|| AbortError::corrupt("index without record"))?;
        self.guard_time(&raw);
        raw.is_live(self.view.now()).then(|| raw.decode(key)).transpose()
    }
}
