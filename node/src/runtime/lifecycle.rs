//! Initialises, joins or opens a node's store.

use std::sync::{Arc, OnceLock};

use raft_store_core::store::BoxFuture;
use woad_admin::{ClusterInitError, RunningNode};
use woad_admission::Throttle;
use woad_http::{ClientCertificates, PasswordPool, Services};
use woad_outgoing::OutgoingClient;
use zeroize::Zeroizing;

use super::RunError;
use super::cluster_summary::ClusterSummaryProvider;
use super::peer_queries::PeerQueryHandler;
use crate::audit_archive::CachingArchiveReader;
use crate::backup::BackupService;
use crate::config::SecretText;
use crate::foreign_peers::ForeignPeers;
use crate::metrics::NodeMetrics;
use crate::node_binary::NodeBinary;
use crate::phase::{NodePhase, PhaseTransitionError};
use crate::status::ProcessStatus;
use crate::store::{ClusterMember, StoreOpener, StoreOptions};
use crate::support_bundle::SupportReporter;

/// Opens the process's only store, for the first caller that requests it.
pub struct StoreLifecycle(Arc<LifecycleState>);

struct LifecycleState {
    status: Arc<ProcessStatus>,
    store_opener: Arc<dyn StoreOpener>,
    options: StoreOptions,
    dependencies: ServiceDependencies,
    services: OnceLock<Services>,
    /// Set together with the services. An inner `None` means that the store does not support backups.
    backups: OnceLock<Option<Arc<BackupService>>>,
    foreign_peers: Arc<ForeignPeers>,
}

/// The dependencies that protocols need in addition to the store.
pub struct ServiceDependencies {
    /// All metrics of this process.
    pub metrics: Arc<NodeMetrics>,
    /// The metrics of the protocols.
    pub http_metrics: woad_http::Metrics,
    /// The thread pool that hashes passwords.
    pub password_pool: PasswordPool,
    /// Throttles failed authentications.
    pub throttle: Arc<Throttle>,
    /// The validation of client certificates.
    pub certificates: Option<Arc<ClientCertificates>>,
    /// The validation of stored proxy certificates.
    pub proxy_validator: woad_http::ClientCertValidator,
    /// The client for outgoing requests, such as those for clients' published keys.
    pub outgoing_client: Arc<OutgoingClient>,
    /// Whether `mail.host` is set.
    pub has_mail_server: bool,
    /// The binary that this process was started from.
    pub binary: Option<Arc<NodeBinary>>,
    /// This node's part of a support bundle.
    pub support_reporter: Arc<SupportReporter>,
}

impl LifecycleState {
    fn on_opened(&self, member: Arc<dyn ClusterMember>) {
        // The phase permits only one opening at a time, and none after the first that succeeds.
        let dependencies = &self.dependencies;
        let backups = member.backup_source().map(|source| Arc::new(BackupService::new(source, &self.options)));
        let summary = ClusterSummaryProvider { status: Arc::downgrade(&self.status), backups: backups.clone() };
        let services = Services::new(member.store(), dependencies.http_metrics.clone())
            .with_password_pool(dependencies.password_pool.clone())
            .with_throttle(Arc::clone(&dependencies.throttle))
            .with_certificates(dependencies.certificates.clone())
            .with_proxy_validator(dependencies.proxy_validator.clone())
            .with_outgoing(Arc::clone(&dependencies.outgoing_client))
            .with_mail_server(dependencies.has_mail_server)
            .with_session_check(woad_connectors::confirm_session)
            .with_archive_reader(Arc::new(CachingArchiveReader::new(member.store())))
            .with_cluster(Arc::new(summary));
        let _ = self.services.set(services.clone());
        let handler = PeerQueryHandler {
            node: member.control().status().node.0,
            status: Arc::downgrade(&self.status),
            services,
            metrics: Arc::clone(&dependencies.metrics),
            binary: dependencies.binary.clone(),
            support_reporter: Arc::clone(&dependencies.support_reporter),
            backups: backups.clone(),
            foreign_peers: Arc::clone(&self.foreign_peers),
        };
        let _ = self.backups.set(backups);
        member.control().set_query_handler(Arc::new(move |query: &str| handler.respond(query)));
        self.status.set_member(member);
    }

    /// Creates the cluster. Runs to completion even if the caller stops waiting.
    async fn init(&self) -> Result<Zeroizing<String>, ClusterInitError> {
        match self.store_opener.init(self.options.clone()).await {
            Ok((member, bundle)) => {
                self.on_opened(member);
                Ok(bundle)
            }
            Err(error) => {
                tracing::error!(%error, "failed to create the cluster");
                // Fails only if the node was told to stop in the meantime.
                let _ = self.status.phase_tracker.enter(NodePhase::Uninitialised);
                Err(ClusterInitError::Failed(error.to_string()))
            }
        }
    }

