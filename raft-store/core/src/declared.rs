//! Type-erased table descriptors, for a store that does not know the tables' types.

use crate::ids::{Level, TableId};
use crate::key::Key;
use crate::read::Abort;
use crate::row::Row;
use crate::table::{IndexSet, Table};

/// Computes a record's physical index keys from its typed key bytes and encoded fields.
pub type EntriesOf = fn(&[u8], &[u8]) -> Result<Vec<Vec<u8>>, Abort>;

/// Describes a table that a store is opened with. The leader rejects writes to all other tables.
#[derive(Clone, Copy, Debug)]
pub struct Declared {
    /// The table ID.
    pub id: TableId,
    /// Whether new records are accepted while the disk is nearly full.
    pub writable_when_disk_full: bool,
    /// Lets the sweep find the index entries of an expired record.
    pub entries: EntriesOf,
}

impl Declared {
    /// Returns the descriptor of table `T`.
    #[must_use]
    pub const fn of<T: Table>() -> Self {
        Self { id: T::ID, writable_when_disk_full: T::WRITABLE_WHEN_DISK_FULL, entries: entries_of::<T> }
    }
}

fn entries_of<T: Table>(key: &[u8], fields: &[u8]) -> Result<Vec<Vec<u8>>, Abort> {
    let key = T::Key::from_bytes(key)?;
    let row = T::Row::decode_fields(fields).map_err(|_| Abort::corrupt(T::NAME))?;
    let mut entries = Vec::new();
    // At a lower cluster level some of these entries do not exist. Removing them then does nothing.
    T::Indexes::entries(&key, &row, Level::SUPPORTED, &mut entries);
    Ok(entries.into_iter().map(|entry| entry.key).collect())
}
