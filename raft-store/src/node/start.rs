//! Creates a cluster, joins one, or restarts an existing member.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

use raft_store_core::{NodeId, StoreRequest, Timestamp, TxDecision, backfill};
use rustls_pki_types::CertificateDer;

use super::Node;
use super::assemble::{NodeBuilder, StartMode};
use super::options::{DataDirState, NodeOptions, StartError, trust_error};
use crate::cluster::{NodeFiles, insert_first_node, request_join};
use crate::disk::{DataDirLock, is_disk_error};
use crate::env::SharedEnv;
use crate::trust::keyring::{self, DataKey};
use crate::trust::{
    ClusterCa, ClusterId, ClusterKey, JoinToken, NodeIdentity, NodeKey, PeerAddress, PeerIdentity, RecoveryBundle,
    WallClock, ca, cluster_record, is_clock_plausible,
};
use crate::types::PeerNode;

/// How long a new single-node cluster may take to elect its leader and write its first record.
const FIRST_WRITE_TIMEOUT: Duration = Duration::from_secs(15);

/// Returns whether a data directory is fresh or belongs to a member.
///
/// # Errors
/// When the directory cannot be read.
pub fn inspect_data_dir(data_dir: &Path) -> Result<DataDirState, StartError> {
    let is_member = data_dir.join(MEMBER_FILE).try_exists()? || crate::recovery::restore::is_pending(data_dir)?;
    Ok(if is_member { DataDirState::Member } else { DataDirState::Fresh })
}

/// The file that holds the node ID and cluster ID. Init and join write it last.
pub(crate) const MEMBER_FILE: &str = "member";

pub(crate) fn read_member_file(data_dir: &Path) -> Result<(u64, ClusterId), StartError> {
    let text = fs::read_to_string(data_dir.join(MEMBER_FILE)).map_err(|error| match error.kind() {
        std::io::ErrorKind::NotFound => StartError::NotMember,
        std::io::ErrorKind::InvalidData => StartError::MismatchedFiles("the file `member` is malformed".to_owned()),
        _ => StartError::Io(error),
    })?;
    let malformed = || StartError::MismatchedFiles("the file `member` is malformed".to_owned());
    let (node, cluster) = text.trim().split_once(' ').ok_or_else(malformed)?;
    Ok((node.parse().map_err(|_| malformed())?, cluster.parse().map_err(|_| malformed())?))
}

pub(crate) fn write_member_file(data_dir: &Path, node: u64, cluster: ClusterId) -> std::io::Result<()> {
    let temporary = data_dir.join("member.tmp");
    fs::write(&temporary, format!("{node} {cluster}\n"))?;
    fs::File::open(&temporary)?.sync_all()?;
    fs::rename(temporary, data_dir.join(MEMBER_FILE))?;
    fs::File::open(data_dir)?.sync_all()
}

/// Locks a data directory that has no member yet, and removes the remains of an interrupted init or join.
fn lock_fresh_data_dir(options: &NodeOptions) -> Result<DataDirLock, StartError> {
    let lock = lock_data_dir(&options.data_dir)?;
    if inspect_data_dir(&options.data_dir)? == DataDirState::Member {
        let (node, cluster) = read_member_file(&options.data_dir)?;
        return Err(StartError::AlreadyMember { node, cluster: cluster.to_string() });
    }
    // An interrupted init or join never responded to any peer, so nothing relies on the data that it left.
    drop(fs::remove_file(options.data_dir.join("sentinel")));
    for leftover in ["db", "snapshots", "staged"] {
        let path = options.data_dir.join(leftover);
        if path.exists() {
            fs::remove_dir_all(path)?;
        }
    }
    Ok(lock)
}

