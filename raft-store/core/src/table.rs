//! Typed tables, each declared once next to its record type.

use std::fmt;

use crate::ids::{ClusterLevel, IndexId, MarkerId, Revision, SetId, TableId, Timestamp};
use crate::key::{Key, KeyWriter};
use crate::layout;
use crate::row::Row;

/// A table of records of one type.
pub trait Table: Sized + 'static {
    /// The order-preserving primary key. It starts with the realm, except in the cluster's own tables.
    type Key: Key + fmt::Debug;
    /// The record's fields.
    type Row: Row;
    /// The indexes, as a tuple of [`Index`] types.
    type Indexes: IndexSet<Self>;
    /// The declared sets, as a tuple of [`RecordSet`] types. Each put and delete touches their epochs.
    type Sets: SetList<Self>;
    /// The table ID. Never reused.
    const ID: TableId;
    /// The table name, for errors, metrics and the reports of restores. It must not change once it is released.
    const NAME: &'static str;
    /// The cluster level from which the table may be written.
    const SINCE: ClusterLevel = ClusterLevel::FIRST;
    /// Whether new records are accepted while the disk is nearly full. Only for tables whose records revoke or
    /// terminate something: a revocation must never fail because the disk is full.
    const WRITABLE_WHEN_DISK_FULL: bool = false;
    /// Returns when the record expires; `None` if never.
    fn expires(_row: &Self::Row) -> Option<Timestamp> {
        None
    }
}

/// A table whose records can be written without reading them first, because it has no indexes or sets.
pub trait BlindWriteTable: Table<Indexes = (), Sets = ()> {}

/// A secondary index on a table.
pub trait Index: 'static {
    /// The indexed table.
    type Table: Table;
    /// The key by which records are found.
    type Key: Key;
    /// The index ID. Never reused.
    const ID: IndexId;
    /// The index name, reported in [`DuplicateKeyError`].
    const NAME: &'static str;
    /// Whether each key can belong to only one record.
    const UNIQUE: bool;
    /// The cluster level from which the index is maintained. If it is above the table's level, a job backfills the
    /// existing records, and the index cannot be read until that has finished (see [`crate::backfill`]). Such an index
    /// must not be unique.
    const SINCE: ClusterLevel = <Self::Table as Table>::SINCE;
    /// Returns the index keys of a record.
    fn keys(key: &<Self::Table as Table>::Key, row: &<Self::Table as Table>::Row) -> Vec<Self::Key>;
}

/// An index in which no two records share a key. Its `UNIQUE` must be true.
pub trait UniqueIndex: Index {}

/// How the records of a set are found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SetAccessPath {
    /// By a prefix of the table's primary key.
    Primary,
    /// By a prefix of this index's keys.
    Index(IndexId),
}

/// A set of records that transactions read as a whole, guarded by one epoch.
pub trait RecordSet: 'static {
    /// The table that holds the records.
    type Table: Table;
    /// The key of the set: a prefix of the records' keys, or of an index's keys.
    type Prefix: Key;
    /// The set ID. Never reused.
    const ID: SetId;
    /// How the set's records are found.
    const ACCESS_PATH: SetAccessPath;
    /// The cluster level from which its epoch is touched and the set may be read.
    const SINCE: ClusterLevel = <Self::Table as Table>::SINCE;
    /// Returns the keys of the sets that a record belongs to.
    fn prefixes(key: &<Self::Table as Table>::Key, row: &<Self::Table as Table>::Row) -> Vec<Self::Prefix>;
}

/// A record that holds only the revision of its last update (docs/internals/store.md, rule 11).
///
/// A not-before marker invalidates everything issued before that revision. A marker can also make two transactions
/// conflict: one updates it and the other reads it.
pub trait Marker: 'static {
    /// Identifies what the marker applies to.
    type Key: Key;
    /// The marker ID. Never reused.
    const ID: MarkerId;
}

/// A record with its key and revision. Only the store assigns revisions: other crates get a record by reading it, or
/// from [`StoredRecord::uncommitted`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct StoredRecord<T: Table> {
    /// The primary key.
    pub key: T::Key,
    /// The record's fields.
    pub row: T::Row,
    /// The revision at which it was last written; [`Revision::UNCOMMITTED`] if that was in the current transaction.
    pub revision: Revision,
}

impl<T: Table> StoredRecord<T> {
    /// Wraps a record that the current transaction has written, or a draft that is not stored at all.
    #[must_use]
    pub const fn uncommitted(key: T::Key, row: T::Row) -> Self {
        Self { key, row, revision: Revision::UNCOMMITTED }
    }
}

/// A write was rejected because another record already has this key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("taken: {index}")]
pub struct DuplicateKeyError {
    /// The name of the unique index, or of the table if the record's own key is taken.
    pub index: &'static str,
}

/// An index entry of one record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IndexEntry {
    /// The physical key.
    pub key: Vec<u8>,
    /// Whether the key must belong to only this record.
    pub unique: bool,
    /// The index's name.
    pub name: &'static str,
}

/// The indexes of a table.
pub trait IndexSet<T: Table> {
    /// The index IDs.
    const IDS: &'static [IndexId];
    /// Returns the cluster level from which the given index is maintained.
    fn since(index: IndexId) -> Option<ClusterLevel>;
    /// Appends the entries that a record has at a cluster level.
    fn entries(key: &T::Key, row: &T::Row, level: ClusterLevel, out: &mut Vec<IndexEntry>);
}

