//! Replay protection for assertions and proofs of possession. Each is accepted only once across all replicas.

use aws_lc_rs::digest::{Context, SHA256};
use raft_store_core::{AbortError, ClusterLevel, Table, TableId, Timestamp, Tx};

use crate::ids::RealmId;
use crate::tables;

/// The record of a used assertion, kept until the assertion expires.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct UsedAssertion {
    /// The time from which the record may be deleted, in milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub(crate) expires_ms: u64,
}

/// Used assertions by realm, and the SHA-256 of signer and `jti`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct UsedAssertions;

impl Table for UsedAssertions {
    type Key = (RealmId, [u8; 32]);
    type Row = UsedAssertion;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::USED_ASSERTIONS;
    const NAME: &'static str = "used assertions";
    const SINCE: ClusterLevel = ClusterLevel(2);
    fn expires(row: &UsedAssertion) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Records the use of a JWT that a client or key signed with this `jti`. Returns `false` if it was already used.
pub(crate) fn mark_used(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    signer: &str,
    jti: &str,
    expires_at: Timestamp,
) -> Result<bool, AbortError> {
    let mut hash = Context::new(&SHA256);
    hash.update(signer.as_bytes());
    // A separator: no signer's name contains this byte.
    hash.update(&[0]);
    hash.update(jti.as_bytes());
    let hash = hash.finish().as_ref().try_into().map_err(|_| AbortError::corrupt("digest"))?;
    let row = UsedAssertion { expires_ms: expires_at.0 };
    Ok(tx.insert::<UsedAssertions>((realm.clone(), hash), row)?.is_ok())
}
