//! The records that a copy for tests keeps.

use std::collections::HashSet;

use raft_store_core::layout::{self, Kind};
use raft_store_core::{Index, Key as _, KeyReader, Set as _};

use crate::tables::LIFECYCLES;
use crate::user::{UserByEmail, UsersWithEmail};

/// Tables, indexes and sets with smaller numbers are the store's own. It decides for itself what stays of them.
const FIRST: u16 = 100;
/// Bytes of an entry of the index by expiry before the key of its record: the kind, and the moment.
const BEFORE_RECORD: usize = 9;

/// Says of each record whether it goes along.
#[derive(Debug)]
pub struct Stays {
    /// The tables that are declared as copied, with their indexes and sets.
    tables: HashSet<u16>,
    indexes: HashSet<u16>,
    sets: HashSet<u16>,
    /// The addresses that people still have, as [`UserByEmail`] names them.
    addresses: HashSet<Vec<u8>>,
}

impl Default for Stays {
    fn default() -> Self {
        let copied = || LIFECYCLES.iter().filter(|table| table.on_scrub().is_copied());
        Self {
            tables: copied().map(|table| table.id().0).collect(),
            indexes: copied().flat_map(|table| table.indexes()).map(|index| index.0).collect(),
            sets: copied().flat_map(|table| table.sets()).map(|set| set.0).collect(),
            addresses: HashSet::new(),
        }
    }
}

impl Stays {
    /// Whether what the state has under this physical key goes along. Audit events, and the tables of other
    /// crates, never do. Keys must come in their order.
    pub fn look(&mut self, key: &[u8]) -> bool {
        let Some(kind) = Kind::of(key) else { return false };
        let id = layout::id_of(key).unwrap_or_default();
        match kind {
            Kind::Meta | Kind::Marker => true,
            Kind::Row => id < FIRST || self.tables.contains(&id),
            Kind::Index => {
                if id == UserByEmail::ID.0 {
                    let address = <UserByEmail as Index>::Key::read(&mut KeyReader::new(layout::typed_part(key)));
                    self.addresses.extend(address.map(|address| address.to_bytes()));
                }
                id < FIRST || self.indexes.contains(&id)
            }
            // A set without its epoch counts as empty, and an epoch outlives its set: some are named by the hash of an
            // address that somebody had. All others are named by ids.
            Kind::Epoch if id == UsersWithEmail::ID.0 => self.addresses.contains(layout::typed_part(key)),
            Kind::Epoch => id < FIRST || self.sets.contains(&id),
            Kind::Expiry => key.get(BEFORE_RECORD..).is_some_and(|record| self.look(record)),
            Kind::Audit => false,
        }
    }
}
