//! Type-erased table descriptors, for a store that does not know the tables' types.

use crate::abort::AbortError;
use crate::ids::{ClusterLevel, TableId};
use crate::key::Key;
use crate::row::Row;
use crate::table::{IndexSet, Table};

/// Computes a record's physical index keys from its typed key bytes and encoded fields.
pub type IndexKeysFn = fn(&[u8], &[u8]) -> Result<Vec<Vec<u8>>, AbortError>;

/// Describes a table that a store is opened with. The leader rejects writes to all other tables.
#[derive(Clone, Copy, Debug)]
pub struct TableDescriptor {
    /// The table ID.
    pub id: TableId,
    /// Whether new records are accepted while the disk is nearly full.
    pub writable_when_disk_full: bool,
    /// Lets the sweep find the index entries of an expired record.
    pub index_keys: IndexKeysFn,
}

impl TableDescriptor {
    /// Returns the descriptor of table `T`.
    #[must_use]
    pub const fn for_table<T: Table>() -> Self {
        Self { id: T::ID, writable_when_disk_full: T::WRITABLE_WHEN_DISK_FULL, index_keys: compute_index_keys::<T> }
    }
}

fn compute_index_keys<T: Table>(key: &[u8], fields: &[u8]) -> Result<Vec<Vec<u8>>, AbortError> {
    let key = T::Key::from_bytes(key)?;
    let row = T::Row::decode_fields(fields).map_err(|_| AbortError::corrupt(T::NAME))?;
    let mut entries = Vec::new();
    // At a lower cluster level some of these entries do not exist. Removing them then does nothing.
    T::Indexes::entries(&key, &row, ClusterLevel::SUPPORTED, &mut entries);
    Ok(entries.into_iter().map(|entry| entry.key).collect())
}
