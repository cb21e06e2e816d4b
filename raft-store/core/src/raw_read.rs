//! The untyped reads on which those of [`Read`](crate::Read) are built. Only this crate implements and calls them.

use std::collections::BTreeSet;

use crate::abort::AbortError;
use crate::ids::{Revision, TableId, Timestamp};
use crate::key::Key as _;
use crate::layout::{self, RowValue};
use crate::row::Row as _;
use crate::table::{RecordSet, SetAccessPath, StoredRecord, Table};

/// A record as stored. It may have expired.
pub struct RawRecord {
    pub(crate) revision: Revision,
    pub(crate) expires_at: Option<Timestamp>,
    pub(crate) fields: Vec<u8>,
}

impl RawRecord {
    pub(crate) fn parse(mut value: Vec<u8>) -> Result<Self, AbortError> {
        let RowValue { revision, expires_at, fields } = RowValue::parse(&value)?;
        value.drain(..value.len() - fields.len());
        Ok(Self { revision, expires_at, fields: value })
    }

    pub(crate) fn is_live(&self, now: Timestamp) -> bool {
        self.expires_at.is_none_or(|expires_at| now < expires_at)
    }

    pub(crate) fn decode<T: Table>(&self, key: T::Key) -> Result<StoredRecord<T>, AbortError> {
        let row = T::Row::decode_fields(&self.fields).map_err(|_| AbortError::corrupt(T::NAME))?;
        Ok(StoredRecord { key, row, revision: self.revision })
    }
}

/// Where one declared set is stored.
pub struct SetLocation {
    pub(crate) table: TableId,
    pub(crate) access_path: SetAccessPath,
    /// The physical prefix of the set's records or index entries.
    pub(crate) prefix: Vec<u8>,
    pub(crate) epoch_key: Vec<u8>,
    /// A set that is newer than its table may hold records that were written before it had an epoch.
    pub(crate) is_as_old_as_table: bool,
}

impl SetLocation {
    pub(crate) fn new<S: RecordSet>(set_prefix: &S::Prefix) -> Self {
        let table = <S::Table as Table>::ID;
        let set_prefix = set_prefix.to_bytes();
        let prefix = match S::ACCESS_PATH {
            SetAccessPath::Primary => layout::row_key(table, &set_prefix),
            SetAccessPath::Index(index) => layout::index_key(index, &set_prefix),
        };
        Self {
            table,
            access_path: S::ACCESS_PATH,
            prefix,
            epoch_key: layout::epoch_key(S::ID, &set_prefix),
            is_as_old_as_table: S::SINCE.0 <= <S::Table as Table>::SINCE.0,
        }
    }
}

/// The typed keys of a set's first records, without duplicates.
pub struct SetKeys {
    pub(crate) keys: Vec<Vec<u8>>,
    /// Whether the set has no further records.
    pub(crate) is_complete: bool,
}

/// The reads that differ between a view and a transaction. All keys are physical unless stated otherwise.
pub trait RawRead {
    /// Returns a live record.
    fn read_record(&self, key: &[u8]) -> Result<Option<RawRecord>, AbortError>;

    /// Returns the typed key of the record that the entry of a unique index points to.
    fn read_index_target(&self, key: Vec<u8>) -> Result<Option<Vec<u8>>, AbortError>;

    /// Returns the revision of an epoch or a marker.
    fn read_touched(&self, key: Vec<u8>) -> Result<Option<Revision>, AbortError>;

    /// Returns the typed keys among a set's first `limit` stored pairs, ordered by the table's key or by the set's
    /// index. They may include expired and deleted records.
    fn list_members(&self, set: &SetLocation, limit: usize) -> Result<SetKeys, AbortError>;

    /// Returns a live record that [`list_members`](Self::list_members) has listed.
    fn read_member(&self, set: &SetLocation, key: &[u8]) -> Result<Option<RawRecord>, AbortError>;

    /// Returns the first `limit` live records of a set, with their typed keys. Some keys may belong to expired or
    /// deleted records, so more keys are listed until there are enough.
    fn read_members(&self, set: &SetLocation, limit: usize) -> Result<Vec<(Vec<u8>, RawRecord)>, AbortError> {
        let mut count = limit;
        loop {
            let SetKeys { keys, is_complete } = self.list_members(set, count)?;
            let read =
                |key: Vec<u8>| Ok(self.read_member(set, &layout::row_key(set.table, &key))?.map(|raw| (key, raw)));
            let live = keys.into_iter().filter_map(|key| read(key).transpose());
            let records: Vec<_> = live.take(limit).collect::<Result<_, AbortError>>()?;
            if is_complete || records.len() == limit {
                return Ok(records);
            }
            count = count.saturating_mul(4);
        }
    }
}

/// Removes duplicates, keeping the first occurrence. A record can have several keys in an index.
pub(crate) fn deduplicate(keys: Vec<Vec<u8>>) -> Vec<Vec<u8>> {
    let mut seen_keys = BTreeSet::new();
    keys.into_iter().filter(|key| seen_keys.insert(key.clone())).collect()
}
