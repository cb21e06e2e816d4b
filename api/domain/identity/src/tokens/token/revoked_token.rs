//! The IDs of revoked tokens, kept until the tokens expire.

use raft_store_core::{Table, TableId, Timestamp};

use crate::ids::RealmId;
use crate::tables;

/// How long a revocation is kept after the token's expiry, in seconds: the maximum skew of cluster time.
pub const SKEW_SECONDS: u64 = 60;

/// The stored record of a revocation.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RevokedToken {
    /// The client that the token was issued to; empty if the token was revoked by its ID.
    #[prost(string, tag = "1")]
    pub client_id: String,
    /// When the record may be deleted, in ms of cluster time.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
    /// Time of revocation, in ms of cluster time.
    #[prost(uint64, tag = "3")]
    pub revoked_ms: u64,
}

/// Revoked tokens by realm and `jti`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RevokedTokens;

impl Table for RevokedTokens {
    type Key = (RealmId, String);
    type Row = RevokedToken;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REVOKED_TOKENS;
    const NAME: &'static str = "revoked tokens";
    const WRITABLE_WHEN_DISK_FULL: bool = true;
    fn expires(row: &RevokedToken) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}
