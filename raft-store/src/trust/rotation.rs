//! Rotation of the cluster key and the CA, modelled as desired state (docs/internals/store.md, rule 22). Rows describe
//! the target, every member confirms its progress, and the leader advances once all have confirmed.
//!
//! Cluster key: every data key is wrapped with both the old and the new key. Each member stores the new key in its file
//! and confirms that. Once all have, the old wrappings are removed and a new data key is used for sealing. CA: both CAs
//! are trusted, and each member confirms that. Then the new CA issues certificates, and each member confirms that it
//! presents one. Then the old CA is no longer trusted. While the CA is being rotated, no member sends the new cluster
//! key to another, because anyone holding the old CA's key could request it.

use data_encoding::HEXLOWER;
use prost::Message;
use raft_store_core::{AbortError, Marker, MarkerId, Read, SealedValue, Table, TableId, Tx};
use rustls_pki_types::CertificateDer;

use super::ca::{CaPin, ClusterCa};
use super::cluster_key::{ClusterKey, ClusterKeyId};
use super::cluster_record::{self, ClusterRecord};
use super::keyring::{self, DataKeys, WrappedKey};
use super::{earlier_keys, events};

/// The table of rotations in progress, with one row per target.
pub struct Rotations;

/// The stored fields of a rotation in progress.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RotationRow {
    /// The ID of the new cluster key.
    #[prost(bytes = "vec", tag = "1")]
    pub cluster_key_id: Vec<u8>,
    /// The node that generated the new key, and is the first to have it.
    #[prost(uint64, tag = "2")]
    pub key_holder_node: u64,
    /// The new CA's certificate (DER).
    #[prost(bytes = "vec", tag = "3")]
    pub ca_certificate: Vec<u8>,
    /// The new CA's private key (PKCS #8), sealed.
    #[prost(bytes = "vec", tag = "4")]
    pub ca_key_sealed: Vec<u8>,
    /// Whether the new CA already issues certificates.
    #[prost(bool, tag = "5")]
    pub is_issuing: bool,
    /// The nodes that the rotation does not wait for, because an operator chose to leave them behind.
    #[prost(uint64, repeated, tag = "6")]
    pub skipped_nodes: Vec<u64>,
    /// The cluster time at which the rotation started, in ms.
    #[prost(uint64, tag = "7")]
    pub started_ms: u64,
}

impl Table for Rotations {
    type Key = u32;
    type Row = RotationRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(13);
    const NAME: &'static str = "rotations";
}

/// The target of a rotation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RotationTarget {
    /// The key that wraps the data keys.
    ClusterKey,
    /// The CA that issues the nodes' certificates.
    Ca,
}

impl RotationTarget {
    const fn key(self) -> u32 {
        match self {
            Self::ClusterKey => 1,
            Self::Ca => 2,
        }
    }

    /// Returns the name shown to operators, which is also the subject of audit events.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ClusterKey => "cluster key",
            Self::Ca => "authority",
        }
    }
}

/// The table of each node's rotation progress, by node ID.
pub struct Confirmations;

/// The rotation progress that a node has confirmed.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ConfirmationRow {
    /// The ID of the cluster key in the node's file.
    #[prost(bytes = "vec", tag = "1")]
    pub cluster_key: Vec<u8>,
    /// The pins of the CAs that the node trusts.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub trusted_pins: Vec<Vec<u8>>,
    /// The pin of the CA that issued the node's certificate.
    #[prost(bytes = "vec", tag = "3")]
    pub issuer_pin: Vec<u8>,
}

impl Table for Confirmations {
    type Key = u64;
    type Row = ConfirmationRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(14);
    const NAME: &'static str = "rotation_confirmations";
}

/// A marker that invalidates all join tokens created before it was last touched.
pub struct JoinTokensNotBefore;

impl Marker for JoinTokensNotBefore {
    type Key = ();
    const ID: MarkerId = MarkerId(1);
}

/// A CA that is to replace the current one already issues certificates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a CA rotation is already in progress")]
pub struct RotationInProgressError;

/// Returns the rotation in progress for a target, if there is one.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn find_in_progress(read: &dyn Read, target: RotationTarget) -> Result<Option<RotationRow>, AbortError> {
    Ok(read.get::<Rotations>(&target.key())?.map(|stored| stored.row))
}

/// Returns the rotation progress that a node has confirmed.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn load_confirmation(read: &dyn Read, node: u64) -> Result<ConfirmationRow, AbortError> {
    Ok(read.get::<Confirmations>(&node)?.map_or_default(|stored| stored.row))
}

