//! Decides which tokens and sessions from before a restore stay valid.

use raft_store_core::{Abort, Level, Read, Revision, Table, TableId, Timestamp};

use crate::tables;

/// The revisions of incarnation n are between n × 2⁴⁴ and (n + 1) × 2⁴⁴.
const LIFE_BITS: u32 = 44;

/// Returns the incarnation of the cluster that a revision belongs to.
#[must_use]
pub const fn life_of(revision: Revision) -> u64 {
    revision.0 >> LIFE_BITS
}

/// Returns the first and the last revision between a past incarnation and the next one that the restore did not retain.
pub(crate) fn lost(life: u64, past: &PastLife) -> [u64; 2] {
    [(past.last_revision + 1).max(life << LIFE_BITS), ((life + 1) << LIFE_BITS).max(past.next_revision) - 1]
}

/// The record of a cluster incarnation that was ended by a restore.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PastLife {
    /// The last revision that the restore retained; zero if it retained nothing of this incarnation.
    #[prost(uint64, tag = "1")]
    pub last_revision: u64,
    /// Whether the incarnation's browser sessions stay valid.
    #[prost(bool, tag = "2")]
    pub sessions_go_on: bool,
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
pub struct PastLives;

impl Table for PastLives {
    type Key = u64;
    type Row = PastLife;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PAST_LIVES;
    const NAME: &'static str = "past lives";
    const SINCE: Level = Level::BACKUPS;
}

/// Returns the record of the incarnation that a revision belongs to. Reads nothing for a revision of the current
/// incarnation.
fn past(read: &impl Read, issued: Revision) -> Result<Option<PastLife>, Abort> {
    let life = life_of(issued);
    if life >= life_of(read.revision()) {
        return Ok(None);
    }
    Ok(read.get::<PastLives>(&life)?.map(|stored| stored.row))
}

/// Returns when the current incarnation began, if a restore began it. Usage before that time is unknown.
pub(crate) fn began(read: &impl Read) -> Result<Option<Timestamp>, Abort> {
    let Some(past) = life_of(read.revision()).checked_sub(1) else { return Ok(None) };
    Ok(read.get::<PastLives>(&past)?.map(|stored| Timestamp(stored.row.restored_ms)))
}

/// Returns whether the current incarnation retains the revision `issued`: the state from which a token or similar was
/// issued, or the commit that issued it.
pub(crate) fn counts(read: &impl Read, issued: Revision) -> Result<bool, Abort> {
    Ok(past(read, issued)?.is_none_or(|past| issued.0 <= past.last_revision))
}

/// Like [`counts`], for a browser session.
pub(crate) fn session_counts(read: &impl Read, born: Revision) -> Result<bool, Abort> {
    Ok(past(read, born)?.is_none_or(|past| past.sessions_go_on && born.0 <= past.last_revision))
}

/// Returns whether a revision was written in an incarnation that a restore ended. If so, any later use of the written
/// record is unknown.
pub(crate) fn is_of_past_life(read: &impl Read, written: Revision) -> Result<bool, Abort> {
    Ok(past(read, written)?.is_some())
}
