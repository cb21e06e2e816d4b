//! Backfills late indexes, which are added to a table that already has records. A job indexes the existing records;
//! reading the index fails until it has finished.

use prost::Message;

use crate::ids::{IndexId, Level, TableId};
use crate::key::Key;
use crate::kv::{Keyspace, prefix_end};
use crate::layout::{self, RowValue};
use crate::read::{Abort, Cause, Read};
use crate::row::Row as _;
use crate::table::{self, Index, IndexEntry, IndexSet, Set, Table, Through};
use crate::tx::Tx;

/// The backfill progress of each late index, by index ID. Key 0 holds the level at which the cluster was created.
pub struct Fills;

/// The backfill progress of one late index or, at key 0, the level at which the cluster was created.
#[derive(Clone, PartialEq, Message)]
pub struct Fill {
    /// The typed key of the last record that was indexed.
    #[prost(bytes = "vec", tag = "1")]
    after: Vec<u8>,
    /// Whether all records have been indexed.
    #[prost(bool, tag = "2")]
    done: bool,
    /// The level at which the cluster was created.
    #[prost(uint32, tag = "3")]
    began: u32,
}

impl Table for Fills {
    type Key = u16;
    type Row = Fill;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(40);
    const NAME: &'static str = "index_fills";
    const SINCE: Level = Level::LATE_INDEXES;
}

const BEGINNING: u16 = 0;
/// Maximum number of records indexed by one transaction.
const STEP: usize = 128;
/// A transaction ends after this many index entries, even before it reaches [`STEP`] records.
const ENTRIES: usize = 256;

/// Raises a new cluster to the latest level and records that level. Indexes up to that level need no backfill.
///
/// # Errors
/// An [`Abort`], to be passed on with `?`.
pub fn begin_cluster(tx: &mut Tx<'_>) -> Result<(), Abort> {
    tx.raise_level(Level::SUPPORTED);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Fills>(BEGINNING, Fill { began: Level::SUPPORTED.0, ..Fill::default() })?;
    Ok(())
}

/// Fails unless the index covers every record. Sets that are read through an index also need this check.
pub(crate) fn readable<T: Table>(read: &impl Read, index: IndexId, name: &'static str) -> Result<(), Abort> {
    let since = T::Indexes::since(index).unwrap_or(T::SINCE);
    if since <= T::SINCE {
        return Ok(());
    }
    if read.level() < since {
        return Err(Cause::Level(name).into());
    }
    let began = read.get::<Fills>(&BEGINNING)?.map_or(Level::FIRST, |stored| Level(stored.row.began));
    if began >= since || read.get::<Fills>(&index.0)?.is_some_and(|stored| stored.row.done) {
        return Ok(());
    }
    Err(Cause::Filling(name).into())
}

/// Like [`readable`], for a declared set and the index through which it is read, if any.
pub(crate) fn set_readable<S: Set>(read: &impl Read) -> Result<(), Abort> {
    let name = <S::Of as Table>::NAME;
    if read.level() < S::SINCE {
        return Err(Cause::Level(name).into());
    }
    match S::THROUGH {
        Through::Primary => Ok(()),
        Through::Index(index) => readable::<S::Of>(read, index, name),
    }
}

/// Computes a record's index entries from its typed key and encoded fields.
type EntriesOf = fn(&[u8], &[u8]) -> Result<Vec<IndexEntry>, Abort>;

/// Describes a late index to the job that backfills it.
#[derive(Clone, Copy)]
pub struct Fillable {
    /// The index name, for log messages.
    pub name: &'static str,
    index: IndexId,
    since: Level,
    table: TableId,
    entries: EntriesOf,
}

impl Fillable {
    /// Describes the index `I`.
    #[must_use]
    pub fn of<I: Index>() -> Self {
        let (index, since) = (I::ID, I::SINCE);
        Self { name: I::NAME, index, since, table: <I::Of as Table>::ID, entries: entries_of::<I> }
    }
}

fn entries_of<I: Index>(key: &[u8], fields: &[u8]) -> Result<Vec<IndexEntry>, Abort> {
    let key = <I::Of as Table>::Key::from_bytes(key)?;
    let row = <I::Of as Table>::Row::decode_fields(fields).map_err(|_| Abort::corrupt(<I::Of as Table>::NAME))?;
    let mut entries = Vec::new();
    table::entries_of::<I>(&key, &row, Level::SUPPORTED, &mut entries);
    Ok(entries)
}

/// Returns whether a late index covers every record.
///
/// # Errors
/// An [`Abort`], to be passed on with `?`.
pub fn is_filled(read: &impl Read, late: &Fillable) -> Result<bool, Abort> {
    let began = read.get::<Fills>(&BEGINNING)?.map_or(Level::FIRST, |stored| Level(stored.row.began));
    Ok(began >= late.since || read.get::<Fills>(&late.index.0)?.is_some_and(|stored| stored.row.done))
}

/// The result of a [`step`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filled {
    /// Nothing can be done now, or the backfill is already complete. The transaction must not commit.
    Before,
    /// Some records were indexed; there may be more.
    Some,
    /// The last records were indexed.
    All,
}

/// Adds the next batch of existing records to a late index. Concurrent transactions index the records that they write
/// themselves. If one of them changes a record in this batch, this transaction conflicts.
///
/// # Errors
/// An [`Abort`], to be passed on with `?`.
pub fn step(tx: &mut Tx<'_>, late: &Fillable) -> Result<Filled, Abort> {
    if tx.level() < late.since {
        return Ok(Filled::Before);
    }
    if is_filled(tx, late)? {
        return Ok(Filled::Before);
    }
    let so_far = tx.get::<Fills>(&late.index.0)?.map(|stored| stored.row).unwrap_or_default();
    let prefix = layout::row_key(late.table, &[]);
    let mut from = layout::row_key(late.table, &so_far.after);
    if !so_far.after.is_empty() {
        from.push(0);
    }
    let pairs = tx.kv().range(Keyspace::State, &from, &prefix_end(&prefix), STEP)?;
    let mut done = pairs.len() < STEP;
    let (mut after, mut written) = (so_far.after, 0);
    for (physical, value) in pairs {
        if written >= ENTRIES {
            done = false;
            break;
        }
        let typed = layout::typed_part(&physical).to_vec();
        let entries = (late.entries)(&typed, RowValue::parse(&value)?.fields)?;
        written += entries.len();
        tx.enter(physical, &typed, entries)?;
        after = typed;
    }
    let _ = tx.put::<Fills>(late.index.0, Fill { after, done, began: 0 })?;
    Ok(if done { Filled::All } else { Filled::Some })
}
