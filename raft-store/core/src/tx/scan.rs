//! Reads a declared set, including this transaction's own writes.

use std::collections::{BTreeMap, BTreeSet};

use super::Tx;
use crate::backfill;
use crate::kv::Keyspace;
use crate::layout;
use crate::read::AbortError;
use crate::table::{RecordSet, SetAccessPath, Table, is_set_declared};
use crate::view::deduplicate;

impl Tx<'_> {
    /// Returns the typed keys of the set's records (see [`member_keys`](Self::member_keys)), guarded by the set's
    /// epoch: if another transaction adds, removes or changes one of the records, this one conflicts.
    pub(super) fn guarded_member_keys<S: RecordSet>(&self, set_prefix: &[u8]) -> Result<Vec<Vec<u8>>, AbortError> {
        const { assert!(is_set_declared::<S>(), "not a set of its table") }
        backfill::ensure_set_readable::<S>(self)?;
        let epoch = layout::epoch_key(S::ID, set_prefix);
        let revision = self.view.kv.get(Keyspace::State, &epoch)?.as_deref().and_then(layout::parse_revision);
        self.guard(epoch, revision);
        self.member_keys::<S>(set_prefix)
    }

    /// Returns the typed keys of the set's records without duplicates, ordered by the table's key or by the index
    /// through which the set is read. They may include records that this transaction deleted.
    fn member_keys<S: RecordSet>(&self, set_prefix: &[u8]) -> Result<Vec<Vec<u8>>, AbortError> {
        let base = self.view.scan_set::<S>(set_prefix)?;
        match S::ACCESS_PATH {
            SetAccessPath::Primary => {
                let prefix = layout::row_key(<S::Table as Table>::ID, set_prefix);
                let mut keys: BTreeSet<Vec<u8>> = base.into_iter().map(|(key, _)| key).collect();
                let own_writes = self.rows.range(prefix.clone()..).take_while(|(key, _)| key.starts_with(&prefix));
                keys.extend(own_writes.map(|(key, _)| key.clone()));
                Ok(keys.iter().map(|key| layout::typed_part(key).to_vec()).collect())
            }
            SetAccessPath::Index(index) => {
                let prefix = layout::index_key(index, set_prefix);
                let mut entries: BTreeMap<Vec<u8>, Vec<u8>> =
                    base.into_iter().map(|(key, value)| (key, layout::parse_index_target(&value).to_vec())).collect();
                for (key, target) in self.index.range(prefix.clone()..).take_while(|(key, _)| key.starts_with(&prefix))
                {
                    match target {
                        Some(target) => entries.insert(key.clone(), target.clone()),
                        None => entries.remove(key),
                    };
                }
                Ok(deduplicate(entries.into_values()))
            }
        }
    }
}