pub(crate) fn lock_data_dir(data_dir: &Path) -> Result<DataDirLock, StartError> {
    fs::create_dir_all(data_dir)?;
    let private = std::os::unix::fs::PermissionsExt::from_mode(0o700);
    fs::set_permissions(data_dir, private)?;
    DataDirLock::try_acquire(data_dir).map_err(|error| match error.kind() {
        std::io::ErrorKind::WouldBlock => StartError::Locked(data_dir.to_owned()),
        _ => StartError::Io(error),
    })
}

fn wall_time(env: &SharedEnv) -> Timestamp {
    Timestamp(u64::try_from(env.wall_ms()).unwrap_or_default())
}

pub(crate) fn parse_advertised_address(options: &NodeOptions) -> Result<PeerAddress, StartError> {
    options.peer_advertise.parse().map_err(|_| StartError::InvalidAddress(options.peer_advertise.clone()))
}

pub(super) fn wall_clock(env: &SharedEnv) -> WallClock {
    let env = env.clone();
    WallClock::new(move || wall_time(&env).0)
}

/// Creates a cluster that consists of this node. The recovery bundle is returned only this once.
///
/// # Errors
/// See [`StartError`]. The data directory then has no member, and init can be retried.
pub async fn init(options: NodeOptions) -> Result<(Node, RecoveryBundle), StartError> {
    let env = SharedEnv::system();
    let now = wall_time(&env);
    if !is_clock_plausible(now.0) {
        return Err(StartError::ImplausibleClock(now.0));
    }
    let address = parse_advertised_address(&options)?;
    let lock = lock_fresh_data_dir(&options)?;
    let fill_random = |buffer: &mut [u8]| env.fill_random(buffer);
    let id = ClusterId::generate(&fill_random);
    let cluster_ca = ClusterCa::generate(id, now, env.random_id()).map_err(trust_error)?;
    let key = NodeKey::generate().map_err(trust_error)?;
    let certificate = cluster_ca
        .issue(&ca::CertificateRequest {
            csr: &key.create_csr().map_err(trust_error)?,
            node: PeerIdentity { cluster: id, node: NodeId(1) },
            address: &address,
            now,
            serial: env.random_id(),
            lifetime_ms: options.certificate_lifetime_ms(),
        })
        .map_err(trust_error)?;
    let identity = NodeIdentity::new(key, vec![certificate, cluster_ca.certificate().clone()]).map_err(trust_error)?;
    let files = NodeFiles::new(&options.data_dir, options.cluster_key_file.as_deref());
    let cluster_key = if let Some(key) = files.load_key()? {
        key
    } else {
        let key = ClusterKey::generate(&fill_random);
        files.store_key(&key)?;
        key
    };
    files.store_identity(&identity)?;
    files.store_cas(std::slice::from_ref(cluster_ca.certificate()))?;
    let first = DataKey::generate(keyring::FIRST_KEY_ID, &fill_random);
    let wrapping = keyring::wrap_key(&first, &cluster_key, &fill_random).map_err(trust_error)?;

    let builder =
        NodeBuilder { env: env.clone(), options, files, lock: Some(lock), node: 1, cluster: id, mode: StartMode::Init };
    let node = builder.open(Some((&cluster_key, &first))).await?;
    if let Err(error) = write_first_record(&node, id, &address, &cluster_ca, &wrapping).await {
        node.shutdown().await;
        return Err(error);
    }
    tracing::info!(cluster = %id, "created a new cluster");
    Ok((node, RecoveryBundle { cluster: id, created_at: now, cluster_key, earlier_keys: Vec::new(), ca: cluster_ca }))
}

