//! The records of review campaigns, in which somebody confirms or withdraws each access. They are run in `woad-authorization`.

use raft_store_core::{Level, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::role::Holder;
use crate::tables;

/// A campaign about the roles of an application, or the members of a group. Times are cluster time in ms.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[expect(clippy::struct_excessive_bools, reason = "a stored record: new flags are new tags")]
pub struct Review {
    /// For people.
    #[prost(string, tag = "1")]
    pub name: String,
    /// The client whose roles are reviewed; empty: those of the realm, unless there is a group.
    #[prost(string, tag = "2")]
    pub application: String,
    /// The group whose members are reviewed.
    #[prost(bytes = "vec", tag = "3")]
    pub group: Vec<u8>,
    /// Whether what nobody has confirmed by the end is withdrawn.
    #[prost(bool, tag = "4")]
    pub withdraws_unanswered: bool,
    /// When it was asked for.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When its list was complete; zero: it is being made.
    #[prost(uint64, tag = "6")]
    pub opened_ms: u64,
    /// Until when there are answers.
    #[prost(uint64, tag = "7")]
    pub ends_ms: u64,
    /// When all was done that follows from its end; zero: not yet.
    #[prost(uint64, tag = "8")]
    pub closed_ms: u64,
    /// When the record goes.
    #[prost(uint64, tag = "9")]
    pub kept_until_ms: u64,
    /// Whether it was cancelled, at `closed_ms`. This field and the following ones are written from cluster level 4 on.
    #[prost(bool, tag = "10")]
    pub cancelled: bool,
    /// Whether it was under way at the point of a restore, which may have lost answers.
    #[prost(bool, tag = "11")]
    pub restored: bool,
    /// How many unanswered items are not revoked until an administrator approves; zero: the campaign is not held.
    #[prost(uint64, tag = "12")]
    pub held: u64,
    /// Whether an administrator has approved revoking the unanswered items.
    #[prost(bool, tag = "13")]
    pub approved: bool,
    /// How many users the unanswered items affected when the campaign was last held.
    #[prost(uint64, tag = "14")]
    pub held_users: u64,
}

/// Campaigns by realm and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Reviews;

impl Table for Reviews {
    type Key = (RealmId, u64);
    type Row = Review;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REVIEWS;
    const NAME: &'static str = "review campaigns";
    const SINCE: Level = Level::PEOPLE;

    fn expires(row: &Review) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms))
    }
}

/// One access in a campaign.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ReviewItem {
    /// `kept` or `withdrawn`; empty: nobody has answered.
    #[prost(string, tag = "1")]
    pub answer: String,
    /// The person who answered; empty: an operator or a client did, or the campaign's end.
    #[prost(bytes = "vec", tag = "2")]
    pub by: Vec<u8>,
    /// When, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub at_ms: u64,
    /// When the record goes.
    #[prost(uint64, tag = "4")]
    pub kept_until_ms: u64,
}

/// Items by realm, campaign, holder, and role, which is empty for a membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReviewItems;

impl Table for ReviewItems {
    type Key = (RealmId, u64, Holder, String);
    type Row = ReviewItem;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REVIEW_ITEMS;
    const NAME: &'static str = "items of review campaigns";
    const SINCE: Level = Level::PEOPLE;

    fn expires(row: &ReviewItem) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms))
    }
}
