//! Rotation of the cluster key and the CA, modelled as desired state (store.md 22). Rows describe the target, every
//! member confirms its progress, and the leader advances once all have confirmed.
//!
//! Cluster key: every data key is wrapped with both the old and the new key. Each member stores the new key in its file
//! and confirms that. Once all have, the old wrappings are removed and a new data key is used for sealing. CA: both CAs
//! are trusted, and each member confirms that. Then the new CA issues certificates, and each member confirms that it
//! presents one. Then the old CA is no longer trusted. While the CA is being rotated, no member sends the new cluster
//! key to another, because anyone holding the old CA's key could request it.

use data_encoding::HEXLOWER;
use prost::Message;
use raft_store_core::{Abort, Marker, MarkerId, Read, Sealed, Table, TableId, Tx};
use rustls_pki_types::CertificateDer;

use super::ca::{CaPin, ClusterCa};
use super::cluster_key::{ClusterKey, ClusterKeyId};
use super::cluster_record::{self, ClusterRecord};
use super::keyring::{self, DataKeys, Wrapping};
use super::{earlier_keys, events};

/// The table of rotations in progress, with one row per target.
pub struct Rotations;

/// The stored fields of a rotation in progress.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct RotationRow {
    /// The ID of the new cluster key.
    #[prost(bytes = "vec", tag = "1")]
    pub cluster_key: Vec<u8>,
    /// The node that generated the new key, and is the first to have it.
    #[prost(uint64, tag = "2")]
    pub holder: u64,
    /// The new CA's certificate (DER).
    #[prost(bytes = "vec", tag = "3")]
    pub ca_certificate: Vec<u8>,
    /// The new CA's private key (PKCS #8), sealed.
    #[prost(bytes = "vec", tag = "4")]
    pub ca_key_sealed: Vec<u8>,
    /// Whether the new CA already issues certificates.
    #[prost(bool, tag = "5")]
    pub issues: bool,
    /// The nodes that the rotation does not wait for, because an operator chose to leave them behind.
    #[prost(uint64, repeated, tag = "6")]
    pub excused: Vec<u64>,
    /// The cluster time at which the rotation started, in ms.
    #[prost(uint64, tag = "7")]
    pub since_ms: u64,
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
pub enum What {
    /// The cluster key.
    ClusterKey,
    /// The CA.
    Authority,
}

impl What {
    const fn key(self) -> u32 {
        match self {
            Self::ClusterKey => 1,
            Self::Authority => 2,
        }
    }

    /// Returns the name shown to operators, which is also the subject of audit events.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ClusterKey => "cluster key",
            Self::Authority => "authority",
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
    pub trusts: Vec<Vec<u8>>,
    /// The pin of the CA that issued the node's certificate.
    #[prost(bytes = "vec", tag = "3")]
    pub presents: Vec<u8>,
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
pub struct UnderWay;

/// Returns the rotation in progress for a target, if there is one.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn running(read: &impl Read, what: What) -> Result<Option<RotationRow>, Abort> {
    Ok(read.get::<Rotations>(&what.key())?.map(|stored| stored.row))
}

/// Returns the rotation progress that a node has confirmed.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn confirmation(read: &impl Read, node: u64) -> Result<ConfirmationRow, Abort> {
    Ok(read.get::<Confirmations>(&node)?.map(|stored| stored.row).unwrap_or_default())
}

/// Returns whether a node has confirmed the rotation's current phase.
fn follows(row: &RotationRow, what: What, noted: &ConfirmationRow) -> bool {
    match what {
        What::ClusterKey => noted.cluster_key == row.cluster_key,
        What::Authority => {
            let pin = CaPin::of(&CertificateDer::from(row.ca_certificate.as_slice())).map(|pin| pin.0.to_vec());
            let Some(pin) = pin else { return false };
            if row.issues { noted.presents == pin } else { noted.trusts.contains(&pin) }
        }
    }
}

/// Returns the nodes among `nodes` that the rotation is still waiting for.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn awaited(read: &impl Read, what: What, row: &RotationRow, nodes: &[u64]) -> Result<Vec<u64>, Abort> {
    let mut out = Vec::new();
    for node in nodes.iter().filter(|node| !row.excused.contains(node)) {
        if !follows(row, what, &confirmation(read, *node)?) {
            out.push(*node);
        }
    }
    Ok(out)
}

