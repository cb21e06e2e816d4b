//! The stored records of the audit archive.
//!
//! Archiving frees disk space, so its records are accepted while the disk is nearly full.

use raft_store_core::{AbortError, AuditChain, ClusterLevel, Index, IndexId, Read, Table, TableId, Tx};

use crate::tables;

/// The setting and the extent of a chain's archive. Every transaction that changes the chain's parts or adds a pending
/// erasure writes this record, so that any two of them conflict.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Archive {
    /// The age at which events are archived, in seconds; zero if no further events are archived.
    #[prost(uint32, tag = "1")]
    pub after_seconds: u32,
    /// The number of the last archived event. It is meaningless if there are no parts.
    #[prost(uint64, tag = "2")]
    pub last_event: u64,
    /// The number of parts.
    #[prost(uint64, tag = "3")]
    pub parts: u64,
    /// The total size of their objects.
    #[prost(uint64, tag = "4")]
    pub bytes: u64,
}

/// The archive of each chain, by chain name.
#[derive(Clone, Copy, Debug)]
pub struct Archives;

impl Table for Archives {
    type Key = String;
    type Row = Archive;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUDIT_ARCHIVES;
    const NAME: &'static str = "audit archives";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    const WRITABLE_WHEN_DISK_FULL: bool = true;
}

impl Archive {
    pub(super) fn load(read: &dyn Read, chain: &AuditChain) -> Result<Self, AbortError> {
        if read.level() < Archives::SINCE {
            return Ok(Self::default());
        }
        Ok(read.get::<Archives>(&chain.name().to_owned())?.map_or_default(|stored| stored.row))
    }

    pub(super) fn store(self, tx: &mut Tx<'_>, chain: &AuditChain) -> Result<(), AbortError> {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Archives>(chain.name().to_owned(), self)?;
        Ok(())
    }
}

/// Consecutive events of a chain that are stored as one object at a backup target.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ArchivedPart {
    /// The number of the first event.
    #[prost(uint64, tag = "1")]
    pub first_event: u64,
    /// The number of the last event.
    #[prost(uint64, tag = "2")]
    pub last_event: u64,
    /// The time of the first event, in milliseconds of cluster time.
    #[prost(uint64, tag = "3")]
    pub first_ms: u64,
    /// The time of the last event.
    #[prost(uint64, tag = "4")]
    pub last_ms: u64,
    /// The chain's digest before the first event.
    #[prost(bytes = "vec", tag = "5")]
    pub base_digest: Vec<u8>,
    /// The checkpoint that attests to that digest; empty at the start of the chain.
    #[prost(bytes = "vec", tag = "6")]
    pub base_checkpoint: Vec<u8>,
    /// The chain's digest after the last event.
    #[prost(bytes = "vec", tag = "7")]
    pub head_digest: Vec<u8>,
    /// The address of the backup target to which the object was written.
    #[prost(string, tag = "8")]
    pub target: String,
    /// The file with the credentials for that target; empty if there is none.
    #[prost(string, tag = "9")]
    pub credentials_file: String,
    /// The ID of the cluster that wrote the object. No other cluster deletes it.
    #[prost(string, tag = "10")]
    pub cluster: String,
    /// The object's name within the target.
    #[prost(string, tag = "11")]
    pub object: String,
    /// The object's size.
    #[prost(uint64, tag = "12")]
    pub bytes: u64,
    /// The random secret with which only this object is encrypted and signed, sealed.
    #[prost(bytes = "vec", tag = "13")]
    pub sealed_key: Vec<u8>,
    /// The index of the log entry that carried the last event.
    #[prost(uint64, tag = "14")]
    pub last_index: u64,
}

/// Archived parts, by chain name and the number of their last event.
#[derive(Clone, Copy, Debug)]
pub struct ArchivedParts;

impl Table for ArchivedParts {
    type Key = (String, u64);
    type Row = ArchivedPart;
    type Indexes = (PartsByLocation,);
    type Sets = ();
    const ID: TableId = tables::ARCHIVED_PARTS;
    const NAME: &'static str = "archived parts of audit chains";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    const WRITABLE_WHEN_DISK_FULL: bool = true;
}

/// Index of parts by chain name, backup target and cluster ID.
#[derive(Clone, Copy, Debug)]
pub struct PartsByLocation;

impl Index for PartsByLocation {
    type Table = ArchivedParts;
    type Key = (String, String, String);
    const ID: IndexId = tables::ARCHIVED_PARTS_BY_LOCATION;
    const NAME: &'static str = "archived parts by location";
    const UNIQUE: bool = false;
    fn keys((chain, _): &(String, u64), row: &ArchivedPart) -> Vec<Self::Key> {
        vec![(chain.clone(), row.target.clone(), row.cluster.clone())]
    }
}

/// Returns the key of a record that belongs to an event, or to the part that ends with it.
pub(super) fn event_key(chain: &AuditChain, number: u64) -> (String, u64) {
    (chain.name().to_owned(), number)
}

/// A Bloom filter of the index terms of a part's events.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PartFilter {
    /// The filter's bits.
    #[prost(bytes = "vec", tag = "1")]
    pub bits: Vec<u8>,
}

/// The filter of each part, under the part's key. Filters are much larger than the parts' own records.
#[derive(Clone, Copy, Debug)]
pub struct PartFilters;

impl Table for PartFilters {
    type Key = (String, u64);
    type Row = PartFilter;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ARCHIVED_PART_FILTERS;
    const NAME: &'static str = "filters of archived parts";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    const WRITABLE_WHEN_DISK_FULL: bool = true;
}

/// The archived events that were erased, by chain name and event number, until their part has been rewritten. Their
/// bodies are already hidden from readers.
#[derive(Clone, Copy, Debug)]
pub struct PendingErasures;

impl Table for PendingErasures {
    type Key = (String, u64);
    type Row = ();
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ARCHIVE_PENDING_ERASURES;
    const NAME: &'static str = "pending erasures of archived events";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    const WRITABLE_WHEN_DISK_FULL: bool = true;
}

/// The reason why a job cannot complete its work on the archive.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ArchiveFailure {
    /// The message for operators.
    #[prost(string, tag = "1")]
    pub message: String,
}

/// The current failures, by chain name and job name, so that every node can report them.
#[derive(Clone, Copy, Debug)]
pub struct ArchiveFailures;

impl Table for ArchiveFailures {
    type Key = (String, String);
    type Row = ArchiveFailure;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ARCHIVE_FAILURES;
    const NAME: &'static str = "failures of audit archives";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    const WRITABLE_WHEN_DISK_FULL: bool = true;
}

/// An object that no part refers to at this record's revision.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct UnusedObject {
    /// The time at which it was found, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub found_ms: u64,
}

/// The objects of this cluster's archive that only older backups may still need, by object name.
#[derive(Clone, Copy, Debug)]
pub struct UnusedObjects;

impl Table for UnusedObjects {
    type Key = String;
    type Row = UnusedObject;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::UNUSED_ARCHIVE_OBJECTS;
    const NAME: &'static str = "unused objects of audit archives";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}
