//! Decides which tokens and sessions from before a restore stay valid.

use raft_store_core::{AbortError, ClusterLevel, Read, Revision, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::realms::realm::Realms;
use crate::tables;

pub(crate) const INCARNATION_SHIFT: u32 = Revision::INCARNATION_SHIFT;

/// Returns the incarnation of the cluster that a revision belongs to.
#[must_use]
pub const fn incarnation_of(revision: Revision) -> u64 {
    revision.incarnation()
}

/// Returns the first and the last revision that the restore did not retain between a past incarnation and the next.
pub(crate) fn lost_revision_range(incarnation: u64, past_incarnation: &PastIncarnation) -> [u64; 2] {
    [
        (past_incarnation.last_revision + 1).max(incarnation << INCARNATION_SHIFT),
        ((incarnation + 1) << INCARNATION_SHIFT).max(past_incarnation.next_revision) - 1,
    ]
}

/// The record of a cluster incarnation that was ended by a restore.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PastIncarnation {
    /// The last revision that the restore retained; zero if it retained nothing of this incarnation.
    #[prost(uint64, tag = "1")]
    pub last_revision: u64,
    /// Whether the incarnation's browser sessions stay valid.
    #[prost(bool, tag = "2")]
    pub keep_sessions: bool,
    /// When the next incarnation began, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub restored_ms: u64,
    /// The time of the restore point, cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub point_ms: u64,
    /// The backup that the state came from.
    #[prost(string, tag = "5")]
    pub backup: String,
    /// The lowest revision that a token of the restored cluster can have; zero if release 0.3 or earlier performed the
    /// restore.
    #[prost(uint64, tag = "6")]
    pub next_revision: u64,
}

/// Past incarnations by number. Everything from an incarnation without a record stays valid, because `woad recover`
/// retains the whole log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PastIncarnations;

impl Table for PastIncarnations {
    type Key = u64;
    type Row = PastIncarnation;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PAST_INCARNATIONS;
    const NAME: &'static str = "past lives";
    const SINCE: ClusterLevel = ClusterLevel::BACKUPS;
}

/// Returns the record of the incarnation that a revision belongs to. Reads nothing for a revision of the current
/// incarnation.
fn find_past_incarnation(read: &dyn Read, issued: Revision) -> Result<Option<PastIncarnation>, AbortError> {
    let incarnation = incarnation_of(issued);
    if incarnation >= read.incarnation() {
        return Ok(None);
    }
    Ok(read.get::<PastIncarnations>(&incarnation)?.map(|stored| stored.row))
}

/// Returns when a realm was last restored or moved, alone or by the restore that began the current incarnation. Usage
/// before that time is unknown.
pub(crate) fn restored_at(read: &dyn Read, realm: &RealmId) -> Result<Option<Timestamp>, AbortError> {
    let previous = read.incarnation().checked_sub(1);
    let with_cluster = previous.map(|previous| read.get::<PastIncarnations>(&previous)).transpose()?.flatten();
    let alone = read.get::<Realms>(realm)?.and_then(|stored| stored.row.restore_mark).map(|mark| mark.restored_ms);
    Ok(with_cluster.map(|stored| stored.row.restored_ms).max(alone).map(Timestamp))
}

/// Returns whether the current incarnation retains the revision `issued`: the state from which a token or similar was
/// issued, or the commit that issued it.
pub(crate) fn is_revision_retained(read: &dyn Read, issued: Revision) -> Result<bool, AbortError> {
    Ok(find_past_incarnation(read, issued)?.is_none_or(|past| issued.0 <= past.last_revision))
}

/// Like [`is_revision_retained`], for a browser session.
pub(crate) fn is_session_retained(read: &dyn Read, issued: Revision) -> Result<bool, AbortError> {
    Ok(find_past_incarnation(read, issued)?.is_none_or(|past| past.keep_sessions && issued.0 <= past.last_revision))
}

/// Returns whether a revision was written in an incarnation that a restore ended. If so, any later use of the written
/// record is unknown.
pub(crate) fn is_pre_restore(read: &dyn Read, written: Revision) -> Result<bool, AbortError> {
    Ok(find_past_incarnation(read, written)?.is_some())
}