/// Returns the CAs to trust, with the issuing CA first.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn trusted(read: &impl Read) -> Result<Vec<CertificateDer<'static>>, Abort> {
    let Some(record) = cluster_record::get(read)? else { return Ok(Vec::new()) };
    let mut out = vec![record.ca_certificate];
    if let Some(row) = running(read, What::Authority)? {
        let at = usize::from(!row.issues);
        out.insert(at, CertificateDer::from(row.ca_certificate));
    }
    Ok(out)
}

/// Loads the issuing CA, with its private key.
///
/// # Errors
/// An [`Abort`] when the node is sealed or the record was tampered with. The caller must propagate it.
pub fn issuing(read: &impl Read) -> Result<Option<ClusterCa>, Abort> {
    match running(read, What::Authority)?.filter(|row| row.issues) {
        Some(row) => next_authority(read, row).map(Some),
        None => cluster_record::ca(read),
    }
}

fn next_authority(read: &impl Read, row: RotationRow) -> Result<ClusterCa, Abort> {
    let key = read.open::<Rotations>(&What::Authority.key(), &Sealed(row.ca_key_sealed))?;
    let certificate = CertificateDer::from(row.ca_certificate);
    ClusterCa::from_parts(certificate, &key).map_err(|_| Abort::corrupt("next CA"))
}

/// Loads the CA that will remain: the new one during a rotation, and otherwise the current one.
///
/// # Errors
/// An [`Abort`] when the node is sealed or the record was tampered with. The caller must propagate it.
pub fn lasting(read: &impl Read) -> Result<Option<ClusterCa>, Abort> {
    match running(read, What::Authority)? {
        Some(row) => next_authority(read, row).map(Some),
        None => cluster_record::ca(read),
    }
}

fn put(tx: &mut Tx<'_>, what: What, row: RotationRow) -> Result<(), Abort> {
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Rotations>(what.key(), row)?;
    Ok(())
}

/// Starts a CA rotation. Join tokens pin a CA, so all outstanding tokens become invalid.
///
/// # Errors
/// Inner error: [`UnderWay`]; nothing is written then. Outer error: an [`Abort`] when the node is sealed, which the
/// caller must propagate.
pub fn begin_authority(tx: &mut Tx<'_>, next: &ClusterCa) -> Result<Result<(), UnderWay>, Abort> {
    // A new CA that does not issue certificates yet is abandoned in favour of this one.
    if running(tx, What::Authority)?.is_some_and(|row| row.issues) {
        return Ok(Err(UnderWay));
    }
    let Sealed(ca_key_sealed) = tx.seal::<Rotations>(&What::Authority.key(), next.private_key())?;
    let since_ms = tx.now().0;
    let row =
        RotationRow { ca_certificate: next.certificate().to_vec(), ca_key_sealed, since_ms, ..RotationRow::default() };
    put(tx, What::Authority, row)?;
    tx.touch::<JoinTokensNotBefore>(&());
    cluster_record::custody_wanted(tx)?;
    events::record(tx, events::ROTATION_BEGUN, What::Authority.name().to_owned(), format!("ca_pin={}", next.pin()));
    Ok(Ok(()))
}

/// Starts rotating the cluster key from `held` to `key`, which `holder` generated. Each data key gets an additional
/// wrapping. An unfinished rotation's key is abandoned in favour of this one: the old key still opens everything, and
/// so lets every node move to the new one.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn begin_key(
    tx: &mut Tx<'_>,
    held: &ClusterKey,
    key: ClusterKeyId,
    holder: u64,
    wrappings: &[(u32, Wrapping)],
) -> Result<(), Abort> {
    earlier_keys::remember(tx, held)?;
    let given_up = running(tx, What::ClusterKey)?.map(|row| row.cluster_key);
    for (id, wrapping) in wrappings {
        keyring::rewrap(tx, *id, |held| {
            held.retain(|held| Some(&held.cluster_key) != given_up.as_ref());
            held.push(wrapping.clone());
        })?;
    }
    let since_ms = tx.now().0;
    put(tx, What::ClusterKey, RotationRow { cluster_key: key.0.to_vec(), holder, since_ms, ..RotationRow::default() })?;
    cluster_record::custody_wanted(tx)?;
    events::record(tx, events::ROTATION_BEGUN, What::ClusterKey.name().to_owned(), format!("key={key}"));
    Ok(())
}

