//! Inspects a surviving node's data and queries the other members, before a recovery.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use openraft::EntryPayload;
use openraft::storage::RaftLogReader;
use raft_store_core::Revision;

use super::{INCARNATION_BITS, RecoveryError};
use crate::certificate_renewal::CertificateRenewer;
use crate::cluster::NodeFiles;
use crate::disk::{DataDirLock, Database, LogStore, Sentinel, SyncThread};
use crate::env::SharedEnv;
use crate::machine::StateMachine;
use crate::net::{ChannelPurpose, PeerChannels, TlsDialer};
use crate::node::{self, ExpectedDatabase, NodeOptions, StartError};
use crate::proto;
use crate::trust::{ClusterId, KeyringSealer, NodeIdentity, PeerTls, WallClock};
use crate::types::{Entry, LogId, Membership, Vote};

/// How long to wait for the other voters to respond.
const HELLO_TIMEOUT: Duration = Duration::from_secs(2);

/// The status of another voter, as observed by the survivor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoterStatus {
    /// The voter's node ID.
    pub node: u64,
    /// The voter's peer address.
    pub address: String,
    /// The term and index that the voter has applied, if it responded.
    pub applied: Option<(u64, u64)>,
    /// Whether the voter responded.
    pub reachable: bool,
}

/// The report that an operator compares between survivors to choose one. The survivor with the highest (term, index)
/// has lost the least.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SurvivorReport {
    /// The cluster ID.
    pub cluster: String,
    /// This node's ID.
    pub node: u64,
    /// The term of the last entry in this node's log.
    pub last_term: u64,
    /// The index of the last entry in this node's log.
    pub last_index: u64,
    /// The last index that this node has applied. A recovery also applies the later entries in its log.
    pub applied_index: u64,
    /// Whether this node is a voter.
    pub is_voter: bool,
    /// The status of each other voter, as this node observed it.
    pub other_voters: Vec<VoterStatus>,
    /// Whether the voters that responded would form a quorum together with this node.
    pub has_quorum: bool,
}

/// A survivor's data directory, opened and locked.
pub(super) struct SurvivorData {
    pub(super) env: SharedEnv,
    pub(super) options: NodeOptions,
    pub(super) files: NodeFiles,
    pub(super) node: u64,
    pub(super) cluster: ClusterId,
    pub(super) database: Arc<Database>,
    pub(super) machine: StateMachine,
    pub(super) sealer: Arc<KeyringSealer>,
    pub(super) vote: Option<Vote>,
    pub(super) last_log_id: LogId,
    /// The log entries that have not been applied.
    pub(super) unapplied_entries: Vec<Entry>,
    /// The last membership in the log, or else the applied one.
    pub(super) membership: Membership,
    identity: NodeIdentity,
    _lock: DataDirLock,
}

impl SurvivorData {
    /// Opens the data directory. No other process may have it open.
    pub(super) async fn open(options: NodeOptions) -> Result<Self, RecoveryError> {
        let to_error = |error: &dyn std::fmt::Display| RecoveryError::State(error.to_string());
        let env = SharedEnv::system();
        let lock = node::lock_data_dir(&options.data_dir)?;
        super::finish_interrupted(&options)?;
        let (node, cluster) = node::read_member_file(&options.data_dir)?;
        let files = NodeFiles::new(&options.data_dir, options.cluster_key_file.as_deref());
        let identity = node::load_node_identity(&files, node, cluster)?;
        let database = Arc::new(node::open_database(&options.data_dir, ExpectedDatabase::Existing)?);
        node::check_owner(&database, node, cluster, ExpectedDatabase::Existing)?;
        // A node that has lost data that it had synced cannot serve as the survivor.
        let sentinel = Sentinel::open(&options.data_dir).map_err(StartError::from)?;
        sentinel
            .verify(&cluster.to_string(), node, &LogStore::read_stored_state(&database)?)
            .map_err(StartError::from)?;
        let random = env.clone();
        let sealer = Arc::new(KeyringSealer::new(move |buffer| random.fill_random(buffer)));
        let machine = StateMachine::open(Arc::clone(&database), env.clone(), Arc::clone(&sealer) as _)?;
        let sync = SyncThread::start(Arc::clone(&database), None)?;
        let mut log = LogStore::open(Arc::clone(&database), Arc::clone(&sync))?;
        let (applied, mut membership) = {
            let progress = machine.0.progress.lock();
            (progress.log_id, progress.membership.membership().clone())
        };
        let from = applied.map_or(0, |id| id.index + 1);
        let tail = log.try_get_log_entries(from..).await?;
        let vote = log.read_vote().await?;
        sync.stop();
        drop((log, sync));
        for entry in &tail {
            if let EntryPayload::Membership(newer) = &entry.payload {
                membership = newer.clone();
            }
        }
        let last = tail.last().map(|entry| entry.log_id).or(applied);
        let last =
            last.ok_or_else(|| to_error(&"the state is empty: this node never received anything from its cluster"))?;
        let survivor_data = Self {
            env,
            options,
            files,
            node,
            cluster,
            database,
            machine,
            sealer,
            vote,
            last_log_id: last,
            unapplied_entries: tail,
            membership,
            identity,
            _lock: lock,
        };
        survivor_data.unseal()?;
        Ok(survivor_data)
    }

