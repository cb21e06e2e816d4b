//! The cluster record: a single row, written by the transaction that creates the cluster.

use prost::Message;
use raft_store_core::{AbortError, Read, SealedValue, Table, TableId, Tx};
use rustls_pki_types::CertificateDer;

use super::ca::ClusterCa;
use super::cluster_id::ClusterId;
use super::cluster_key::ClusterKey;
use super::{events, keyring, rotation, sealer};

/// The table of the cluster record, which has a single row at the empty key.
pub struct ClusterRecord;

/// The stored fields of the cluster record.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct ClusterRow {
    /// The cluster's permanent UUID, as text.
    #[prost(string, tag = "1")]
    pub cluster_id: String,
    /// The cluster time at which the cluster was created, in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// The CA certificate (DER).
    #[prost(bytes = "vec", tag = "3")]
    pub ca_certificate: Vec<u8>,
    /// The CA's private key (PKCS #8), sealed.
    #[prost(bytes = "vec", tag = "4")]
    pub ca_key_sealed: Vec<u8>,
    /// The cluster time at which an operator confirmed custody of the recovery bundle, in ms; 0 if not confirmed yet.
    #[prost(uint64, tag = "5")]
    pub custody_confirmed_ms: u64,
}

impl Table for ClusterRecord {
    type Key = ();
    type Row = ClusterRow;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = TableId(12);
    const NAME: &'static str = "cluster";
}

/// The state already belongs to a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the cluster already exists")]
pub struct ClusterExistsError;

/// The parsed cluster record.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterInfo {
    /// The cluster ID.
    pub id: ClusterId,
    /// The certificate of the CA that issues the nodes' certificates.
    pub ca_certificate: CertificateDer<'static>,
    /// Whether an operator confirmed that the recovery bundle is in safe custody.
    pub custody_confirmed: bool,
}

/// Writes the cluster record, with the CA's key sealed.
///
/// # Errors
/// Inner error: [`ClusterExistsError`]; nothing is written then. Outer error: an [`AbortError`], which the caller must
/// propagate.
pub fn create(tx: &mut Tx<'_>, id: ClusterId, ca: &ClusterCa) -> Result<Result<(), ClusterExistsError>, AbortError> {
    let SealedValue(ca_key_sealed) = tx.seal::<ClusterRecord>(&(), ca.private_key())?;
    let row = ClusterRow {
        cluster_id: id.to_string(),
        created_ms: tx.now().0,
        ca_certificate: ca.certificate().to_vec(),
        ca_key_sealed,
        custody_confirmed_ms: 0,
    };
    if tx.insert::<ClusterRecord>((), row)?.is_err() {
        return Ok(Err(ClusterExistsError));
    }
    events::record(tx, events::CLUSTER_CREATED, id.to_string(), format!("ca_pin={}", ca.pin()));
    Ok(Ok(()))
}

/// Returns the cluster record, or `None` if the cluster has not been created yet or the record has not reached this
/// node.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn get(read: &dyn Read) -> Result<Option<ClusterInfo>, AbortError> {
    let Some(stored) = read.get::<ClusterRecord>(&())? else { return Ok(None) };
    let id = stored.row.cluster_id.parse().map_err(|_| AbortError::corrupt("cluster id"))?;
    Ok(Some(ClusterInfo {
        id,
        ca_certificate: CertificateDer::from(stored.row.ca_certificate),
        custody_confirmed: stored.row.custody_confirmed_ms != 0,
    }))
}

/// Loads the CA with its private key. This works on any member that is not sealed.
///
/// # Errors
/// An [`AbortError`] when the node is sealed or the record was tampered with. The caller must propagate it.
pub fn load_ca(read: &dyn Read) -> Result<Option<ClusterCa>, AbortError> {
    let Some(stored) = read.get::<ClusterRecord>(&())? else { return Ok(None) };
    let key = read.unseal::<ClusterRecord>(&(), &SealedValue(stored.row.ca_key_sealed))?;
    let certificate = CertificateDer::from(stored.row.ca_certificate);
    ClusterCa::from_parts(certificate, &key).map(Some).map_err(|_| AbortError::corrupt("cluster CA"))
}

