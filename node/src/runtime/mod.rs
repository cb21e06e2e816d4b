//! Runs a node from startup to shutdown.

mod cluster_summary;
mod controls;
mod failure;
mod lifecycle;
mod listeners;
mod peer_queries;
mod shutdown;
mod voms;

use std::io;
use std::num::NonZeroUsize;
use std::sync::Arc;

use tokio::task::{AbortHandle, JoinHandle};
use tokio_util::sync::CancellationToken;

use woad_admission::{IpNetwork, Throttle, ThrottleLimits};
use woad_http::{ClientCertValidator, ClientCertificates, LoadShedder, PasswordPool};
use woad_outgoing::OutgoingClient;

pub use controls::NodeControls;
use lifecycle::ServiceDependencies;
pub use lifecycle::StoreLifecycle;
pub use listeners::{OPERATIONS_CONNECTIONS, OPERATIONS_DRAIN_TIMEOUT};

use crate::backup::{BackupScheduler, BackupService};
use crate::config::Config;
use crate::jobs;
use crate::metrics::NodeMetrics;
use crate::operations::socket::SocketError;
use crate::phase::{NodePhase, PhaseTransitionError};
use crate::rate_limit_sync;
use crate::rejection_audit::RejectionRecorderTask;
use crate::resources::{self, OpenFileLimitError, ResourcePlan};
use crate::status::ProcessStatus;
use crate::store::{ClusterMember, DataDirState, StoreOpenError, StoreOpener, StoreOptions};
use crate::support_bundle::SupportReporter;
use crate::systemd::{self, StartupTimeoutExtender};
use crate::tls::CertificateLoadError;
use crate::voms::CaDirectory;

