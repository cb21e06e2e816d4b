//! The records that are stored alongside the audit chains.

use prost::Message;
use raft_store_core::{Table, TableId};

use crate::tables;

/// The cluster's key for signing checkpoints, which is used for nothing else. It is stored under the empty key.
pub struct AuditKeys;

/// The record of the checkpoint signing key.
#[derive(Clone, PartialEq, Eq, Message)]
#[prost(skip_debug)]
pub struct AuditKey {
    /// The key ID.
    #[prost(string, tag = "1")]
    pub kid: String,
    /// The public key as a JWK.
    #[prost(string, tag = "2")]
    pub public_jwk: String,
    /// The private key as PKCS#8, sealed.
    #[prost(bytes = "vec", tag = "3")]
    pub private_key: Vec<u8>,
}

impl std::fmt::Debug for AuditKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("AuditKey").field("kid", &self.kid).finish_non_exhaustive()
    }
}

impl Table for AuditKeys {
    type Key = ();
    type Row = AuditKey;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUDIT_KEYS;
    const NAME: &'static str = "audit keys";
}

/// The newest checkpoint of each chain, by chain name.
pub struct Checkpoints;

/// A signed head of a chain.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct Checkpoint {
    /// The number of events that it covers.
    #[prost(uint64, tag = "1")]
    pub count: u64,
    /// The time of the checkpoint, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
    /// The signed head, as a compact JWS.
    #[prost(string, tag = "3")]
    pub jws: String,
}

impl Table for Checkpoints {
    type Key = String;
    type Row = Checkpoint;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUDIT_CHECKPOINTS;
    const NAME: &'static str = "audit checkpoints";
}

/// The retention of each chain, by chain name. A chain without a record is kept forever.
pub struct Retentions;

/// The retention of a chain.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct Retention {
    /// The number of days for which events are kept.
    #[prost(uint32, tag = "1")]
    pub keep_days: u32,
}

impl Table for Retentions {
    type Key = String;
    type Row = Retention;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUDIT_RETENTIONS;
    const NAME: &'static str = "audit retention";
}