/// Makes the only node the leader and writes the cluster's first transaction. Only then is the node a member.
async fn write_first_record(
    node: &Node,
    id: ClusterId,
    address: &PeerAddress,
    cluster_ca: &ClusterCa,
    wrapping: &keyring::WrappedKey,
) -> Result<(), StartError> {
    let members = BTreeMap::from([(1, PeerNode { address: address.to_string() })]);
    node.raft.initialize(members).await.map_err(|error| StartError::Raft(error.to_string()))?;
    let request = StoreRequest { id: "init".to_owned(), timeout: FIRST_WRITE_TIMEOUT };
    let written = node.cluster.store.transact(&request, |tx| {
        keyring::add(tx, keyring::FIRST_KEY_ID, wrapping)?;
        if cluster_record::create(tx, id, cluster_ca)?.is_err() {
            return Ok(TxDecision::NoWrite(false));
        }
        insert_first_node(tx, &address.to_string())?;
        backfill::init_cluster_level(tx)?;
        Ok(TxDecision::Commit(true))
    });
    match written.await {
        Ok(response) if response.value => {}
        Ok(_) => return Err(StartError::Raft("the new cluster already has a record".to_owned())),
        Err(error) => return Err(StartError::Raft(error.to_string())),
    }
    Ok(write_member_file(&node.cluster.data_dir, 1, id)?)
}

/// Joins the cluster given in a join token. The node becomes a learner, and a voter once it has caught up.
///
/// # Errors
/// See [`StartError`].
pub async fn join(options: NodeOptions, token: &str) -> Result<Node, StartError> {
    let env = SharedEnv::system();
    let address = parse_advertised_address(&options)?;
    let lock = lock_fresh_data_dir(&options)?;
    let token: JoinToken = token.trim().parse().map_err(crate::cluster::JoinClusterError::from)?;
    let key = NodeKey::generate().map_err(trust_error)?;
    let response = request_join(&token, &key, &address, &wall_clock(&env)).await?;
    let cluster: ClusterId = response.cluster_id.parse().map_err(trust_error)?;
    let ca_certificates = crate::trust::split_certificates(&response.ca_der).unwrap_or_default();
    let pinned =
        ca_certificates.first().filter(|first| crate::trust::CaPin::from_certificate(first) == Some(token.pin));
    let Some(cluster_ca) = pinned.cloned() else {
        return Err(StartError::Trust("the CA in the join response does not match the join token's pin".to_owned()));
    };
    let certificate = CertificateDer::from(response.certificate_der);
    let identity = NodeIdentity::new(key, vec![certificate, cluster_ca]).map_err(trust_error)?;
    let cluster_key = ClusterKey::from_bytes(&response.cluster_key)
        .ok_or_else(|| StartError::Trust("the cluster key in the join response is malformed".to_owned()))?;
    let files = NodeFiles::new(&options.data_dir, options.cluster_key_file.as_deref());
    files.store_key(&cluster_key)?;
    files.store_identity(&identity)?;
    files.store_cas(&ca_certificates)?;
    let builder =
        NodeBuilder { env, options, files, lock: Some(lock), node: response.node, cluster, mode: StartMode::Join };
    let node = builder.open(None).await?;
    tracing::info!(node = response.node, cluster = %response.cluster_id, "joined");
    Ok(node)
}

/// Starts the existing member whose data is in the data directory.
///
/// # Errors
/// See [`StartError`].
pub async fn start(options: NodeOptions) -> Result<Node, StartError> {
    let lock = lock_data_dir(&options.data_dir)?;
    crate::recovery::finish_interrupted(&options)?;
    let (node, cluster) = read_member_file(&options.data_dir)?;
    let files = NodeFiles::new(&options.data_dir, options.cluster_key_file.as_deref());
    let env = SharedEnv::system();
    let builder = NodeBuilder { env, options, files, lock: Some(lock), node, cluster, mode: StartMode::Restart };
    builder.open(None).await.map_err(classify_io_error)
}

/// Distinguishes corruption and disk failures from other file system errors.
fn classify_io_error(error: StartError) -> StartError {
    let StartError::Io(source) = &error else { return error };
    let message = source.to_string();
    if message.contains("Corruption") {
        StartError::Damaged { reason: message }
    } else if is_disk_error(&message) {
        StartError::Disk(message)
    } else {
        error
    }
}
