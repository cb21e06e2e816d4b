//! Which tokens and sessions from before a restore stay valid.

use raft_store_core::{Abort, Level, Read, Revision, Table, TableId, Timestamp};

use crate::tables;

/// Revisions of life n lie between n × 2⁴⁴ and (n + 1) × 2⁴⁴.
const LIFE_BITS: u32 = 44;

/// The life of the cluster in which a revision was made: its incarnation.
#[must_use]
pub const fn life_of(revision: Revision) -> u64 {
    revision.0 >> LIFE_BITS
}

/// The first and the last revision between a past life and the next one that were not taken over.
pub(crate) fn lost(life: u64, past: &PastLife) -> [u64; 2] {
    [(past.last_revision + 1).max(life << LIFE_BITS), ((life + 1) << LIFE_BITS).max(past.next_revision) - 1]
}

/// The record of a life of the cluster that ended by a restore.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PastLife {
    /// Up to this revision it was taken over. Zero: nothing of it was.
    #[prost(uint64, tag = "1")]
    pub last_revision: u64,
    /// Whether its browser sessions go on.
    #[prost(bool, tag = "2")]
    pub sessions_go_on: bool,
    /// When the next life began, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub restored_ms: u64,
    /// The time of the state that was taken over, cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub point_ms: u64,
    /// The backup that the state came from.
    #[prost(string, tag = "5")]
    pub backup: String,
    /// The restored cluster's tokens have this revision or a higher one. Zero: release 0.3 or earlier restored it.
    #[prost(uint64, tag = "6")]
    pub next_revision: u64,
}

/// Past lives by incarnation. Of a life without a record everything counts: `woad recover` takes over the whole log.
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

/// The record of the life that a revision is of. Reads nothing for a revision of the present life.
fn past(read: &impl Read, issued: Revision) -> Result<Option<PastLife>, Abort> {
    let life = life_of(issued);
    if life >= life_of(read.revision()) {
        return Ok(None);
    }
    Ok(read.get::<PastLives>(&life)?.map(|stored| stored.row))
}

/// When the present life began, if it did so by a restore. Nobody knows what was used before.
pub(crate) fn began(read: &impl Read) -> Result<Option<Timestamp>, Abort> {
    let Some(past) = life_of(read.revision()).checked_sub(1) else { return Ok(None) };
    Ok(read.get::<PastLives>(&past)?.map(|stored| Timestamp(stored.row.restored_ms)))
}

/// Whether the state that something was issued from, or the commit that issued it, was taken over into the present
/// life.
pub(crate) fn counts(read: &impl Read, issued: Revision) -> Result<bool, Abort> {
    Ok(past(read, issued)?.is_none_or(|past| issued.0 <= past.last_revision))
}

/// Like [`counts`], for a browser session.
pub(crate) fn session_counts(read: &impl Read, born: Revision) -> Result<bool, Abort> {
    Ok(past(read, born)?.is_none_or(|past| past.sessions_go_on && born.0 <= past.last_revision))
}

/// Whether something was written in a life that ended by a restore. What it was used for since is then not known.
pub(crate) fn is_of_past_life(read: &impl Read, written: Revision) -> Result<bool, Abort> {
    Ok(past(read, written)?.is_some())
}