/// An error that prevents a node from starting or from stopping gracefully.
#[derive(Debug, thiserror::Error)]
pub enum RunError {
    /// A listener cannot be opened.
    #[error("{key}: {source}")]
    Listen {
        /// The configuration key.
        key: &'static str,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The operations socket cannot be opened.
    #[error("operations.socket: {0}")]
    Socket(#[from] SocketError),
    /// The certificate cannot be used.
    #[error(transparent)]
    Certificate(#[from] CertificateLoadError),
    /// TLS cannot be set up.
    #[error("TLS: {0}")]
    Tls(#[from] rustls::Error),
    /// A file that the configuration refers to cannot be read.
    #[error("{key}: {reason}")]
    File {
        /// The configuration key.
        key: &'static str,
        /// The description of the problem.
        reason: String,
    },
    /// The store could not be created, joined or opened.
    #[error(transparent)]
    Open(#[from] StoreOpenError),
    /// The process cannot get enough file descriptors.
    #[error(transparent)]
    OpenFileLimit(#[from] OpenFileLimitError),
    /// A metric name is already registered.
    #[error("metrics: {0}")]
    Metrics(#[from] prometheus::Error),
    /// The node attempted an invalid phase transition.
    #[error(transparent)]
    Phase(#[from] PhaseTransitionError),
    /// The threads for backups cannot be spawned.
    #[error("cannot spawn the backup threads: {0}")]
    Threads(#[source] io::Error),
    /// The store has failed permanently.
    #[error("this node has stopped serving: {0}")]
    StoreFailed(#[source] raft_store::FatalError),
    /// The store did not stop in time.
    #[error("the store did not stop in time")]
    StoreStopTimeout,
}

/// Runs a node until it is told to stop.
///
/// # Errors
/// When the node cannot start, its store fails, or it does not stop in time.
pub async fn run(config: Config, opener: Arc<dyn StoreOpener>, controls: NodeControls) -> Result<(), RunError> {
    let options = StoreOptions::from(&config);
    let presence = opener.data_dir_state(&options)?;
    let metrics = Arc::new(NodeMetrics::new()?);
    let status = Arc::new(ProcessStatus::default());
    // Before the operations listener opens, because a member must never report that it belongs to no cluster.
    if presence == DataDirState::Member {
        status.phase_tracker.enter(NodePhase::Starting)?;
    }
    let http = woad_http::Metrics::register(metrics.registry())?;
    let limits = &config.limits;
    let throttle = ThrottleLimits { burst: limits.failures, per_minute: limits.failures_per_minute };
    let ca_directory = CaDirectory::from_path(config.certificates.authorities.clone());
    let allowed: Vec<IpNetwork> = config.outgoing.allow.iter().map(|allowed| allowed.0).collect();
    let plan =
        ResourcePlan::from_limits(&config.limits, resources::raise_open_file_limit()?, resources::memory_limit());
    tracing::info!(?plan, "resource limits of this machine");
    let outgoing = OutgoingClient::new(allowed.clone(), config.outgoing.authorities.clone())
        .with_metadata_dir(config.outgoing.metadata_dir.clone());
    let outgoing_client = Arc::new(outgoing.with_delivery_connections(plan.delivery_connections));
    let smtp = config.mail.build_server(&allowed, config.outgoing.authorities.clone());
    let smtp = smtp.map_err(|(key, reason)| RunError::File { key, reason })?;
    let dispatcher = Arc::new(jobs::MessageDispatcher::new(smtp, Arc::clone(&outgoing_client)));
    let dependencies = ServiceDependencies {
        metrics: Arc::clone(&metrics),
        http_metrics: http.clone(),
        password_pool: password_pool(&config, &http),
        throttle: Arc::new(Throttle::new(throttle)),
        certificates: client_certificates(&config, &ca_directory, &metrics).map(Arc::new),
        proxy_validator: build_validator(&ca_directory, &metrics),
        has_mail_server: config.mail.host.is_some(),
        outgoing_client,
        binary: controls.binary.clone(),
        support_reporter: Arc::new(SupportReporter::new(&config)),
    };
    let lifecycle = StoreLifecycle::new(Arc::clone(&status), opener, options, dependencies);
    let lifecycle = Arc::new(lifecycle);
    let load = LoadShedder::new(plan.load, metrics.load.clone());
    let pressure = resources::watch(Arc::clone(&load), plan.memory_bytes, metrics.memory.clone());
    let pressure = tokio::spawn(pressure);
    let shared = listeners::ListenerDependencies {
        status,
        lifecycle,
        http_metrics: http,
        metrics,
        resource_plan: plan,
        load_shedder: load,
        ca_directory,
        dispatcher,
    };

    // The operations listener opens first and closes last, because it reports on everything else.
    let operations_stop = CancellationToken::new();
    let operations = listeners::open_operations(&config, &shared, &operations_stop)?;
    let outcome = serve(&config, presence, &shared, &controls).await;
    operations_stop.cancel();
    operations.join().await;
    pressure.abort();
    outcome
}

/// Sets up the handling of client certificates, if users can present one to this node.
fn client_certificates(
    config: &Config,
    ca_directory: &Arc<CaDirectory>,
    metrics: &NodeMetrics,
) -> Option<ClientCertificates> {
    let validator = build_validator(ca_directory, metrics);
    config.certificates.is_login_enabled().then(|| ClientCertificates::new(validator, config.certificates.port()))
}

fn build_validator(ca_directory: &Arc<CaDirectory>, metrics: &NodeMetrics) -> ClientCertValidator {
    let ca_directory = Arc::clone(ca_directory);
    let voms_metrics = metrics.voms.clone();
    ClientCertValidator::new(
        Arc::new(move || ca_directory.current()),
        Arc::new(move |reason| voms_metrics.record_certificate_rejected(reason)),
    )
}

fn password_pool(config: &Config, metrics: &woad_http::Metrics) -> PasswordPool {
    // The configuration was validated, so there is at least one thread.
    let threads = usize::try_from(config.limits.password_threads).ok().and_then(NonZeroUsize::new);
    let queue = usize::try_from(config.limits.password_queue).unwrap_or(usize::MAX);
    PasswordPool::new(threads.unwrap_or(NonZeroUsize::MIN), queue, metrics.clone())
}

async fn serve(
    config: &Config,
    presence: DataDirState,
    shared: &listeners::ListenerDependencies,
    controls: &NodeControls,
) -> Result<(), RunError> {
    let started = tokio::select! {
        biased;
        () = controls.stop.cancelled() => Ok(None),
        started = start(config, presence, shared, controls) => started.map(Some),
    };
    let watchdog = systemd::spawn_watchdog(Arc::clone(&shared.status));
    let failed = if let Ok(Some(_)) = &started { failure::wait_for_stop(shared, controls).await } else { Ok(()) };
    let (serving, outcome) = match started {
        Ok(serving) => (serving, failed),
        Err(error) => (None, Err(error)),
    };
    if !controls.binary.as_ref().is_some_and(|program| program.is_restarting()) {
        systemd::notify_stopping();
    }
    let stopped = shutdown::stop_gracefully(&shared.status, serving).await;
    watchdog.inspect(AbortHandle::abort);
    outcome.and(stopped)
}

/// The tasks of a running node.
struct RunningTasks {
    https: listeners::HttpsListeners,
    voms: Option<voms::VomsServer>,
    jobs: JobTasks,
    rejection_recorder: Option<RejectionRecorderTask>,
    /// The backup scheduler.
    backups: Option<BackupScheduler>,
}

/// The background jobs, which work only while this node is the leader.
struct JobTasks {
    stop: CancellationToken,
    task: JoinHandle<()>,
    /// The task that polls the other nodes for their request counts.
    rate_limit_sync: Option<AbortHandle>,
}

impl JobTasks {
    /// Stops the jobs, and returns when the steps in progress have finished.
    async fn shut_down(self) {
        self.stop.cancel();
        if let Some(rates) = self.rate_limit_sync {
            rates.abort();
        }
        if self.task.await.is_err() {
            tracing::error!("the job runner panicked");
        }
    }
}

impl RunningTasks {
    /// Stops accepting new work, and returns when the work in progress has finished or timed out.
    async fn drain(self) {
        drop(self.backups);
        let voms = async {
            if let Some(voms) = self.voms {
                voms.drain().await;
            }
        };
        tokio::join!(self.https.drain(), voms, self.jobs.shut_down());
        if let Some(rejections) = self.rejection_recorder {
            rejections.finish().await;
        }
    }
}

/// Opens the store and then the HTTPS listeners.
async fn start(
    config: &Config,
    presence: DataDirState,
    shared: &listeners::ListenerDependencies,
    controls: &NodeControls,
) -> Result<RunningTasks, RunError> {
    // A member needs no join token, so it does not matter what happened to the token file.
    let token = if presence == DataDirState::Empty { load_join_token(config)? } else { None };
    let timeout_extension = (presence == DataDirState::Member || token.is_some()).then(StartupTimeoutExtender::start);
    match (presence, token) {
        (DataDirState::Member, _) => shared.lifecycle.start().await?,
        (DataDirState::Empty, Some(token)) => shared.lifecycle.join(token).await?,
        (DataDirState::Empty, None) => {
            tracing::warn!(socket = %config.socket_path().display(), "waiting for `woadctl cluster init` or a join token");
            systemd::notify_ready("waiting for `woadctl cluster init` or a join token");
        }
    }
    let member = shared.status.wait_for_member().await;
    for collector in member.collectors() {
        shared.metrics.register(collector)?;
    }
    let https = listeners::open_https(config, shared, &controls.reload_signal)?;
    let voms = voms::VomsServer::start(config, shared, &https)?;
    let start_recorder = |services: &woad_http::Services| {
        let callers = shared.lifecycle.foreign_peers();
        RejectionRecorderTask::start(services.clone(), Arc::clone(&member), callers, shared.metrics.rejections.clone())
    };
    let rejection_recorder = shared.lifecycle.services().map(start_recorder);
    let start_scheduler =
        |backups: Arc<BackupService>| backups.start_scheduler(Arc::clone(&member), shared.metrics.backups.clone());
    let backups = shared.lifecycle.backups().map(start_scheduler).transpose().map_err(RunError::Threads)?;
    let jobs = start_jobs(shared, member, config.node.data_dir.clone());
    shared.status.phase_tracker.enter(NodePhase::Running)?;
    drop(timeout_extension);
    systemd::notify_ready("serving requests");
    controls.serving_signal.notify_one();
    Ok(RunningTasks { https, voms, jobs, rejection_recorder, backups })
}

fn start_jobs(
    shared: &listeners::ListenerDependencies,
    member: Arc<dyn ClusterMember>,
    data_dir: std::path::PathBuf,
) -> JobTasks {
    let stop = CancellationToken::new();
    let metrics = shared.metrics.jobs.clone();
    let services = shared.lifecycle.services();
    let rates = services
        .map(|services| tokio::spawn(rate_limit_sync::run(services.clone(), Arc::clone(&member))).abort_handle());
    let task = match services {
        Some(services) => tokio::spawn(jobs::run(
            services.clone(),
            member,
            shared.lifecycle.backups(),
            metrics,
            Arc::clone(&shared.dispatcher),
            data_dir,
            stop.clone(),
        )),
        None => tokio::spawn(async {}),
    };
    JobTasks { stop, task, rate_limit_sync: rates }
}

fn load_join_token(config: &Config) -> Result<Option<crate::config::SecretText>, RunError> {
    let token_file_error =
        |error: io::Error| RunError::File { key: "cluster.join_token_file", reason: error.to_string() };
    config.cluster.load_join_token().map_err(token_file_error)
}
