//! Backfills late indexes, which are added to a table that already has records. A job indexes the existing records;
//! reading the index fails until it has finished.

use prost::Message;

use crate::abort::{AbortCause, AbortError};
use crate::ids::{ClusterLevel, IndexId, TableId};
use crate::key::Key;
use crate::kv::{Keyspace, prefix_end};
use crate::layout::{self, RowValue};
use crate::read::Read;
use crate::row::Row as _;
use crate::table::{self, Index, IndexEntry, IndexSet, RecordSet, SetAccessPath, Table};
use crate::tx::Tx;

/// The backfill progress of each late index, by index ID. Key 0 holds the level at which the cluster was created.
pub struct Backfills;

/// The backfill progress of one late index or, at key 0, the level at which the cluster was created.
#[derive(Clone, PartialEq, Message)]
pub struct BackfillRow {
    /// The typed key of the last record that was indexed.
    #[prost(bytes = "vec", tag = "1")]
    last_key: Vec<u8>,
    /// Whether all records have been indexed.
    #[prost(bool, tag = "2")]
    done: bool,
    /// The level at which the cluster was created.
    #[prost(uint32, tag = "3")]
    initial_level: u32,
}

impl Table for Backfills {
    type Key = u16;
    type Row = BackfillRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(40);
    const NAME: &'static str = "index_fills";
    const SINCE: ClusterLevel = ClusterLevel::LATE_INDEXES;
}

const INITIAL_LEVEL_KEY: u16 = 0;
/// Maximum number of records indexed by one transaction.
const MAX_RECORDS_PER_STEP: usize = 128;
/// A transaction ends after this many index entries, even before it reaches [`MAX_RECORDS_PER_STEP`] records.
const MAX_ENTRIES_PER_STEP: usize = 256;

/// Raises a new cluster to the latest level and records that level. Indexes up to that level need no backfill.
///
/// # Errors
/// An [`AbortError`], to be passed on with `?`.
pub fn init_cluster_level(tx: &mut Tx<'_>) -> Result<(), AbortError> {
    tx.raise_level(ClusterLevel::SUPPORTED);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Backfills>(
        INITIAL_LEVEL_KEY,
        BackfillRow { initial_level: ClusterLevel::SUPPORTED.0, ..BackfillRow::default() },
    )?;
    Ok(())
}

/// Returns whether an index can be read. A late index cannot until the upgrade is finalised and it is backfilled.
///
/// # Errors
/// When storage fails.
pub fn is_readable<I: Index>(read: &dyn Read) -> Result<bool, AbortError> {
    Ok(read.level() >= I::SINCE
        && (I::SINCE <= <I::Table as Table>::SINCE || is_complete(read, &IndexBackfill::for_index::<I>())?))
}

/// Fails unless the index covers every record. Sets that are read through an index also need this check.
pub(crate) fn ensure_index_readable<T: Table>(
    read: &dyn Read,
    index: IndexId,
    name: &'static str,
) -> Result<(), AbortError> {
    let since = T::Indexes::since(index).unwrap_or(T::SINCE);
    if since <= T::SINCE {
        return Ok(());
    }
    if read.level() < since {
        return Err(AbortCause::LevelTooLow(name).into());
    }
    let initial_level = read
        .get::<Backfills>(&INITIAL_LEVEL_KEY)?
        .map_or(ClusterLevel::FIRST, |stored| ClusterLevel(stored.row.initial_level));
    if initial_level >= since || read.get::<Backfills>(&index.0)?.is_some_and(|stored| stored.row.done) {
        return Ok(());
    }
    Err(AbortCause::Backfilling(name).into())
}

/// Like [`ensure_index_readable`], for a declared set and the index through which it is read, if any.
pub(crate) fn ensure_set_readable<S: RecordSet>(read: &dyn Read) -> Result<(), AbortError> {
    let name = <S::Table as Table>::NAME;
    if read.level() < S::SINCE {
        return Err(AbortCause::LevelTooLow(name).into());
    }
    match S::ACCESS_PATH {
        SetAccessPath::Primary => Ok(()),
        SetAccessPath::Index(index) => ensure_index_readable::<S::Table>(read, index, name),
    }
}