/// Returns whether a node has confirmed the rotation's current phase.
fn has_confirmed(row: &RotationRow, target: RotationTarget, confirmed: &ConfirmationRow) -> bool {
    match target {
        RotationTarget::ClusterKey => confirmed.cluster_key == row.cluster_key_id,
        RotationTarget::Ca => {
            let pin =
                CaPin::from_certificate(&CertificateDer::from(row.ca_certificate.as_slice())).map(|pin| pin.0.to_vec());
            let Some(pin) = pin else { return false };
            if row.is_issuing { confirmed.issuer_pin == pin } else { confirmed.trusted_pins.contains(&pin) }
        }
    }
}

/// Returns the nodes among `nodes` that the rotation is still waiting for.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn pending_nodes(
    read: &dyn Read,
    target: RotationTarget,
    row: &RotationRow,
    nodes: &[u64],
) -> Result<Vec<u64>, AbortError> {
    let mut out = Vec::new();
    for node in nodes.iter().filter(|node| !row.skipped_nodes.contains(node)) {
        if !has_confirmed(row, target, &load_confirmation(read, *node)?) {
            out.push(*node);
        }
    }
    Ok(out)
}

/// Returns the CAs to trust, with the issuing CA first.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn trusted_cas(read: &dyn Read) -> Result<Vec<CertificateDer<'static>>, AbortError> {
    let Some(record) = cluster_record::get(read)? else { return Ok(Vec::new()) };
    let mut out = vec![record.ca_certificate];
    if let Some(row) = find_in_progress(read, RotationTarget::Ca)? {
        let position = usize::from(!row.is_issuing);
        out.insert(position, CertificateDer::from(row.ca_certificate));
    }
    Ok(out)
}

/// Loads the issuing CA, with its private key.
///
/// # Errors
/// An [`AbortError`] when the node is sealed or the record was tampered with. The caller must propagate it.
pub fn load_issuing_ca(read: &dyn Read) -> Result<Option<ClusterCa>, AbortError> {
    match find_in_progress(read, RotationTarget::Ca)?.filter(|row| row.is_issuing) {
        Some(row) => load_next_ca(read, row).map(Some),
        None => cluster_record::load_ca(read),
    }
}

fn load_next_ca(read: &dyn Read, row: RotationRow) -> Result<ClusterCa, AbortError> {
    let key = read.unseal::<Rotations>(&RotationTarget::Ca.key(), &SealedValue(row.ca_key_sealed))?;
    let certificate = CertificateDer::from(row.ca_certificate);
    ClusterCa::from_parts(certificate, &key).map_err(|_| AbortError::corrupt("next CA"))
}

/// Loads the CA that will remain: the new one during a rotation, and otherwise the current one.
///
/// # Errors
/// An [`AbortError`] when the node is sealed or the record was tampered with. The caller must propagate it.
pub fn load_final_ca(read: &dyn Read) -> Result<Option<ClusterCa>, AbortError> {
    match find_in_progress(read, RotationTarget::Ca)? {
        Some(row) => load_next_ca(read, row).map(Some),
        None => cluster_record::load_ca(read),
    }
}

fn put_rotation(tx: &mut Tx<'_>, target: RotationTarget, row: RotationRow) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Rotations>(target.key(), row)?;
    Ok(())
}

/// Starts a CA rotation. Join tokens pin a CA, so all outstanding tokens become invalid.
///
/// # Errors
/// Inner error: [`RotationInProgressError`]; nothing is written then. Outer error: an [`AbortError`] when the node is
/// sealed, which the caller must propagate.
pub fn begin_ca_rotation(
    tx: &mut Tx<'_>,
    next_ca: &ClusterCa,
) -> Result<Result<(), RotationInProgressError>, AbortError> {
    // A new CA that does not issue certificates yet is abandoned in favour of this one.
    if find_in_progress(tx, RotationTarget::Ca)?.is_some_and(|row| row.is_issuing) {
        return Ok(Err(RotationInProgressError));
    }
    let SealedValue(ca_key_sealed) = tx.seal::<Rotations>(&RotationTarget::Ca.key(), next_ca.private_key())?;
    let started_ms = tx.now().0;
    let row = RotationRow {
        ca_certificate: next_ca.certificate().to_vec(),
        ca_key_sealed,
        started_ms,
        ..RotationRow::default()
    };
    put_rotation(tx, RotationTarget::Ca, row)?;
    tx.touch::<JoinTokensNotBefore>(&());
    cluster_record::reset_custody(tx)?;
    events::record(
        tx,
        events::ROTATION_STARTED,
        RotationTarget::Ca.name().to_owned(),
        format!("ca_pin={}", next_ca.pin()),
    );
    Ok(Ok(()))
}

