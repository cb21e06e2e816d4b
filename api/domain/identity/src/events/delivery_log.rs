//! The stored records of the requests that were sent to webhooks and Shared Signals streams. They are keyed by the
//! subscription's [`provisioning_key`](super::subscription::provisioning_key).

use raft_store_core::{ClusterLevel, DAY_MS, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::tables;

/// How long a record is kept.
const RETENTION_MS: u64 = 14 * DAY_MS;

/// One attempt to deliver an event.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Delivery {
    /// The time of the attempt, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub sent_ms: u64,
    /// The event's position in the audit log.
    #[prost(uint64, tag = "2")]
    pub position: u64,
    /// The event's name.
    #[prost(string, tag = "3")]
    pub event: String,
    /// The result: `accepted`, `rejected` or `failed`.
    #[prost(string, tag = "4")]
    pub result: String,
    /// The response's status and, for an error, its first line; or the reason why there was no response.
    #[prost(string, tag = "5")]
    pub response: String,
    /// How long the request took, in milliseconds.
    #[prost(uint64, tag = "6")]
    pub duration_ms: u64,
}

/// The latest attempts by realm, subscription and sequence number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecentDeliveries;

impl Table for RecentDeliveries {
    type Key = (RealmId, String, u64);
    type Row = Delivery;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::RECENT_DELIVERIES;
    const NAME: &'static str = "recent deliveries";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn expires(row: &Delivery) -> Option<Timestamp> {
        Some(Timestamp(row.sent_ms + RETENTION_MS))
    }
}

/// Events that were skipped because the endpoint rejected them, by realm, subscription and position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RejectedEvents;

impl Table for RejectedEvents {
    type Key = (RealmId, String, u64);
    type Row = Delivery;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REJECTED_EVENTS;
    const NAME: &'static str = "rejected events";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn expires(row: &Delivery) -> Option<Timestamp> {
        Some(Timestamp(row.sent_ms + RETENTION_MS))
    }
}
