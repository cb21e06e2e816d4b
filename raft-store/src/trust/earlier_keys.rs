//! Cluster keys that a rotation has replaced. Only they open the backups made while they were in use, so each new
//! recovery bundle includes them. They no longer wrap any data key, and open nothing that was written later.

use prost::Message;
use raft_store_core::{AbortError, ClusterLevel, Read, SealedValue, Table, TableId, Tx, View};

use super::cluster_key::ClusterKey;

/// The table of replaced cluster keys, by key ID.
pub struct EarlierKeys;

/// The stored fields of a replaced cluster key.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct EarlierKeyRow {
    /// The key, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub sealed_key: Vec<u8>,
    /// The cluster time at which its rotation started, in ms.
    #[prost(uint64, tag = "2")]
    pub replaced_ms: u64,
}

impl Table for EarlierKeys {
    type Key = u64;
    type Row = EarlierKeyRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(15);
    const NAME: &'static str = "earlier_cluster_keys";
    const SINCE: ClusterLevel = ClusterLevel::BACKUPS;
}

/// Archives a key that is being replaced. If the cluster level is too low, nothing is written; the bundle that is
/// issued now still contains the key.
///
/// # Errors
/// An [`AbortError`] when the node is sealed. The caller must propagate it.
pub fn archive(tx: &mut Tx<'_>, key: &ClusterKey) -> Result<(), AbortError> {
    if tx.level() < EarlierKeys::SINCE {
        return Ok(());
    }
    let id = u64::from_be_bytes(key.id().0);
    let SealedValue(sealed_key) = tx.seal::<EarlierKeys>(&id, key.expose())?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<EarlierKeys>(id, EarlierKeyRow { sealed_key, replaced_ms: tx.now().0 })?;
    Ok(())
}

/// Returns all earlier keys, the most recently replaced first.
///
/// # Errors
/// An [`AbortError`] when the node is sealed or a key was tampered with. The caller must propagate it.
pub fn list(view: &View<'_>) -> Result<Vec<ClusterKey>, AbortError> {
    let mut rows = view.scan::<EarlierKeys>(&(), None, usize::MAX)?;
    rows.sort_by_key(|stored| std::cmp::Reverse(stored.row.replaced_ms));
    let decrypt = |stored: &raft_store_core::StoredRecord<EarlierKeys>| {
        let plaintext = view.unseal::<EarlierKeys>(&stored.key, &SealedValue(stored.row.sealed_key.clone()))?;
        ClusterKey::from_bytes(&plaintext).ok_or_else(|| AbortError::corrupt("earlier cluster key"))
    };
    rows.iter().map(decrypt).collect()
}