/// The declared sets of a table.
pub trait SetList<T: Table> {
    /// The set IDs.
    const IDS: &'static [SetId];
    /// For each of these sets, whether its prefix is [partitioned](Key::IS_PARTITIONED).
    const ARE_PARTITIONED: &'static [bool];
    /// Appends the physical keys of the epochs that a write of this record touches at a cluster level.
    fn epochs(key: &T::Key, row: &T::Row, level: ClusterLevel, out: &mut Vec<Vec<u8>>);
}

/// Returns whether `I` is in its table's list of indexes. If it were not, its entries would never be written.
pub(crate) const fn is_index_declared<I: Index>() -> bool {
    has_index(<<I::Table as Table>::Indexes as IndexSet<I::Table>>::IDS, I::ID)
}

/// Returns whether `S` is in its table's list of sets, and the index through which it is read is in the list of
/// indexes. Otherwise its epoch would not be touched, and reading the set would guard nothing.
pub(crate) const fn is_set_declared<S: RecordSet>() -> bool {
    let is_path_declared = match S::ACCESS_PATH {
        SetAccessPath::Primary => true,
        SetAccessPath::Index(index) => has_index(<<S::Table as Table>::Indexes as IndexSet<S::Table>>::IDS, index),
    };
    is_path_declared && has_set(<<S::Table as Table>::Sets as SetList<S::Table>>::IDS, S::ID)
}

const fn has_index(ids: &[IndexId], id: IndexId) -> bool {
    match ids {
        [] => false,
        [first, rest @ ..] => first.0 == id.0 || has_index(rest, id),
    }
}

const fn has_set(ids: &[SetId], id: SetId) -> bool {
    match ids {
        [] => false,
        [first, rest @ ..] => first.0 == id.0 || has_set(rest, id),
    }
}

/// Returns the physical key of a record's entry in an index. If the index is not unique, the record's primary key
/// follows the index key.
pub(crate) fn index_entry_key<I: Index>(lookup_key: &I::Key, record: &<I::Table as Table>::Key) -> Vec<u8> {
    let mut writer = KeyWriter::default();
    lookup_key.write(&mut writer);
    if !I::UNIQUE {
        record.write(&mut writer);
    }
    layout::index_key(I::ID, &writer.into_bytes())
}

pub(crate) fn append_index_entries<I: Index>(
    key: &<I::Table as Table>::Key,
    row: &<I::Table as Table>::Row,
    level: ClusterLevel,
    out: &mut Vec<IndexEntry>,
) {
    const {
        let is_late = I::SINCE.0 > <I::Table as Table>::SINCE.0;
        assert!(
            !(I::UNIQUE && is_late),
            "an index added after its table cannot be unique: existing records may share a key"
        );
    }
    if level < I::SINCE {
        return;
    }
    for lookup_key in I::keys(key, row) {
        out.push(IndexEntry { key: index_entry_key::<I>(&lookup_key, key), unique: I::UNIQUE, name: I::NAME });
    }
}

fn append_epoch_keys<S: RecordSet>(
    key: &<S::Table as Table>::Key,
    row: &<S::Table as Table>::Row,
    level: ClusterLevel,
    out: &mut Vec<Vec<u8>>,
) {
    if level < S::SINCE {
        return;
    }
    out.extend(S::prefixes(key, row).iter().map(|prefix| layout::epoch_key(S::ID, &prefix.to_bytes())));
}

macro_rules! lists {
    ($(($($part:ident),*)),*) => {$(
        #[allow(unused_variables, reason = "one macro for every arity")]
        impl<T: Table, $($part: Index<Table = T>),*> IndexSet<T> for ($($part,)*) {
            const IDS: &'static [IndexId] = &[$($part::ID),*];
            fn since(index: IndexId) -> Option<ClusterLevel> {
                $(if index == $part::ID {
                    return Some($part::SINCE);
                })*
                None
            }
            fn entries(key: &T::Key, row: &T::Row, level: ClusterLevel, out: &mut Vec<IndexEntry>) {
                $(append_index_entries::<$part>(key, row, level, out);)*
            }
        }
        #[allow(unused_variables, reason = "one macro for every arity")]
        impl<T: Table, $($part: RecordSet<Table = T>),*> SetList<T> for ($($part,)*) {
            const IDS: &'static [SetId] = &[$($part::ID),*];
            const ARE_PARTITIONED: &'static [bool] = &[$(<$part::Prefix as Key>::IS_PARTITIONED),*];
            fn epochs(key: &T::Key, row: &T::Row, level: ClusterLevel, out: &mut Vec<Vec<u8>>) {
                $(append_epoch_keys::<$part>(key, row, level, out);)*
            }
        }
    )*};
}
lists!(
    (),
    (A),
    (A, B),
    (A, B, C),
    (A, B, C, D),
    (A, B, C, D, E),
    (A, B, C, D, E, F),
    (A, B, C, D, E, F, G),
    (A, B, C, D, E, F, G, H),
    (A, B, C, D, E, F, G, H, I),
    (A, B, C, D, E, F, G, H, I, J)
);
