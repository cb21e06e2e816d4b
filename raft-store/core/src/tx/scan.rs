//! Reads a declared set, including this transaction's own writes.

use std::collections::{BTreeMap, BTreeSet};

use super::Tx;
use crate::fill;
use crate::kv::Keyspace;
use crate::layout;
use crate::read::Abort;
use crate::table::{Set, Table, Through, set_is_declared};
use crate::view::distinct;

impl Tx<'_> {
    /// Returns the typed keys of the set's records (see [`members`](Self::members)), guarded by the set's epoch: if
    /// another transaction adds, removes or changes one of the records, this one conflicts.
    pub(super) fn guarded_members<S: Set>(&self, of: &[u8]) -> Result<Vec<Vec<u8>>, Abort> {
        const { assert!(set_is_declared::<S>(), "not a set of its table") }
        fill::set_readable::<S>(self)?;
        let epoch = layout::epoch_key(S::ID, of);
        let revision = self.view.kv.get(Keyspace::State, &epoch)?.as_deref().and_then(layout::revision_of);
        self.guard(epoch, revision);
        self.members::<S>(of)
    }

    /// Returns the typed keys of the set's records without duplicates, ordered by the table's key or by the index
    /// through which the set is read. They may include records that this transaction deleted.
    fn members<S: Set>(&self, of: &[u8]) -> Result<Vec<Vec<u8>>, Abort> {
        let base = self.view.pairs_of_set::<S>(of)?;
        match S::THROUGH {
            Through::Primary => {
                let prefix = layout::row_key(<S::Of as Table>::ID, of);
                let mut keys: BTreeSet<Vec<u8>> = base.into_iter().map(|(key, _)| key).collect();
                let own = self.rows.range(prefix.clone()..).take_while(|(key, _)| key.starts_with(&prefix));
                keys.extend(own.map(|(key, _)| key.clone()));
                Ok(keys.iter().map(|key| layout::typed_part(key).to_vec()).collect())
            }
            Through::Index(index) => {
                let prefix = layout::index_key(index, of);
                let mut entries: BTreeMap<Vec<u8>, Vec<u8>> =
                    base.into_iter().map(|(key, value)| (key, layout::index_of(&value).to_vec())).collect();
                for (key, of) in self.index.range(prefix.clone()..).take_while(|(key, _)| key.starts_with(&prefix)) {
                    match of {
                        Some(of) => entries.insert(key.clone(), of.clone()),
                        None => entries.remove(key),
                    };
                }
                Ok(distinct(entries.into_values()))
            }
        }
    }
}
