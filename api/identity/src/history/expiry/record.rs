//! The stored schedule of end times.

use raft_store_core::{Abort, Index, IndexId, Level, Read as _, Table, TableId, Tx};

use crate::ids::{GroupId, RealmId, UserId};
use crate::tables;

/// An end time that has no event yet.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ScheduledExpiry {
    /// Cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub ends_ms: u64,
}

/// End times by realm, user and group. The [root](crate::group::ROOT) stands for the account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScheduledExpiries;

impl Table for ScheduledExpiries {
    type Key = (RealmId, UserId, GroupId);
    type Row = ScheduledExpiry;
    type Indexes = (ExpiriesByTime,);
    type Sets = ();
    const ID: TableId = tables::SCHEDULED_EXPIRIES;
    const NAME: &'static str = "scheduled expiries";
    const SINCE: Level = Level::RELEASE_0_4;
}

/// A realm's end times, the earliest first.
#[derive(Clone, Copy, Debug)]
pub struct ExpiriesByTime;

impl Index for ExpiriesByTime {
    type Of = ScheduledExpiries;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::EXPIRIES_BY_TIME;
    const NAME: &'static str = "expiries by time";
    const UNIQUE: bool = false;
    fn keys((realm, ..): &(RealmId, UserId, GroupId), row: &ScheduledExpiry) -> Vec<Self::Key> {
        vec![(realm.clone(), row.ends_ms)]
    }
}

/// Removes at most `limit` end times of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    if tx.level() < ScheduledExpiries::SINCE {
        return Ok(0);
    }
    let all = tx.unguarded().scan::<ScheduledExpiries>(&(realm.clone(), user), None, limit)?;
    all.iter().try_for_each(|expiry| tx.delete::<ScheduledExpiries>(&expiry.key).map(drop))?;
    Ok(all.len())
}