    /// Unseals the node with the first of its cluster keys that opens the keyring. If none does, it stays sealed.
    fn unseal(&self) -> Result<(), RecoveryError> {
        let kv = self.machine.0.view()?;
        let view = raft_store_core::View::open(&kv, &*self.sealer, raft_store_core::Timestamp(0))?;
        for key in self.files.load_keys().map_err(StartError::from)? {
            if self.sealer.unseal(key, &view)?.is_ok() {
                break;
            }
        }
        Ok(())
    }

    pub(super) fn close(self) {
        let database = Arc::clone(&self.database);
        drop(self);
        database.close();
    }

    /// Returns the incarnation that the survivor's log belongs to.
    pub(super) const fn incarnation(&self) -> u64 {
        self.last_log_id.index >> INCARNATION_BITS
    }

    /// Queries every other voter, and builds the report.
    pub(super) async fn survey_voters(&self) -> Result<SurvivorReport, RecoveryError> {
        let mut other_voters = Vec::new();
        let voters: BTreeSet<u64> = self.membership.voter_ids().collect();
        let peers = self.membership.nodes().filter(|(id, _)| **id != self.node && voters.contains(*id));
        if let Ok(channels) = self.open_channels() {
            let queries = peers.map(|(id, peer)| self.query_voter(&channels, *id, peer.address.clone()));
            other_voters.extend(futures::future::join_all(queries).await);
        } else {
            other_voters.extend(peers.map(|(id, peer)| VoterStatus {
                node: *id,
                address: peer.address.clone(),
                applied: None,
                reachable: false,
            }));
        }
        let is_reachable =
            |id: &u64| *id == self.node || other_voters.iter().any(|voter| voter.node == *id && voter.reachable);
        let has_majority =
            |config: &BTreeSet<u64>| config.iter().filter(|id| is_reachable(id)).count() > config.len() / 2;
        let has_quorum = self.membership.get_joint_config().iter().all(has_majority);
        Ok(SurvivorReport {
            cluster: self.cluster.to_string(),
            node: self.node,
            last_term: self.last_log_id.leader_id.term,
            last_index: self.last_log_id.index,
            applied_index: self.machine.0.applied_index().0,
            is_voter: voters.contains(&self.node),
            other_voters,
            has_quorum,
        })
    }

    fn open_channels(&self) -> Result<PeerChannels, RecoveryError> {
        let to_error = |error: &dyn std::fmt::Display| RecoveryError::State(error.to_string());
        let env = self.env.clone();
        let clock = WallClock::new(move || u64::try_from(env.wall_ms()).unwrap_or_default());
        let renewal = CertificateRenewer {
            shared: Arc::clone(&self.machine.0),
            sealer: Arc::clone(&self.sealer),
            files: self.files.clone(),
            env: self.env.clone(),
            peer_identity: self.identity.name(),
            address: node::parse_advertised_address(&self.options)?,
            lifetime_ms: self.options.certificate_lifetime_ms(),
        };
        let renewed = renewal.temporary_identity(&self.identity);
        let identity = renewed.as_ref().unwrap_or(&self.identity);
        let tls = PeerTls::new(self.cluster, &self.files.load_cas()?, identity, clock);
        let tls = tls.map_err(|error| to_error(&error))?;
        Ok(PeerChannels::new(Arc::new(TlsDialer::new(Arc::new(tls))), self.options.peer_addresses.clone()))
    }

    async fn query_voter(&self, channels: &PeerChannels, node: u64, address: String) -> VoterStatus {
        let mut client = channels.client(node, &address, ChannelPurpose::Calls);
        let request = proto::HelloRequest {
            cluster_id: self.cluster.to_string(),
            node: self.node,
            last: Some(crate::convert::log_id_to_proto(&self.last_log_id)),
            supported_level: raft_store_core::ClusterLevel::SUPPORTED.0,
            version: self.options.version.clone(),
            applied: self.machine.0.applied_index().0,
            ..proto::HelloRequest::default()
        };
        let response = tokio::time::timeout(HELLO_TIMEOUT, client.hello(request)).await;
        let response = response.ok().and_then(Result::ok).map(tonic::Response::into_inner);
        let applied = response.as_ref().and_then(|response| {
            let last = response.last.as_ref()?;
            Some((last.leader.as_ref()?.term, last.index))
        });
        VoterStatus { node, address, applied, reachable: response.is_some() }
    }
}

impl SurvivorReport {
    /// Returns the most advanced voter that responded, if it has applied more than this node's whole log.
    #[must_use]
    pub fn find_more_advanced_voter(&self) -> Option<&VoterStatus> {
        let local_position = (self.last_term, self.last_index);
        self.other_voters.iter().filter(|voter| voter.applied > Some(local_position)).max_by_key(|voter| voter.applied)
    }

    /// Returns the lower bound of the revisions of the next incarnation.
    #[must_use]
    pub const fn next_incarnation_start(&self) -> Revision {
        Revision(((self.last_index >> INCARNATION_BITS) + 1) << INCARNATION_BITS)
    }
}

/// Inspects a stopped survivor's data directory, and checks whether the other voters respond. Changes nothing.
///
/// # Errors
/// When the directory cannot be opened, is in use, or does not belong to a member.
pub async fn survey(options: NodeOptions) -> Result<SurvivorReport, RecoveryError> {
    let survivor_data = SurvivorData::open(options).await?;
    let report = survivor_data.survey_voters().await;
    survivor_data.close();
    report
}
