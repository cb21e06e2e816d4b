//! The records of access reviews, in which a reviewer confirms or revokes each access. Reviews are run in
//! `woad-authorization`.

use raft_store_core::{ClusterLevel, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::mentions::MentionIndex;
use crate::tables;
use crate::users::admin_role::RoleHolder;

/// An access review of an application's roles or of a group's members. Times are cluster time in ms.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[expect(clippy::struct_excessive_bools, reason = "a stored record: new flags are new tags")]
pub struct AccessReview {
    /// A human-readable name.
    #[prost(string, tag = "1")]
    pub name: String,
    /// The client whose roles are reviewed. If it is empty and no group is set, the realm roles are reviewed.
    #[prost(string, tag = "2")]
    pub application: String,
    /// The group whose members are reviewed.
    #[prost(bytes = "vec", tag = "3")]
    pub group: Vec<u8>,
    /// Whether access that is still unconfirmed at the deadline is revoked.
    #[prost(bool, tag = "4")]
    pub revokes_unanswered: bool,
    /// When the review was requested.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When the list of items was complete; zero while it is being built.
    #[prost(uint64, tag = "6")]
    pub opened_ms: u64,
    /// The deadline for decisions.
    #[prost(uint64, tag = "7")]
    pub ends_ms: u64,
    /// When all processing after the deadline was finished; zero if it is not finished yet.
    #[prost(uint64, tag = "8")]
    pub closed_ms: u64,
    /// When the record expires.
    #[prost(uint64, tag = "9")]
    pub retained_until_ms: u64,
    /// Whether the review was cancelled, at `closed_ms`. This field and the following ones are written from cluster
    /// level 4 on.
    #[prost(bool, tag = "10")]
    pub cancelled: bool,
    /// Whether the review was in progress at a restore point, so that decisions may have been lost.
    #[prost(bool, tag = "11")]
    pub restored: bool,
    /// The number of unanswered items that are not revoked until an administrator approves; zero if the review is not
    /// on hold.
    #[prost(uint64, tag = "12")]
    pub held_item_count: u64,
    /// Whether an administrator has approved revoking the unanswered items.
    #[prost(bool, tag = "13")]
    pub approved: bool,
    /// The number of users that the unanswered items affected when the review was last put on hold.
    #[prost(uint64, tag = "14")]
    pub held_user_count: u64,
}

/// Access reviews by realm and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AccessReviews;

impl Table for AccessReviews {
    type Key = (RealmId, u64);
    type Row = AccessReview;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REVIEWS;
    const NAME: &'static str = "review campaigns";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

    fn expires(row: &AccessReview) -> Option<Timestamp> {
        Some(Timestamp(row.retained_until_ms))
    }
}

/// One role assignment or membership under review.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ReviewItem {
    /// `kept` or `withdrawn`; empty if there is no decision yet.
    #[prost(string, tag = "1")]
    pub decision: String,
    /// The user who decided; empty if an operator or a client did, or if the deadline passed.
    #[prost(bytes = "vec", tag = "2")]
    pub decided_by: Vec<u8>,
    /// The time of the decision, as cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub decided_at_ms: u64,
    /// When the record expires.
    #[prost(uint64, tag = "4")]
    pub retained_until_ms: u64,
}

/// Review items by realm, review, holder and role. The role is empty for a membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReviewItems;

impl Table for ReviewItems {
    type Key = (RealmId, u64, RoleHolder, String);
    type Row = ReviewItem;
    type Indexes = (MentionIndex<Self>,);
    type Sets = ();
    const ID: TableId = tables::REVIEW_ITEMS;
    const NAME: &'static str = "items of review campaigns";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

    fn expires(row: &ReviewItem) -> Option<Timestamp> {
        Some(Timestamp(row.retained_until_ms))
    }
}