/// Records a node's progress. Returns whether that changed anything; commit if it did.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn confirm(tx: &mut Tx<'_>, node: u64, row: &ConfirmationRow) -> Result<bool, Abort> {
    if confirmation(tx, node)? == *row {
        return Ok(false);
    }
    let _ = tx.put::<Confirmations>(node, row.clone())?;
    Ok(true)
}

/// Advances the CA rotation to its next phase, if no node is pending. Returns whether it advanced; commit if it did.
///
/// # Errors
/// An [`Abort`] when the node is sealed. The caller must propagate it.
pub fn advance_authority(tx: &mut Tx<'_>, nodes: &[u64]) -> Result<bool, Abort> {
    let Some(row) = running(tx, What::Authority)? else { return Ok(false) };
    if !awaited(tx, What::Authority, &row, nodes)?.is_empty() {
        return Ok(false);
    }
    if row.issues {
        let next = next_authority(tx, row)?;
        let Sealed(sealed) = tx.seal::<ClusterRecord>(&(), next.private_key())?;
        cluster_record::replace_authority(tx, &next, sealed)?;
        tx.delete::<Rotations>(&What::Authority.key())?;
        let detail = format!("ca_pin={}", next.pin());
        events::record(tx, events::ROTATION_ENDED, What::Authority.name().to_owned(), detail);
    } else {
        // Tokens created in the meantime pin the CA that no longer issues certificates.
        tx.touch::<JoinTokensNotBefore>(&());
        put(tx, What::Authority, RotationRow { issues: true, ..row })?;
    }
    Ok(true)
}

/// Finishes the cluster key rotation, if no node is pending and the CA is not being rotated. The old wrappings are
/// removed, and a new data key, which the old cluster key never wrapped, is used for sealing from now on. Returns
/// whether it finished; commit if it did.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn end_key(tx: &mut Tx<'_>, nodes: &[u64], data_key: u32, wrapping: &Wrapping) -> Result<bool, Abort> {
    let Some(row) = running(tx, What::ClusterKey)? else { return Ok(false) };
    let changing = running(tx, What::Authority)?.is_some();
    if changing
        || wrapping.cluster_key != row.cluster_key
        || !awaited(tx, What::ClusterKey, &row, nodes)?.is_empty()
        || tx.get::<DataKeys>(&data_key)?.is_some()
    {
        return Ok(false);
    }
    keyring::only_under(tx, &row.cluster_key, data_key)?;
    keyring::add(tx, data_key, wrapping)?;
    tx.delete::<Rotations>(&What::ClusterKey.key())?;
    let detail = format!("key={}", HEXLOWER.encode(&row.cluster_key));
    events::record(tx, events::ROTATION_ENDED, What::ClusterKey.name().to_owned(), detail);
    Ok(true)
}

/// Stops waiting for these nodes, which cannot return once the rotations have finished. Returns whether any rotation
/// was in progress; commit if so.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn leave_behind(tx: &mut Tx<'_>, nodes: &[u64]) -> Result<bool, Abort> {
    let mut any = false;
    for what in [What::ClusterKey, What::Authority] {
        if let Some(mut row) = running(tx, what)? {
            row.excused.extend(nodes);
            row.excused.sort_unstable();
            row.excused.dedup();
            put(tx, what, row)?;
            let left = nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(",");
            events::record(tx, events::ROTATION_FORCED, what.name().to_owned(), format!("left_behind={left}"));
            any = true;
        }
    }
    Ok(any)
}

/// Discards all rotations, because a new incarnation starts with the keys that its only node holds.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub(super) fn forget(tx: &mut Tx<'_>) -> Result<(), Abort> {
    for what in [What::ClusterKey, What::Authority] {
        tx.delete::<Rotations>(&what.key())?;
    }
    tx.touch::<JoinTokensNotBefore>(&());
    Ok(())
}
