//! The ordered key-value maps that hold the state.

use crate::ids::{Revision, TableId};

/// The map that a key belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Keyspace {
    /// Records, indexes, epochs, markers, expiry index, audit and the apply position.
    State,
    /// One record per log entry: the attempt's ID and outcome.
    Outcomes,
}

/// A failed read or write. During apply it stops the node; it is never treated as an absent key.
#[derive(Debug, thiserror::Error)]
#[error("storage: {0}")]
pub struct KvError(pub String);

/// A key and its value.
pub type KvPair = (Vec<u8>, Vec<u8>);

/// A consistent view of both maps.
pub trait ReadKv: Send + Sync {
    /// Returns the value at `key`.
    ///
    /// # Errors
    /// When the storage cannot be read.
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError>;

    /// Returns at most `limit` pairs with `from <= key < to`, in ascending order.
    ///
    /// # Errors
    /// When the storage cannot be read.
    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError>;

    /// Returns every pair whose key starts with `prefix`, in ascending order.
    ///
    /// # Errors
    /// When the storage cannot be read.
    fn prefix(&self, space: Keyspace, prefix: &[u8]) -> Result<Vec<KvPair>, KvError> {
        self.range(space, prefix, &prefix_end(prefix), usize::MAX)
    }

    /// Returns the typed keys of a table's records that were written after `since`, up to this view; `None` if this
    /// replica does not know them (see [`crate::changed_keys`]).
    fn changed_keys(&self, _table: TableId, _since: Revision) -> Option<Vec<Box<[u8]>>> {
        None
    }

    /// Returns this replica's index of keys by revision, if it keeps one.
    fn revision_index(&self) -> Option<&dyn RevisionIndex> {
        None
    }
}

/// A replica's index of keys by the revision of their last write; see [`crate::recent_writes`].
pub trait RevisionIndex {
    /// Returns, sorted, at least those physical keys under `prefix` whose revision in the view at `view_revision` is
    /// above `since`. Returns `None` if they are unknown.
    fn keys_since(&self, prefix: &[u8], since: Revision, view_revision: Revision) -> Option<Vec<Box<[u8]>>>;

    /// Loads more of the existing keys from a snapshot at `view_revision`. Returns whether the index is complete.
    ///
    /// # Errors
    /// When the storage cannot be read.
    fn load_step(&self, kv: &dyn ReadKv, view_revision: Revision) -> Result<bool, KvError>;
}

/// Returns the smallest key greater than every key that starts with `prefix`. Eight `0xff` bytes mean "no bound".
#[must_use]
pub fn prefix_end(prefix: &[u8]) -> Vec<u8> {
    let mut end = prefix.to_vec();
    while let Some(last) = end.pop() {
        if last < 0xff {
            end.push(last + 1);
            return end;
        }
    }
    vec![0xff; 8]
}

/// A single write in a batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WriteOp {
    /// Sets or removes one key.
    Set(Keyspace, Vec<u8>, Option<Vec<u8>>),
    /// Removes the keys with `from <= key < to`.
    DeleteRange(Keyspace, Vec<u8>, Vec<u8>),
}

/// Writes that take effect atomically.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Batch {
    /// The writes, in order.
    pub writes: Vec<WriteOp>,
}

/// A key-value store that distinguishes pending writes from durable ones, which survive a power failure.
pub trait Kv: Send + Sync {
    /// A consistent view.
    type Snapshot<'a>: ReadKv
    where
        Self: 'a;
    /// Returns a snapshot of the current state, including pending writes.
    ///
    /// # Errors
    /// When the storage cannot be read.
    fn snapshot(&self) -> Result<Self::Snapshot<'_>, KvError>;
    /// Makes a batch readable. It is durable only after [`Kv::sync`].
    ///
    /// # Errors
    /// When the write fails. No part of the batch is readable then.
    fn write(&self, batch: Batch) -> Result<(), KvError>;
    /// Makes everything written so far durable.
    ///
    /// # Errors
    /// When the storage cannot guarantee it.
    fn sync(&self) -> Result<(), KvError>;
}