/// Starts rotating the cluster key from `current` to `key`, which `holder` generated. Each data key gets an additional
/// wrapping. An unfinished rotation's key is abandoned in favour of this one: the old key still opens everything, and
/// so lets every node move to the new one.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn begin_key_rotation(
    tx: &mut Tx<'_>,
    current: &ClusterKey,
    key: ClusterKeyId,
    holder: u64,
    wrappings: &[(u32, WrappedKey)],
) -> Result<(), AbortError> {
    earlier_keys::archive(tx, current)?;
    let abandoned_key = find_in_progress(tx, RotationTarget::ClusterKey)?.map(|row| row.cluster_key_id);
    for (id, wrapping) in wrappings {
        keyring::rewrap(tx, *id, |current| {
            current.retain(|current| Some(&current.cluster_key) != abandoned_key.as_ref());
            current.push(wrapping.clone());
        })?;
    }
    let started_ms = tx.now().0;
    put_rotation(
        tx,
        RotationTarget::ClusterKey,
        RotationRow { cluster_key_id: key.0.to_vec(), key_holder_node: holder, started_ms, ..RotationRow::default() },
    )?;
    cluster_record::reset_custody(tx)?;
    events::record(tx, events::ROTATION_STARTED, RotationTarget::ClusterKey.name().to_owned(), format!("key={key}"));
    Ok(())
}

/// Records a node's progress. If the node was skipped, the rotations wait for it again: it counts towards the quorum,
/// so their later phases must not lock it out. Returns whether anything changed; commit if it did.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn confirm(tx: &mut Tx<'_>, node: u64, row: &ConfirmationRow) -> Result<bool, AbortError> {
    let mut has_changed = load_confirmation(tx, node)? != *row;
    if has_changed {
        let _ = tx.put::<Confirmations>(node, row.clone())?;
    }
    for target in [RotationTarget::ClusterKey, RotationTarget::Ca] {
        if let Some(mut rotation) = find_in_progress(tx, target)?
            && rotation.skipped_nodes.contains(&node)
        {
            rotation.skipped_nodes.retain(|skipped| *skipped != node);
            put_rotation(tx, target, rotation)?;
            has_changed = true;
        }
    }
    Ok(has_changed)
}

/// Advances the CA rotation to its next phase, if no node is pending. Returns whether it advanced; commit if it did.
///
/// # Errors
/// An [`AbortError`] when the node is sealed. The caller must propagate it.
pub fn advance_ca_rotation(tx: &mut Tx<'_>, nodes: &[u64]) -> Result<bool, AbortError> {
    let Some(row) = find_in_progress(tx, RotationTarget::Ca)? else { return Ok(false) };
    if !pending_nodes(tx, RotationTarget::Ca, &row, nodes)?.is_empty() {
        return Ok(false);
    }
    if row.is_issuing {
        let next_ca = load_next_ca(tx, row)?;
        let SealedValue(sealed) = tx.seal::<ClusterRecord>(&(), next_ca.private_key())?;
        cluster_record::replace_ca(tx, &next_ca, sealed)?;
        tx.delete::<Rotations>(&RotationTarget::Ca.key())?;
        let detail = format!("ca_pin={}", next_ca.pin());
        events::record(tx, events::ROTATION_ENDED, RotationTarget::Ca.name().to_owned(), detail);
    } else {
        // Tokens created in the meantime pin the CA that no longer issues certificates.
        tx.touch::<JoinTokensNotBefore>(&());
        put_rotation(tx, RotationTarget::Ca, RotationRow { is_issuing: true, ..row })?;
    }
    Ok(true)
}

