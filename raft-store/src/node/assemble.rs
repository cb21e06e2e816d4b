//! Assembles a node from its parts: database, Raft, peer networking and background tasks.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use raft_store_core::backfill::Backfills;
use raft_store_core::{ClusterLevel, Store, TableDescriptor};
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::data_dir_owner::{check_owner, load_node_identity};
use super::open_database::{ExpectedDatabase, open_database};
use super::options::{NodeOptions, StartError, trust_error};
use super::raft_config::build_raft_config;
use super::resources::{NodeResources, PeerListener};
use super::start::{parse_advertised_address, wall_clock, write_member_file};
use super::table_observer::InternalTableObserver;
use super::{Node, OwnedResources, PeerRuntime};
use crate::agreement::{AgreementMetrics, AgreementTasks, Quarantine};
use crate::backfill::BackfillTask;
use crate::background_tasks::BackgroundTasks;
use crate::certificate_renewal::{CertificateRenewer, PeerCredentials};
use crate::cluster::{CatchUpTracker, Cluster, HealthReports, NodeFiles, Nodes, PeerDirectory, Reachability};
use crate::disk::{DataDirLock, Database, DiskMonitor, LogStore, Sentinel, SyncThread};
use crate::env::SharedEnv;
use crate::fatal_error::FatalError;
use crate::machine::Raft;
use crate::machine::{StateMachine, StateObserver};
use crate::manual_compaction::CompactionTracker;
use crate::metrics::{PeerFailureCounter, StoreMetrics};
use crate::net::{
    HeartbeatAcks, NetworkFactory, PeerChannels, PeerGate, PeerLimiters, PeerService, ReplicationTracker, TlsDialer,
};
use crate::origin::{
    ClockOffsets, DiskAdmission, FreshnessTracker, InternalStore, LeaderClock, LeaderReads, ProposalForwarder,
    Proposer, ReadIndexClient, ReplicatedBackend,
};
use crate::tracked_tasks::TrackedTasks;
use crate::trust::keyring::DataKey;
use crate::trust::{ClusterId, ClusterKey, KeyringSealer, PeerTls};

/// Returns the number of threads for the Raft and peer runtime, on which user traffic never runs. On two processors, a
/// second thread costs more than it gains: the two wake each other for every transaction, while other threads need the
/// processors.
fn raft_thread_count() -> usize {
    let processors = std::thread::available_parallelism().map_or(1, std::num::NonZero::get);
    if processors > 2 { 2 } else { 1 }
}

/// The inputs from which a node is opened.
pub(crate) struct NodeBuilder {
    pub(crate) env: SharedEnv,
    pub(crate) options: NodeOptions,
    pub(crate) files: NodeFiles,
    pub(crate) lock: Option<DataDirLock>,
    pub(crate) node: u64,
    pub(crate) cluster: ClusterId,
    pub(crate) mode: StartMode,
}

/// The way in which a node starts using its data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum StartMode {
    /// The node creates the cluster, and is a member once the cluster record is written.
    Init,
    /// The node has been admitted to a cluster, and is a member from the start.
    Join,
    /// The node is an existing member that restarts.
    Restart,
}

impl StartMode {
    const fn expected_database(self) -> ExpectedDatabase {
        match self {
            Self::Init | Self::Join => ExpectedDatabase::New,
            Self::Restart => ExpectedDatabase::Existing,
        }
    }
}

/// Returns the reason Raft did not start: the first fatal error that was reported, or else the given error.
fn classify_start_failure(database: &Database, error: &impl std::fmt::Display) -> StartError {
    match database.fatal_errors.first() {
        Some(FatalError::Apply(reason)) => StartError::Apply(reason),
        Some(FatalError::Damaged(reason)) => StartError::Damaged { reason },
        Some(fatal_error) => StartError::Raft(format!("{fatal_error}: {error}")),
        None => match FatalError::from_storage_error(error) {
            FatalError::Damaged(reason) => StartError::Damaged { reason },
            _ => StartError::Raft(error.to_string()),
        },
    }
}

