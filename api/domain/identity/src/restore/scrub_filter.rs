//! Selects the records that a scrubbed copy keeps.

use std::collections::HashSet;

use raft_store_core::layout::{self, KeyKind};
use raft_store_core::{Index, Key as _, KeyReader, RecordSet as _};

use crate::tables::LIFECYCLES;
use crate::users::user::{UserByEmail, UsersWithEmail};

/// Tables, indexes and sets with lower IDs belong to the store, which decides for itself which of their records to
/// keep.
const FIRST_DOMAIN_ID: u16 = 100;
/// The number of bytes before the record's key in an expiry index entry: the kind and the timestamp.
const EXPIRY_PREFIX_LEN: usize = 9;

/// A filter that decides for each record whether it is copied.
#[derive(Debug)]
pub struct ScrubFilter {
    /// The tables that are declared as copied, with their indexes and sets.
    tables: HashSet<u16>,
    indexes: HashSet<u16>,
    sets: HashSet<u16>,
    /// The email addresses that users still have, as keys of [`UserByEmail`].
    emails: HashSet<Vec<u8>>,
}

impl Default for ScrubFilter {
    fn default() -> Self {
        let copied_tables = || LIFECYCLES.iter().filter(|table| table.on_scrub().is_copied());
        Self {
            tables: copied_tables().map(|table| table.id().0).collect(),
            indexes: copied_tables().flat_map(|table| table.indexes()).map(|index| index.0).collect(),
            sets: copied_tables().flat_map(|table| table.sets()).map(|set| set.0).collect(),
            emails: HashSet::new(),
        }
    }
}

impl ScrubFilter {
    /// Returns whether the entry under this physical key is copied. Audit events and the tables of other crates are
    /// never copied. Keys must be passed in order.
    pub fn should_copy(&mut self, key: &[u8]) -> bool {
        let Some(kind) = KeyKind::from_key(key) else { return false };
        let id = layout::parse_id(key).unwrap_or_default();
        match kind {
            KeyKind::Meta | KeyKind::Marker => true,
            KeyKind::Row => id < FIRST_DOMAIN_ID || self.tables.contains(&id),
            KeyKind::Index => {
                if id == UserByEmail::ID.0 {
                    let email = <UserByEmail as Index>::Key::read(&mut KeyReader::new(layout::typed_part(key)));
                    self.emails.extend(email.map(|email| email.to_bytes()));
                }
                id < FIRST_DOMAIN_ID || self.indexes.contains(&id)
            }
            // A set without its epoch is treated as empty, and an epoch outlives its set. These epochs are keyed by the
            // hash of an email address, which may be a user's former one. All others are keyed by IDs.
            KeyKind::Epoch if id == UsersWithEmail::ID.0 => self.emails.contains(layout::typed_part(key)),
            KeyKind::Epoch => id < FIRST_DOMAIN_ID || self.sets.contains(&id),
            KeyKind::Expiry => key.get(EXPIRY_PREFIX_LEN..).is_some_and(|record| self.should_copy(record)),
            KeyKind::Audit => false,
        }
    }
}