/// Finishes the cluster key rotation, if no node is pending and the CA is not being rotated. The old wrappings are
/// removed, and a new data key, which the old cluster key never wrapped, is used for sealing from now on. Returns
/// whether it finished; commit if it did.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn finish_key_rotation(
    tx: &mut Tx<'_>,
    nodes: &[u64],
    data_key: u32,
    wrapping: &WrappedKey,
) -> Result<bool, AbortError> {
    let Some(row) = find_in_progress(tx, RotationTarget::ClusterKey)? else { return Ok(false) };
    let is_rotating_ca = find_in_progress(tx, RotationTarget::Ca)?.is_some();
    if is_rotating_ca
        || wrapping.cluster_key != row.cluster_key_id
        || !pending_nodes(tx, RotationTarget::ClusterKey, &row, nodes)?.is_empty()
        || tx.get::<DataKeys>(&data_key)?.is_some()
    {
        return Ok(false);
    }
    keyring::retain_wrappings(tx, &row.cluster_key_id, data_key)?;
    keyring::add(tx, data_key, wrapping)?;
    tx.delete::<Rotations>(&RotationTarget::ClusterKey.key())?;
    let detail = format!("key={}", HEXLOWER.encode(&row.cluster_key_id));
    events::record(tx, events::ROTATION_ENDED, RotationTarget::ClusterKey.name().to_owned(), detail);
    Ok(true)
}

/// Makes all rotations stop waiting for those of `nodes` that one of them is waiting for. They cannot return once the
/// rotations have finished. Returns these nodes; commit if there are any.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn skip_pending_nodes(tx: &mut Tx<'_>, nodes: &[u64]) -> Result<Vec<u64>, AbortError> {
    let (mut rotations, mut skipped) = (Vec::new(), Vec::new());
    for target in [RotationTarget::ClusterKey, RotationTarget::Ca] {
        if let Some(row) = find_in_progress(tx, target)? {
            skipped.extend(pending_nodes(tx, target, &row, nodes)?);
            rotations.push((target, row));
        }
    }
    if skipped.is_empty() {
        return Ok(skipped);
    }
    skipped.sort_unstable();
    skipped.dedup();
    let list = skipped.iter().map(ToString::to_string).collect::<Vec<_>>().join(",");
    for (target, mut row) in rotations {
        row.skipped_nodes.extend(&skipped);
        row.skipped_nodes.sort_unstable();
        row.skipped_nodes.dedup();
        put_rotation(tx, target, row)?;
        events::record(tx, events::ROTATION_FORCED, target.name().to_owned(), format!("left_behind={list}"));
    }
    Ok(skipped)
}

/// Discards all rotations, because a new incarnation starts with the keys that its only node holds.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub(super) fn clear_all(tx: &mut Tx<'_>) -> Result<(), AbortError> {
    for target in [RotationTarget::ClusterKey, RotationTarget::Ca] {
        tx.delete::<Rotations>(&target.key())?;
    }
    tx.touch::<JoinTokensNotBefore>(&());
    Ok(())
}

#[cfg(test)]
mod tests {
    use raft_store_core::TxDecision;
    use raft_store_core::memory::MemoryStore;

    use super::*;
    use crate::trust::testing::NOW;

    #[test]
    fn only_nodes_that_a_rotation_is_waiting_for_are_skipped() {
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let skip = || store.run(|tx| skip_pending_nodes(tx, &[2, 3]).map(TxDecision::Commit)).unwrap();
        assert!(skip().is_empty(), "no rotation is in progress");
        let key = vec![7; 8];
        let start_rotation = |tx: &mut Tx<'_>| {
            let row = RotationRow { cluster_key_id: key.clone(), ..RotationRow::default() };
            put_rotation(tx, RotationTarget::ClusterKey, row)?;
            confirm(tx, 2, &ConfirmationRow { cluster_key: key.clone(), ..ConfirmationRow::default() })
        };
        store.run(|tx| start_rotation(tx).map(TxDecision::Commit)).unwrap();
        assert_eq!(skip(), [3]);
        let row = store.with_view(|view| find_in_progress(view, RotationTarget::ClusterKey)).unwrap().unwrap();
        assert_eq!(row.skipped_nodes, [3]);
    }

    #[test]
    fn rotations_wait_again_for_a_skipped_node_that_confirms() {
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let targets = [RotationTarget::ClusterKey, RotationTarget::Ca];
        let row = RotationRow { cluster_key_id: vec![7; 8], skipped_nodes: vec![2, 3], ..RotationRow::default() };
        for target in targets {
            store.run(|tx| put_rotation(tx, target, row.clone()).map(TxDecision::Commit)).unwrap();
        }
        let confirm_no_progress =
            || store.run(|tx| confirm(tx, 3, &ConfirmationRow::default()).map(TxDecision::Commit)).unwrap();
        assert!(confirm_no_progress());
        for target in targets {
            let row = store.with_view(|view| find_in_progress(view, target)).unwrap().unwrap();
            assert_eq!(store.with_view(|view| pending_nodes(view, target, &row, &[2, 3])).unwrap(), [3]);
        }
        assert!(!confirm_no_progress());
    }
}