/// Records that an operator has the recovery bundle in safe custody. Returns whether that changed anything; commit only
/// if it did.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn confirm_custody(tx: &mut Tx<'_>) -> Result<bool, AbortError> {
    let Some(stored) = tx.get::<ClusterRecord>(&())? else { return Ok(false) };
    let mut row = stored.row;
    if row.custody_confirmed_ms != 0 {
        return Ok(false);
    }
    row.custody_confirmed_ms = tx.now().0;
    let id = row.cluster_id.clone();
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ClusterRecord>((), row)?;
    events::record(tx, events::CUSTODY_CONFIRMED, id, String::new());
    Ok(true)
}

/// Resets the confirmation of custody, because a new recovery bundle has been issued.
pub(super) fn reset_custody(tx: &mut Tx<'_>) -> Result<(), AbortError> {
    update_row(tx, |row| row.custody_confirmed_ms = 0)
}

/// Replaces the CA. `sealed` is the new CA's private key, sealed for this record.
pub(super) fn replace_ca(tx: &mut Tx<'_>, next_ca: &ClusterCa, sealed: Vec<u8>) -> Result<(), AbortError> {
    update_row(tx, |row| {
        row.ca_certificate = next_ca.certificate().to_vec();
        row.ca_key_sealed = sealed;
    })
}

/// Reseals the CA's key with the current data key. Commit afterwards.
///
/// # Errors
/// An [`AbortError`] when the node is sealed. The caller must propagate it.
pub fn reseal(tx: &mut Tx<'_>) -> Result<(), AbortError> {
    let Some(cluster_ca) = load_ca(tx)? else { return Ok(()) };
    let SealedValue(sealed) = tx.seal::<ClusterRecord>(&(), cluster_ca.private_key())?;
    update_row(tx, |row| row.ca_key_sealed = sealed)
}

/// Returns whether the CA's key is sealed with a data key other than the given one.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn needs_reseal(read: &dyn Read, data_key: u32) -> Result<bool, AbortError> {
    let stored = read.get::<ClusterRecord>(&())?;
    Ok(stored.is_some_and(|stored| sealer::data_key_id(&stored.row.ca_key_sealed) != Some(data_key)))
}

/// The cluster that lost its quorum, as its survivor knows it.
pub(crate) struct PreviousCluster<'a> {
    /// The old cluster's ID.
    pub(crate) cluster_id: &'a str,
    /// The incarnation of the new cluster.
    pub(crate) incarnation: u64,
    /// The term and index of the survivor's last entry in the old cluster's log.
    pub(crate) last_log_id: (u64, u64),
    /// The cluster key that the survivor holds.
    pub(crate) cluster_key: &'a ClusterKey,
    /// The ID of the next data key.
    pub(crate) next_data_key: u32,
}

/// Rewrites the record for the new cluster, with a new ID and CA. The old cluster's join tokens and rotations become
/// invalid.
pub(crate) fn reinitialise(
    tx: &mut Tx<'_>,
    id: ClusterId,
    ca: &ClusterCa,
    previous: &PreviousCluster<'_>,
) -> Result<(), AbortError> {
    let SealedValue(sealed) = tx.seal::<ClusterRecord>(&(), ca.private_key())?;
    update_row(tx, |row| {
        row.cluster_id = id.to_string();
        row.custody_confirmed_ms = 0;
    })?;
    replace_ca(tx, ca, sealed)?;
    rotation::clear_all(tx)?;
    keyring::retain_wrappings(tx, &previous.cluster_key.id().0, previous.next_data_key)?;
    let (term, index) = previous.last_log_id;
    let detail = format!(
        "from={} incarnation={} last_term={term} last_index={index}",
        previous.cluster_id, previous.incarnation
    );
    events::record(tx, events::CLUSTER_RECOVERED, id.to_string(), detail);
    Ok(())
}