impl NodeBuilder {
    /// Opens the node on a dedicated runtime.
    pub(super) async fn open(self, initial_keys: Option<(&ClusterKey, &DataKey)>) -> Result<Node, StartError> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(raft_thread_count())
            .thread_name("raft")
            .enable_all()
            .build()?;
        let env = self.env.clone();
        let sealer = Arc::new(KeyringSealer::new(move |buffer| env.fill_random(buffer)));
        if let Some((key, first_data_key)) = initial_keys {
            let key =
                ClusterKey::from_bytes(key.expose()).ok_or_else(|| trust_error("the cluster key is malformed"))?;
            sealer.init_with_first_key(key, first_data_key).map_err(trust_error)?;
        }
        let handle = runtime.handle().clone();
        let runtime = PeerRuntime::new(runtime);
        let open_task = handle.spawn(async move {
            let mut builder = self;
            let lock = builder.lock.take();
            let resources = builder.open_resources().await?;
            let database = Arc::clone(&resources.database);
            Ok::<_, StartError>((builder.assemble(sealer, resources).await?, database, lock))
        });
        let (node, database, lock) = open_task.await.map_err(|error| StartError::Raft(error.to_string()))??;
        *node.resources.lock() = Some(OwnedResources { database, runtime, lock });
        Ok(node)
    }

    /// Opens the database; see [`open_database`].
    fn open_database(&self) -> Result<Database, StartError> {
        open_database(&self.options.data_dir, self.mode.expected_database())
    }

    /// Checks that the database belongs to this node; see [`check_owner`].
    pub(crate) fn check_owner(&self, database: &Database) -> Result<(), StartError> {
        check_owner(database, self.node, self.cluster, self.mode.expected_database())
    }

    /// Creates the sentinel for a new member, or verifies an existing member's database against its sentinel
    /// (docs/internals/store.md, rule 15).
    fn open_sentinel(&self, database: &Arc<Database>) -> Result<Sentinel, StartError> {
        let cluster = self.cluster.to_string();
        if self.mode != StartMode::Restart {
            return Ok(Sentinel::create(&self.options.data_dir, &cluster, self.node)?);
        }
        let sentinel = Sentinel::open(&self.options.data_dir)?;
        sentinel.verify(&cluster, self.node, &LogStore::read_stored_state(database)?)?;
        sentinel.record_boot_id()?;
        Ok(sentinel)
    }

    /// Opens the real disk and network.
    async fn open_resources(&self) -> Result<NodeResources, StartError> {
        let identity = load_node_identity(&self.files, self.node, self.cluster)?;
        let ca_certificates = self.files.load_cas()?;
        // Opened first, because at the hard watermark it releases the disk reserve, which makes room for the following
        // steps.
        let disk_monitor = Arc::new(DiskMonitor::open(&self.options.data_dir, self.options.watermarks)?);
        let database = Arc::new(self.open_database()?);
        self.check_owner(&database)?;
        let sentinel = Arc::new(self.open_sentinel(&database)?);
        if self.mode == StartMode::Join {
            // From here on the cluster may rely on this node's responses, so after an interruption it must restart
            // rather than join again.
            write_member_file(&self.options.data_dir, self.node, self.cluster)?;
        }
        let listener = TcpListener::bind(self.options.peer_listen).await?;
        let sync_thread = SyncThread::start(Arc::clone(&database), self.options.debug_fsync_delay)?;
        let tls =
            PeerTls::new(self.cluster, &ca_certificates, &identity, wall_clock(&self.env)).map_err(trust_error)?;
        let tls = Arc::new(tls);
        let dialer = Arc::new(TlsDialer::new(Arc::clone(&tls)));
        Ok(NodeResources {
            database,
            sync_thread,
            disk_monitor,
            sentinel: Some(sentinel),
            dialer,
            listener: PeerListener::Tls(listener, Arc::clone(&tls)),
            tls: Some(tls),
        })
    }

    #[expect(clippy::too_many_lines, reason = "the single place where all components are wired together")]
    pub(crate) async fn assemble(
        self,
        sealer: Arc<KeyringSealer>,
        resources: NodeResources,
    ) -> Result<Node, StartError> {
        let NodeResources { database, sync_thread, disk_monitor, sentinel, dialer, listener: peer_listener, tls } =
            resources;
        let address = parse_advertised_address(&self.options)?;
        let mut log = LogStore::open(Arc::clone(&database), Arc::clone(&sync_thread))?;
        if let Some(sentinel) = sentinel {
            log = log.with_sentinel(Arc::clone(&sentinel));
            database.fatal_errors.set_sentinel(sentinel);
        }
        let machine = StateMachine::open(Arc::clone(&database), self.env.clone(), Arc::clone(&sealer) as _)?;
        let shared = Arc::clone(&machine.0);
        let found = shared.progress.lock().position.level.0;
        let supported = ClusterLevel::SUPPORTED.0;
        if found > supported {
            return Err(StartError::UnsupportedLevel { found, supported });
        }
        let gate = Arc::new(PeerGate::default());
        let table_observer = InternalTableObserver {
            node: self.node,
            sealer: Arc::clone(&sealer),
            gate: Arc::clone(&gate),
            files: self.files.clone(),
        };
        let observer: Arc<dyn StateObserver> = Arc::new(table_observer);
        *shared.observer.lock() = Some(Arc::clone(&observer));
        if shared.applied_index().0 > 0 {
            shared.notify_observer();
        }
        let credentials = tls.map(|tls| PeerCredentials {
            renewer: CertificateRenewer {
                shared: Arc::clone(&shared),
                sealer: Arc::clone(&sealer),
                files: self.files.clone(),
                env: self.env.clone(),
                peer_identity: tls.name(),
                address,
                lifetime_ms: self.options.certificate_lifetime_ms(),
            },
            tls,
            warning_stage: parking_lot::Mutex::default(),
        });
        if let Some(credentials) = &credentials {
            // The certificate is renewed, if necessary, before any call to or from a peer.
            credentials.renew_if_due(credentials.renewer.wall_time());
        }
        let metrics_error = |error: prometheus::Error| StartError::Raft(error.to_string());
        let failures = Arc::new(PeerFailureCounter::new().map_err(metrics_error)?);
        let metrics = Arc::new(StoreMetrics::new().map_err(metrics_error)?);
        let channels = Arc::new(PeerChannels::new(dialer, self.options.peer_addresses.clone()));
        let id_text = self.cluster.to_string();
        let replication = ReplicationTracker::default();
        let reachability = Arc::new(Reachability::default());
        let catch_up = Arc::new(CatchUpTracker::default());
        let acks = Arc::new(HeartbeatAcks::default());
        let network = NetworkFactory {
            node: self.node,
            cluster_id: id_text.clone(),
            channels: Arc::clone(&channels),
            failures: Arc::clone(&failures),
            env: self.env.clone(),
            gate: Arc::clone(&gate),
            replication: replication.clone(),
            acks: Arc::clone(&acks),
            reachability: Arc::clone(&reachability),
            catch_up: Arc::clone(&catch_up),
            fatal_errors: Arc::clone(&database.fatal_errors),
        };
        let quarantine = Quarantine::open(&database)?;
        let config = build_raft_config(&id_text, &quarantine)?;
        let raft: Raft = openraft::Raft::new(self.node, config, network, log.clone(), machine)
            .await
            .map_err(|error| classify_start_failure(&database, &error))?;
        replication.set_raft(&raft);
        channels.timeouts.set_raft(&raft);

        let clock_offsets = Arc::new(ClockOffsets::new(self.env.clone()));
        let freshness = Arc::new(FreshnessTracker::new(self.env.clone()));
        let internal_tables = [TableDescriptor::for_table::<Nodes>(), TableDescriptor::for_table::<Backfills>()]
            .into_iter()
            .chain(crate::trust::TABLES);
        let tables: Vec<TableDescriptor> =
            internal_tables.chain(crate::agreement::TABLES).chain(self.options.tables.iter().copied()).collect();
        let table_ids = tables.iter().map(|table| table.id).collect();
        let peers = Arc::new(PeerDirectory::default());
        let disk_admission = DiskAdmission {
            node: self.node,
            disk_monitor: Arc::clone(&disk_monitor),
            peers: Arc::clone(&peers),
            env: self.env.clone(),
            exempt_tables: tables.iter().filter(|table| table.writable_when_disk_full).map(|table| table.id).collect(),
        };
        let proposer = Proposer::start(
            raft.clone(),
            Arc::clone(&shared),
            Arc::clone(&clock_offsets),
            self.node,
            table_ids,
            disk_admission,
        );
        let forwarder = ProposalForwarder::new(self.node, proposer.clone(), Arc::clone(&channels));
        let time = LeaderClock::new(self.node, Arc::clone(&shared), Arc::clone(&clock_offsets));
        let leader_reads = LeaderReads { raft: raft.clone(), acks, clock: time };
        let read_index = ReadIndexClient::start(
            raft.clone(),
            self.node,
            Arc::clone(&channels),
            Arc::clone(&shared),
            Arc::clone(&freshness),
            leader_reads.clone(),
            Arc::clone(&metrics),
        );
        let origin = Arc::new(ReplicatedBackend::new(
            raft.clone(),
            forwarder,
            read_index,
            Arc::clone(&freshness),
            Arc::clone(&shared),
            self.env.clone(),
            Arc::clone(&metrics),
            Arc::clone(&quarantine),
        ));
        let audit_observer = self.options.audit_observer.clone();
        let internal_store =
            Store::new(Arc::new(InternalStore(Arc::clone(&origin)))).with_observer(audit_observer.clone());
        let stop = CancellationToken::new();
        let cluster = Arc::new(Cluster {
            id: self.cluster,
            id_text,
            node: self.node,
            data_dir: self.options.data_dir.clone(),
            raft: raft.clone(),
            shared,
            store: Store::new(Arc::clone(&origin) as _).with_observer(audit_observer),
            channels,
            sealer,
            clock_offsets,
            leader_reads,
            proposer: proposer.clone(),
            freshness: Arc::clone(&freshness),
            peers,
            reachability,
            catch_up,
            health_reports: HealthReports::new(self.env.boot_time()),
            query_handler: std::sync::OnceLock::new(),
            log: log.clone(),
            disk_monitor,
            gate: Arc::clone(&gate),
            sync_thread: Arc::clone(&sync_thread),
            env: self.env,
            version: self.options.version.clone(),
            rejected_peers: Arc::default(),
            quarantine,
            internal_store: internal_store.clone(),
            files: self.files,
            credentials,
            certificate_lifetime_ms: self.options.certificate_lifetime_ms(),
            observer,
            postponed_promotions: parking_lot::Mutex::default(),
            logged_messages: parking_lot::Mutex::default(),
            backup_retention: parking_lot::Mutex::default(),
            is_backup_retention_known: AtomicBool::new(false),
            manual_compaction: CompactionTracker::default(),
            new_key: parking_lot::Mutex::default(),
            change_lock: tokio::sync::Mutex::new(()),
            tasks: TrackedTasks::new(stop.clone()),
            #[cfg(feature = "simulation")]
            granted_vote: parking_lot::Mutex::default(),
        });
        let service = PeerService { raft: raft.clone(), gate, proposer, cluster: Arc::clone(&cluster) };
        let (members, anonymous) = metrics.connection_metrics();
        let limiters = PeerLimiters::new(members, anonymous, Arc::clone(&cluster.rejected_peers));
        let serving = peer_listener.serve(limiters, service, stop.clone());
        tokio::spawn(async move {
            if let Err(error) = serving.await {
                tracing::error!(%error, "the peer listener stopped");
            }
        });
        BackgroundTasks {
            cluster: Arc::clone(&cluster),
            backend: origin,
            freshness: Arc::clone(&freshness),
            log: log.clone(),
            compaction: self.options.compaction,
            tables,
            stop: stop.clone(),
        }
        .start();
        BackfillTask {
            cluster: Arc::clone(&cluster),
            pending_backfills: self.options.late_indexes,
            stop: stop.clone(),
        }
        .start();
        let agreement_metrics = AgreementMetrics::new().map_err(metrics_error)?;
        let agreement_tasks = AgreementTasks {
            cluster: Arc::clone(&cluster),
            internal_store,
            metrics: agreement_metrics.clone(),
            stop: stop.clone(),
        };
        agreement_tasks.start();
        let recovered = Arc::new(AtomicBool::new(false));
        let recovered_flag = Arc::clone(&recovered);
        let recovering = raft.clone();
        tokio::spawn(async move {
            if recovering.wait_for_recovery(None).await.is_ok() {
                recovered_flag.store(true, Ordering::Relaxed);
            }
        });
        Ok(Node {
            raft,
            cluster,
            freshness,
            metrics,
            failures,
            agreement_metrics,
            sync_thread,
            recovered,
            stop,
            #[cfg(feature = "simulation")]
            log,
            resources: parking_lot::Mutex::new(None),
        })
    }
}
