//! The stored records of the audit index.

use std::ops::Range;

use raft_store_core::{AbortError, AuditChain, BlindWriteTable, ClusterLevel, Read, Table, TableId, Tx};

use super::term::TermHash;
use crate::tables;

/// The number of events in a block. Block `n` holds the events after the first `n * BLOCK_SIZE`. This is part of the
/// stored format.
pub const BLOCK_SIZE: u64 = 128;

/// The events of one block that have one term.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IndexEntry {
    /// The position of each event within the block, in ascending order.
    #[prost(bytes = "vec", tag = "1")]
    pub offsets: Vec<u8>,
}

/// Index entries by chain name, term and block. The block's number is inverted, so that the newest comes first.
#[derive(Clone, Copy, Debug)]
pub struct IndexEntries;

impl Table for IndexEntries {
    type Key = (String, TermHash, u64);
    type Row = IndexEntry;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUDIT_INDEX;
    const NAME: &'static str = "audit index";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

impl BlindWriteTable for IndexEntries {}

pub(super) fn entry_key(chain: &AuditChain, term: TermHash, block: u64) -> (String, TermHash, u64) {
    (chain.name().to_owned(), term, !block)
}

/// The consecutive blocks of a chain that are indexed.
///
/// Events are not guarded. Instead, every transaction that indexes, redacts, archives or prunes events reads and writes
/// this record, so that any two of them conflict.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct IndexedRange {
    /// The first indexed block.
    #[prost(uint64, tag = "1")]
    pub first_block: u64,
    /// The block after the last indexed one.
    #[prost(uint64, tag = "2")]
    pub end_block: u64,
}

/// The indexed range of each chain, by chain name.
#[derive(Clone, Copy, Debug)]
pub struct IndexedRanges;

impl Table for IndexedRanges {
    type Key = String;
    type Row = IndexedRange;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUDIT_INDEX_RANGES;
    const NAME: &'static str = "indexed ranges of audit chains";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    // Pruning writes this record, and frees disk space.
    const WRITABLE_WHEN_DISK_FULL: bool = true;
}

impl IndexedRange {
    pub(super) fn load(read: &dyn Read, chain: &AuditChain) -> Result<Self, AbortError> {
        if read.level() < IndexedRanges::SINCE {
            return Ok(Self::default());
        }
        Ok(read.get::<IndexedRanges>(&chain.name().to_owned())?.map_or_default(|stored| stored.row))
    }

    pub(super) fn store(self, tx: &mut Tx<'_>, chain: &AuditChain) -> Result<(), AbortError> {
        if tx.level() >= IndexedRanges::SINCE {
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<IndexedRanges>(chain.name().to_owned(), self)?;
        }
        Ok(())
    }

    /// Returns the numbers of the indexed events.
    pub(super) const fn events(self) -> Range<u64> {
        first_event_of(self.first_block)..first_event_of(self.end_block)
    }
}

pub(super) const fn first_event_of(block: u64) -> u64 {
    block * BLOCK_SIZE + 1
}

/// Returns the block of an event, and its position in that block.
pub(super) fn locate(number: u64) -> (u64, u8) {
    let preceding = number.saturating_sub(1);
    (preceding / BLOCK_SIZE, u8::try_from(preceding % BLOCK_SIZE).unwrap_or_default())
}
