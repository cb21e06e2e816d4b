//! Lists a declared set, including this transaction's own writes.

use std::collections::{BTreeMap, BTreeSet};

use super::Tx;
use crate::abort::AbortError;
use crate::layout;
use crate::raw_read::{SetKeys, SetLocation, deduplicate};
use crate::table::SetAccessPath;

impl Tx<'_> {
    /// Returns the keys among the set's first `limit` stored pairs and this transaction's writes between them, ordered
    /// by the table's key or by the set's index. They may include records that this transaction deleted.
    pub(super) fn member_keys(&self, set: &SetLocation, limit: usize) -> Result<SetKeys, AbortError> {
        let base = self.view.scan_set(set, limit)?;
        let is_complete = base.len() < limit;
        let last = base.last().map(|(key, _)| key.clone());
        let is_listed = |key: &Vec<u8>| key.starts_with(&set.prefix) && (is_complete || Some(key) <= last.as_ref());
        let keys = match set.access_path {
            SetAccessPath::Primary => {
                let mut keys: BTreeSet<Vec<u8>> = base.into_iter().map(|(key, _)| key).collect();
                let own_writes = self.rows.range(set.prefix.clone()..).take_while(|(key, _)| is_listed(key));
                keys.extend(own_writes.map(|(key, _)| key.clone()));
                keys.iter().map(|key| layout::typed_part(key).to_vec()).collect()
            }
            SetAccessPath::Index(_) => {
                let mut entries: BTreeMap<Vec<u8>, Vec<u8>> =
                    base.into_iter().map(|(key, value)| (key, layout::parse_index_target(&value).to_vec())).collect();
                for (key, target) in self.index.range(set.prefix.clone()..).take_while(|(key, _)| is_listed(key)) {
                    match target {
                        Some(target) => entries.insert(key.clone(), target.clone()),
                        None => entries.remove(key),
                    };
                }
                deduplicate(entries.into_values().collect())
            }
        };
        Ok(SetKeys { keys, is_complete })
    }
}