fn update_row(tx: &mut Tx<'_>, f: impl FnOnce(&mut ClusterRow)) -> Result<(), AbortError> {
    let Some(stored) = tx.get::<ClusterRecord>(&())? else {
        return Err(AbortError::corrupt("the cluster record is missing"));
    };
    let mut row = stored.row;
    f(&mut row);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ClusterRecord>((), row)?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{AttemptId, ClusterLevel, TxDecision, View};

    use super::*;
    use crate::trust::testing::{self, NOW, fill};
    use crate::trust::{ClusterKey, KeyringSealer, keyring};

    #[test]
    fn record_is_created_once_and_its_ca_can_be_reloaded() {
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let id = testing::cluster(1);
        let cluster_ca = testing::ca(1);
        assert!(store.with_view(|view| get(view)).unwrap().is_none());
        assert!(store.with_view(|view| load_ca(view)).unwrap().is_none());
        store.run(|tx| create(tx, id, &cluster_ca).map(TxDecision::Commit)).unwrap().unwrap();
        let second_result = store.run(|tx| create(tx, id, &cluster_ca).map(TxDecision::NoWrite)).unwrap();
        assert_eq!(second_result, Err(ClusterExistsError));
        let stored_record = store.with_view(|view| get(view)).unwrap().unwrap();
        assert_eq!((stored_record.id, stored_record.custody_confirmed), (id, false));
        assert_eq!(stored_record.ca_certificate, *cluster_ca.certificate());
        let loaded_ca = store.with_view(|view| load_ca(view)).unwrap().unwrap();
        assert_eq!(loaded_ca.private_key(), cluster_ca.private_key());
    }

    #[test]
    fn custody_is_confirmed_once() {
        let store = MemoryStore::new(NOW, crate::trust::TABLES);
        let confirm = || store.run(|tx| confirm_custody(tx).map(TxDecision::Commit)).unwrap();
        assert!(!confirm(), "no cluster yet");
        store.run(|tx| create(tx, testing::cluster(1), &testing::ca(1)).map(TxDecision::Commit)).unwrap().unwrap();
        assert!(confirm());
        assert!(!confirm());
        assert!(store.with_view(|view| get(view)).unwrap().unwrap().custody_confirmed);
    }

    #[test]
    fn log_entry_contains_the_ca_key_only_sealed_with_the_data_key_of_the_same_transaction() {
        let key = ClusterKey::generate(&fill);
        let data = keyring::DataKey::generate(keyring::FIRST_KEY_ID, &fill);
        let sealer = KeyringSealer::new(fill);
        sealer.init_with_first_key(key.clone(), &data).unwrap();
        let wrapping = keyring::wrap_key(&data, &key, &fill).unwrap();
        let cluster_ca = testing::ca(1);
        let empty = MemoryStore::new(NOW, crate::trust::TABLES);
        // An empty state has no cluster level. In a real cluster, the first transaction follows the entry that sets
        // one.
        let raise_level = |tx: &mut Tx<'_>| {
            tx.raise_level(ClusterLevel::FIRST);
            Ok(TxDecision::Commit(()))
        };
        empty.run(raise_level).unwrap();
        let snapshot = empty.kv().snapshot();
        let mut tx = Tx::new(View::open(&snapshot, &sealer, NOW).unwrap());
        keyring::add(&mut tx, data.id(), &wrapping).unwrap();
        create(&mut tx, testing::cluster(1), &cluster_ca).unwrap().unwrap();
        assert_eq!(load_ca(&tx).unwrap().unwrap().private_key(), cluster_ca.private_key());
        let entry = tx.finish(AttemptId([1; 16]), NOW).unwrap().encode_to_vec();
        let scalar = &cluster_ca.private_key()[36..68];
        assert!(!entry.windows(32).any(|window| window == scalar || window == key.expose()));
    }
}
