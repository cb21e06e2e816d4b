//! Verified answers of institutes, between the form that another site posts and the request that has our cookies.

use raft_store_core::{Level, Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::opaque::TokenHash;
use crate::tables;

/// An answer's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PostedAnswer {
    /// What it says, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub sealed: Vec<u8>,
    /// When it ends, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
}

/// Answers by realm and the hash of a token that is good once.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PostedAnswers;

impl Table for PostedAnswers {
    type Key = (RealmId, TokenHash);
    type Row = PostedAnswer;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::POSTED_ANSWERS;
    const NAME: &'static str = "posted answers";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &PostedAnswer) -> Option<Timestamp> {
        Some(Timestamp(row.ends_ms))
    }
}