    /// Joins a cluster. Runs to completion even if the caller stops waiting.
    async fn join(&self, token: SecretText) -> Result<(), ClusterInitError> {
        match self.store_opener.join(self.options.clone(), token).await {
            Ok(member) => {
                self.on_opened(member);
                Ok(())
            }
            Err(error) => {
                tracing::error!(%error, "failed to join the cluster");
                // Fails only if the node was told to stop in the meantime.
                let _ = self.status.phase_tracker.enter(NodePhase::Uninitialised);
                Err(ClusterInitError::Failed(error.to_string()))
            }
        }
    }

    /// Enters the starting phase to create or join a cluster, unless that has already happened.
    fn enter_starting(&self) -> Result<(), ClusterInitError> {
        self.status.phase_tracker.enter(NodePhase::Starting).map_err(
            |transition: PhaseTransitionError| match transition.from {
                NodePhase::Draining | NodePhase::Stopped => ClusterInitError::Failed(transition.to_string()),
                _ => ClusterInitError::AlreadyInitialised,
            },
        )
    }
}

impl StoreLifecycle {
    /// Creates the lifecycle without opening the store.
    #[must_use]
    pub fn new(
        status: Arc<ProcessStatus>,
        store_opener: Arc<dyn StoreOpener>,
        options: StoreOptions,
        dependencies: ServiceDependencies,
    ) -> Self {
        Self(Arc::new(LifecycleState {
            status,
            store_opener,
            options,
            dependencies,
            services: OnceLock::new(),
            backups: OnceLock::new(),
            foreign_peers: Arc::default(),
        }))
    }

    /// Returns the services that protocols use, once there is a store.
    #[must_use]
    pub fn services(&self) -> Option<&Services> {
        self.0.services.get()
    }

    /// Returns the backup service, once there is a store that supports backups.
    #[must_use]
    pub fn backups(&self) -> Option<Arc<BackupService>> {
        self.0.backups.get().cloned().flatten()
    }

    /// Returns the tracker of nodes of another cluster that connect to this one.
    #[must_use]
    pub fn foreign_peers(&self) -> Arc<ForeignPeers> {
        Arc::clone(&self.0.foreign_peers)
    }

    /// Opens the store in the data directory. A member is in [`NodePhase::Starting`] from the start of its process.
    ///
    /// # Errors
    /// When the store cannot be opened.
    pub async fn start(&self) -> Result<(), RunError> {
        let member = self.0.store_opener.start(self.0.options.clone()).await?;
        self.0.on_opened(member);
        Ok(())
    }

    /// Joins a cluster.
    ///
    /// # Errors
    /// When the cluster does not admit this node.
    pub async fn join(&self, token: SecretText) -> Result<(), RunError> {
        self.0.status.phase_tracker.enter(NodePhase::Starting)?;
        let member = self.0.store_opener.join(self.0.options.clone(), token).await?;
        self.0.on_opened(member);
        Ok(())
    }
}

impl woad_admin::NodeLifecycle for StoreLifecycle {
    fn running(&self) -> Option<RunningNode> {
        if !matches!(self.0.status.phase_tracker.current(), NodePhase::Starting | NodePhase::Running) {
            return None;
        }
        let member = self.0.status.member()?;
        let backups = self.backups();
        let mut findings = self.0.foreign_peers.findings();
        findings.extend(backups.iter().flat_map(|backups| backups.findings()));
        let backups = backups.map(|backups| backups as Arc<dyn woad_admin::BackupService>);
        Some(RunningNode { services: self.services()?.clone(), control: member.control(), backups, findings })
    }

    fn is_starting_or_stopping(&self) -> bool {
        self.0.status.phase_tracker.current() != NodePhase::Uninitialised
    }

    fn init(&self) -> BoxFuture<'_, Result<Zeroizing<String>, ClusterInitError>> {
        let inner = Arc::clone(&self.0);
        Box::pin(async move {
            inner.enter_starting()?;
            let created = tokio::spawn(async move { inner.init().await }).await;
            created.unwrap_or_else(|error| Err(ClusterInitError::Failed(error.to_string())))
        })
    }

    fn join(&self, token: Zeroizing<String>) -> BoxFuture<'_, Result<(), ClusterInitError>> {
        let inner = Arc::clone(&self.0);
        Box::pin(async move {
            inner.enter_starting()?;
            let token = SecretText::new(token.trim().to_owned());
            let joined = tokio::spawn(async move { inner.join(token).await }).await;
            joined.unwrap_or_else(|error| Err(ClusterInitError::Failed(error.to_string())))
        })
    }
}
