//! Selects the records that a scrubbed copy keeps.

use std::collections::HashSet;

use raft_store_core::layout::{self, Kind};
use raft_store_core::{Index, Key as _, KeyReader, Set as _};

use crate::tables::LIFECYCLES;
use crate::user::{UserByEmail, UsersWithEmail};

/// Tables, indexes and sets with lower ids belong to the store, which decides for itself which of their records to
/// keep.
const FIRST: u16 = 100;
/// The number of bytes before the record's key in an expiry index entry: the kind and the timestamp.
const BEFORE_RECORD: usize = 9;

/// A filter that decides for each record whether it is copied.
#[derive(Debug)]
pub struct Stays {
    /// The tables that are declared as copied, with their indexes and sets.
    tables: HashSet<u16>,
    indexes: HashSet<u16>,
    sets: HashSet<u16>,
    /// The email addresses that users still have, as keys of [`UserByEmail`].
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
    /// Returns whether the entry under this physical key is copied. Audit events and the tables of other crates never
    /// are. Keys must be passed in order.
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
            // A set without its epoch is treated as empty, and an epoch outlives its set. These epochs are keyed by the
            // hash of an email address, which may be a user's former one. All others are keyed by ids.
            Kind::Epoch if id == UsersWithEmail::ID.0 => self.addresses.contains(layout::typed_part(key)),
            Kind::Epoch => id < FIRST || self.sets.contains(&id),
            Kind::Expiry => key.get(BEFORE_RECORD..).is_some_and(|record| self.look(record)),
            Kind::Audit => false,
        }
    }
}
