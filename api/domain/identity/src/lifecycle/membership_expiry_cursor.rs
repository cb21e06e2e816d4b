//! Tracks which members of a group have been notified that their membership expires.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Table, TableId, Timestamp};

use crate::ids::{GroupId, RealmId};
use crate::tables;

/// The progress of a group's expiry notices: all members whose membership expires up to some time have been notified.
/// Notifying them takes several steps, each of which resumes where the last one stopped.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ExpiryNotice {
    /// All members whose membership expires up to this time have been notified. In milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub notified_until_ms: u64,
    /// The expiry up to which members are being notified now; zero if none are.
    #[prost(uint64, tag = "2")]
    pub notifying_until_ms: u64,
    /// The last member examined.
    #[prost(bytes = "vec", tag = "3")]
    pub last_member: Vec<u8>,
    /// The number of members notified in the current run.
    #[prost(uint32, tag = "4")]
    pub notified_count: u32,
    /// The first few of those members, for the email to the group's managers.
    #[prost(bytes = "vec", repeated, tag = "5")]
    pub first_notified: Vec<Vec<u8>>,
}

/// Notices by realm and group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExpiryNotices;

impl Table for ExpiryNotices {
    type Key = (RealmId, GroupId);
    type Row = ExpiryNotice;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::EXPIRY_NOTICES;
    const NAME: &'static str = "notices of ending memberships";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    /// By then, the memberships of all notified members have expired.
    fn expires(row: &ExpiryNotice) -> Option<Timestamp> {
        Some(Timestamp(row.notified_until_ms.max(row.notifying_until_ms)))
    }
}

/// Returns the progress of a group's expiry notices.
///
/// # Errors
/// When storage fails.
pub fn load_expiry_notice(
    read: &dyn Read,
    realm: &RealmId,
    group: GroupId,
) -> Result<Option<StoredRecord<ExpiryNotices>>, AbortError> {
    if read.level() < ExpiryNotices::SINCE {
        return Ok(None);
    }
    read.get::<ExpiryNotices>(&(realm.clone(), group))
}