/// Computes a record's index entries from its typed key and encoded fields.
type IndexEntriesFn = fn(&[u8], &[u8]) -> Result<Vec<IndexEntry>, AbortError>;

/// Describes a late index to the job that backfills it.
#[derive(Clone, Copy)]
pub struct IndexBackfill {
    /// The index name, for log messages.
    pub name: &'static str,
    index: IndexId,
    since_level: ClusterLevel,
    table: TableId,
    entries: IndexEntriesFn,
}

impl IndexBackfill {
    /// Describes the index `I`.
    #[must_use]
    pub fn for_index<I: Index>() -> Self {
        let index = I::ID;
        let since_level = I::SINCE;
        Self { name: I::NAME, index, since_level, table: <I::Table as Table>::ID, entries: compute_index_entries::<I> }
    }
}

fn compute_index_entries<I: Index>(key: &[u8], fields: &[u8]) -> Result<Vec<IndexEntry>, AbortError> {
    let key = <I::Table as Table>::Key::from_bytes(key)?;
    let row =
        <I::Table as Table>::Row::decode_fields(fields).map_err(|_| AbortError::corrupt(<I::Table as Table>::NAME))?;
    let mut entries = Vec::new();
    table::append_index_entries::<I>(&key, &row, ClusterLevel::SUPPORTED, &mut entries);
    Ok(entries)
}

/// Returns whether a late index covers every record.
///
/// # Errors
/// An [`AbortError`], to be passed on with `?`.
pub fn is_complete(read: &dyn Read, index_backfill: &IndexBackfill) -> Result<bool, AbortError> {
    let initial_level = read
        .get::<Backfills>(&INITIAL_LEVEL_KEY)?
        .map_or(ClusterLevel::FIRST, |stored| ClusterLevel(stored.row.initial_level));
    Ok(initial_level >= index_backfill.since_level
        || read.get::<Backfills>(&index_backfill.index.0)?.is_some_and(|stored| stored.row.done))
}

/// The result of a [`run_step`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackfillProgress {
    /// Nothing can be done now, or the backfill is already complete. The transaction must not commit.
    Idle,
    /// Some records were indexed; there may be more.
    Advanced,
    /// The last records were indexed.
    Complete,
}

/// Adds the next batch of existing records to a late index. Concurrent transactions index the records that they write
/// themselves. If one of them changes a record in this batch, this transaction conflicts.
///
/// # Errors
/// An [`AbortError`], to be passed on with `?`.
pub fn run_step(tx: &mut Tx<'_>, index_backfill: &IndexBackfill) -> Result<BackfillProgress, AbortError> {
    if tx.level() < index_backfill.since_level {
        return Ok(BackfillProgress::Idle);
    }
    if is_complete(tx, index_backfill)? {
        return Ok(BackfillProgress::Idle);
    }
    let progress = tx.get::<Backfills>(&index_backfill.index.0)?.map_or_default(|stored| stored.row);
    let prefix = layout::row_key(index_backfill.table, &[]);
    let mut from = layout::row_key(index_backfill.table, &progress.last_key);
    if !progress.last_key.is_empty() {
        from.push(0);
    }
    let pairs = tx.kv().range(Keyspace::State, &from, &prefix_end(&prefix), MAX_RECORDS_PER_STEP)?;
    let mut reached_end = pairs.len() < MAX_RECORDS_PER_STEP;
    let mut after = progress.last_key;
    let mut written = 0;
    for (physical, value) in pairs {
        if written >= MAX_ENTRIES_PER_STEP {
            reached_end = false;
            break;
        }
        let encoded_key = layout::typed_part(&physical).to_vec();
        let entries = (index_backfill.entries)(&encoded_key, RowValue::parse(&value)?.fields)?;
        written += entries.len();
        tx.add_index_entries(physical, &encoded_key, entries)?;
        after = encoded_key;
    }
    let _ = tx.put::<Backfills>(
        index_backfill.index.0,
        BackfillRow { last_key: after, done: reached_end, initial_level: 0 },
    )?;
    Ok(if reached_end { BackfillProgress::Complete } else { BackfillProgress::Advanced })
}
