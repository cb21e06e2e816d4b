//! Selects the records that have nothing to do with one realm, so that the plan of a restore describes only that realm.

use std::collections::HashSet;

use raft_store_core::layout::{self, KeyKind};
use raft_store_core::{Key as _, Table as _};

use super::rule::realm_tables;
use crate::cluster_settings::LatestSettings;
use crate::ids::RealmId;
use crate::realms::realm::Realms;
use crate::restore::table_lifecycle::TableLifecycle;
use crate::tables::LIFECYCLES;

/// A filter for the physical keys of a state.
#[derive(Debug)]
pub struct RealmFilter {
    prefix: Vec<u8>,
    tables: HashSet<u16>,
    indexes: HashSet<u16>,
}

impl RealmFilter {
    /// Creates a filter that keeps this realm.
    #[must_use]
    pub fn new(realm: &RealmId) -> Self {
        let others =
            || LIFECYCLES.iter().copied().filter(|table| [Realms::ID, LatestSettings::ID].contains(&table.id()));
        Self {
            prefix: realm.to_bytes(),
            tables: realm_tables().chain(others()).map(|table| table.id().0).collect(),
            indexes: realm_tables().chain(others()).flat_map(TableLifecycle::indexes).map(|index| index.0).collect(),
        }
    }

    /// Returns whether an entry is a record or index entry of another realm, or the cluster's settings.
    #[must_use]
    pub fn is_unrelated(&self, key: &[u8], value: &[u8]) -> bool {
        let id = layout::parse_id(key).unwrap_or_default();
        match KeyKind::from_key(key) {
            Some(KeyKind::Row) => self.tables.contains(&id) && !layout::typed_part(key).starts_with(&self.prefix),
            Some(KeyKind::Index) => {
                self.indexes.contains(&id) && !layout::parse_index_target(value).starts_with(&self.prefix)
            }
            _ => false,
        }
    }
}
