//! The stored progress of a realm's restore, and the batches that wait to be imported.

use prost::Message;
use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Read, StoredRecord, Table, TableId, Timestamp, Tx, View};

use crate::access::Caller;
use crate::ids::RealmId;
use crate::tables;

/// The phase of a realm's restore. The numbers are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, prost::Enumeration)]
pub enum RealmRestorePhase {
    /// The command is uploading the data. An existing realm is out of service, but unchanged.
    Uploading = 0,
    /// The leader is removing the realm's old data.
    Removing = 1,
    /// The leader is importing the uploaded data.
    Importing = 2,
    /// The realm is restored.
    Completed = 3,
    /// The restore was cancelled, and the leader is removing the uploaded data.
    Cancelling = 4,
    /// The restore was cancelled.
    Cancelled = 5,
}

impl RealmRestorePhase {
    /// Returns the phase's name in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Uploading => "uploading",
            Self::Removing => "removing",
            Self::Importing => "importing",
            Self::Completed => "completed",
            Self::Cancelling | Self::Cancelled => "cancelled",
        }
    }

    /// Returns whether the upload was committed, and the restore has not finished.
    pub(super) const fn is_replacing(self) -> bool {
        matches!(self, Self::Removing | Self::Importing)
    }
}

/// A realm's latest restore. Times are cluster time in ms.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RealmRestore {
    /// The random ID that the command has chosen.
    #[prost(string, tag = "1")]
    pub id: String,
    /// The [`RealmRestorePhase`].
    #[prost(enumeration = "RealmRestorePhase", tag = "2")]
    pub phase: i32,
    /// Whether the realm exists in this cluster. It then keeps its audit log.
    #[prost(bool, tag = "3")]
    pub replaces_realm: bool,
    /// When the restore began.
    #[prost(uint64, tag = "4")]
    pub started_ms: u64,
    /// When the upload is cancelled, unless the command reports back before.
    #[prost(uint64, tag = "5")]
    pub lease_ms: u64,
    /// When the restore ended; zero until then.
    #[prost(uint64, tag = "6")]
    pub ended_ms: u64,
    /// The number of batches that were uploaded.
    #[prost(uint32, tag = "7")]
    pub batches: u32,
    /// The number of batches that were imported.
    #[prost(uint32, tag = "8")]
    pub imported_batches: u32,
    /// The number of items of the next batch that were imported.
    #[prost(uint64, tag = "9")]
    pub imported_items: u64,
    /// The number of the last uploaded event of the audit chain.
    #[prost(uint64, tag = "10")]
    pub last_uploaded_event: u64,
    /// The number of audit events that the restore has produced.
    #[prost(uint64, tag = "11")]
    pub new_events: u64,
    /// The number of the realm's last audit event at the restore point.
    #[prost(uint64, tag = "12")]
    pub event_at_point: u64,
    /// Whether the realm is moved.
    #[prost(bool, tag = "13")]
    pub is_move: bool,
    /// The revision of the state in which the upload was committed.
    #[prost(uint64, tag = "14")]
    pub committed_revision: u64,
    /// The reason why the import cannot continue; empty if it can.
    #[prost(string, tag = "15")]
    pub problem: String,
}

/// The latest restore of each realm, until a day after it has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RealmRestores;

impl Table for RealmRestores {
    type Key = RealmId;
    type Row = RealmRestore;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REALM_RESTORES;
    const NAME: &'static str = "realm restores";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn expires(row: &RealmRestore) -> Option<Timestamp> {
        (row.ended_ms != 0).then(|| Timestamp(row.ended_ms).plus_ms(DAY_MS))
    }
}

/// An uploaded batch.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct StagedBatch {
    /// The batch, sealed, because it holds the realm's secrets as plaintext.
    #[prost(bytes = "vec", tag = "1")]
    pub sealed: Vec<u8>,
}

/// Uploaded batches by realm and number, starting at zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StagedBatches;

impl Table for StagedBatches {
    type Key = (RealmId, u32);
    type Row = StagedBatch;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::STAGED_BATCHES;
    const NAME: &'static str = "batches of realm restores";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

pub(super) fn put(tx: &mut Tx<'_>, realm: &RealmId, row: RealmRestore) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    tx.put::<RealmRestores>(realm.clone(), row).map(drop)
}

/// Returns a realm's latest restore.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn get_restore(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Option<RealmRestore>, AbortError> {
    caller.require_operator()?;
    Ok(read.get::<RealmRestores>(realm)?.map(|stored| stored.row))
}

/// Lists the restores that were neither completed nor cancelled.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn list_running_restores(view: &View<'_>, caller: &Caller) -> Result<Vec<StoredRecord<RealmRestores>>, AbortError> {
    caller.require_operator()?;
    let mut restores = view.scan::<RealmRestores>(&(), None, usize::MAX)?;
    restores.retain(|stored| stored.row.phase() == RealmRestorePhase::Uploading || stored.row.phase().is_replacing());
    Ok(restores)
}
