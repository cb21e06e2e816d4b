//! How far the members of a group have been told that their membership ends.

use raft_store_core::{Abort, Level, Read, Stored, Table, TableId, Timestamp};

use crate::ids::{GroupId, RealmId};
use crate::tables;

/// Everybody whose membership ends until some moment has been told. Telling them takes several steps, which go on where the last
/// one stopped.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EndNotice {
    /// All were told whose membership ends until then, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub until_ms: u64,
    /// Until when those end who are being told; zero: nobody is.
    #[prost(uint64, tag = "2")]
    pub next_ms: u64,
    /// The last member looked at.
    #[prost(bytes = "vec", tag = "3")]
    pub after: Vec<u8>,
    /// How many have been told in these steps.
    #[prost(uint32, tag = "4")]
    pub told: u32,
    /// The first of them, for the mail to the group's managers.
    #[prost(bytes = "vec", repeated, tag = "5")]
    pub people: Vec<Vec<u8>>,
}

/// Notices by realm and group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EndNotices;

impl Table for EndNotices {
    type Key = (RealmId, GroupId);
    type Row = EndNotice;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::END_NOTICES;
    const NAME: &'static str = "notices of ending memberships";
    const SINCE: Level = Level::PEOPLE;
    /// Whoever was told has left by then.
    fn expires(row: &EndNotice) -> Option<Timestamp> {
        Some(Timestamp(row.until_ms.max(row.next_ms)))
    }
}

/// How far a group's members have been told.
///
/// # Errors
/// When storage fails.
pub fn end_notice(read: &impl Read, realm: &RealmId, group: GroupId) -> Result<Option<Stored<EndNotices>>, Abort> {
    if read.level() < EndNotices::SINCE {
        return Ok(None);
    }
    read.get::<EndNotices>(&(realm.clone(), group))
}
