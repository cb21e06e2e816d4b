//! Runs a node from startup to shutdown.

mod answers;
mod controls;
mod failure;
mod lifecycle;
mod listeners;
mod news;
mod stop;
mod voms;

use std::io;
use std::num::NonZeroUsize;
use std::sync::Arc;

use tokio::task::{AbortHandle, JoinHandle};
use tokio_util::sync::CancellationToken;

use woad_admission::{Network, Throttle, ThrottleLimits};
use woad_http::{ClientCertificates, Judge, Load, PasswordPool};
use woad_outgoing::Outgoing;

pub use controls::Controls;
pub use lifecycle::Lifecycle;
use lifecycle::Parts;
pub use listeners::{OPERATIONS_CONNECTIONS, OPERATIONS_DRAIN};

use crate::backup::{Backups, Keeper};
use crate::config::Config;
use crate::jobs;
use crate::metrics::Metrics;
use crate::operations::socket::SocketError;
use crate::phase::{InvalidTransition, Phase};
use crate::rates;
use crate::refusals::Recording;
use crate::resources::{self, FilesError, Plan};
use crate::status::Status;
use crate::store::{Member, OpenError, Opener, Options, Presence};
use crate::supervisor::{self, MoreTime};
use crate::support::Support;
use crate::tls::ReloadError;
use crate::voms::Authorities;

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
    Certificate(#[from] ReloadError),
    /// TLS cannot be set up.
    #[error("TLS: {0}")]
    Tls(#[from] rustls::Error),
    /// A file that the configuration refers to cannot be read.
    #[error("{key}: {why}")]
    File {
        /// The configuration key.
        key: &'static str,
        /// The description of the problem.
        why: String,
    },
    /// The store could not be created, joined or opened.
    #[error(transparent)]
    Open(#[from] OpenError),
    /// The process cannot get enough file descriptors.
    #[error(transparent)]
    Files(#[from] FilesError),
    /// A metric name is already registered.
    #[error("metrics: {0}")]
    Metrics(#[from] prometheus::Error),
    /// The node attempted an invalid phase transition.
    #[error(transparent)]
    Phase(#[from] InvalidTransition),
    /// The threads for backups cannot be spawned.
    #[error("cannot spawn the backup threads: {0}")]
    Threads(#[source] io::Error),
    /// The store has failed permanently.
    #[error("this node has stopped serving: {0}")]
    Failed(#[source] raft_store::Fault),
    /// The store did not stop in time.
    #[error("the store did not stop in time")]
    StoreHangs,
}

/// Runs a node until it is told to stop.
///
/// # Errors
/// When the node cannot start, its store fails, or it does not stop in time.
pub async fn run(config: Config, opener: Arc<dyn Opener>, controls: Controls) -> Result<(), RunError> {
    let options = Options::from(&config);
    let presence = opener.presence(&options)?;
    let metrics = Arc::new(Metrics::new()?);
    let status = Arc::new(Status::default());
    // Before the operations listener opens, because a member must never report that it belongs to no cluster.
    if presence == Presence::Member {
        status.phases.enter(Phase::Starting)?;
    }
    let http = woad_http::Metrics::register(metrics.registry())?;
    let limits = &config.limits;
    let throttle = ThrottleLimits { burst: limits.failures, per_minute: limits.failures_per_minute };
    let authorities = Authorities::of(config.certificates.authorities.clone());
    let allowed: Vec<Network> = config.outgoing.allow.iter().map(|allowed| allowed.0).collect();
    let plan = Plan::of(&config.limits, resources::raise_files()?, resources::memory_limit());
    tracing::info!(?plan, "resource limits of this machine");
    let outgoing = Outgoing::new(allowed, config.outgoing.authorities.clone());
    let outgoing = Arc::new(outgoing.with_delivery_connections(plan.delivery_connections));
    let mail = config.mail.server(config.outgoing.authorities.clone());
    let mail = mail.map_err(|(key, why)| RunError::File { key, why })?;
    let post = Arc::new(jobs::Post::new(mail, Arc::clone(&outgoing)));
    let parts = Parts {
        metrics: Arc::clone(&metrics),
        http: http.clone(),
        passwords: passwords(&config, &http),
        throttle: Arc::new(Throttle::new(throttle)),
        certificates: client_certificates(&config, &authorities, &metrics).map(Arc::new),
        outgoing,
        program: controls.program.clone(),
        support: Arc::new(Support::new(&config)),
    };
    let lifecycle = Lifecycle::new(Arc::clone(&status), opener, options, parts);
    let lifecycle = Arc::new(lifecycle);
    let load = Load::new(plan.load, metrics.load.clone());
    let pressure = resources::watch(Arc::clone(&load), plan.memory, metrics.memory.clone());
    let pressure = tokio::spawn(pressure);
    let part = listeners::Shared { status, lifecycle, http, metrics, plan, load, authorities, post };

    // The operations listener opens first and closes last, because it reports on everything else.
    let operations_stop = CancellationToken::new();
    let operations = listeners::operations(&config, &part, &operations_stop)?;
    let outcome = serve(&config, presence, &part, &controls).await;
    operations_stop.cancel();
    operations.finished().await;
    pressure.abort();
    outcome
}

/// Sets up the handling of client certificates, if users can present one to this node.
fn client_certificates(
    config: &Config,
    authorities: &Arc<Authorities>,
    metrics: &Metrics,
) -> Option<ClientCertificates> {
    let (authorities, counts) = (Arc::clone(authorities), metrics.voms.clone());
    let judge =
        Judge::new(Arc::new(move || authorities.newest()), Arc::new(move |reason| counts.certificate_refused(reason)));
    config.certificates.sign_people_in().then(|| ClientCertificates::new(judge, config.certificates.port()))
}

fn passwords(config: &Config, metrics: &woad_http::Metrics) -> PasswordPool {
    // The configuration was validated, so there is at least one thread.
    let threads = usize::try_from(config.limits.password_threads).ok().and_then(NonZeroUsize::new);
    let queue = usize::try_from(config.limits.password_queue).unwrap_or(usize::MAX);
    PasswordPool::new(threads.unwrap_or(NonZeroUsize::MIN), queue, metrics.clone())
}

async fn serve(
    config: &Config,
    presence: Presence,
    part: &listeners::Shared,
    controls: &Controls,
) -> Result<(), RunError> {
    let started = tokio::select! {
        biased;
        () = controls.stop.cancelled() => Ok(None),
        started = start(config, presence, part, controls) => started.map(Some),
    };
    let watchdog = supervisor::watchdog(Arc::clone(&part.status));
    let failed = if let Ok(Some(_)) = &started { failure::until_stopped(part, controls).await } else { Ok(()) };
    let (serving, outcome) = match started {
        Ok(serving) => (serving, failed),
        Err(error) => (None, Err(error)),
    };
    if !controls.program.as_ref().is_some_and(|program| program.restarts()) {
        supervisor::stopping();
    }
    let stopped = stop::stop(&part.status, serving).await;
    watchdog.inspect(AbortHandle::abort);
    outcome.and(stopped)
}

/// The tasks of a running node.
struct Serving {
    https: listeners::Https,
    voms: Option<voms::Voms>,
    jobs: Jobs,
    refusals: Option<Recording>,
    /// The backup scheduler.
    backups: Option<Keeper>,
}

/// The background jobs, which work only while this node is the leader.
struct Jobs {
    stop: CancellationToken,
    task: JoinHandle<()>,
    /// The task that polls the other nodes for their request counts.
    rates: Option<AbortHandle>,
}

impl Jobs {
    /// Stops the jobs, and returns when the steps in progress have finished.
    async fn finished(self) {
        self.stop.cancel();
        if let Some(rates) = self.rates {
            rates.abort();
        }
        if self.task.await.is_err() {
            tracing::error!("the job runner panicked");
        }
    }
}

impl Serving {
    /// Stops accepting new work, and returns when the work in progress has finished or timed out.
    async fn drain(self) {
        drop(self.backups);
        let voms = async {
            if let Some(voms) = self.voms {
                voms.drain().await;
            }
        };
        tokio::join!(self.https.drain(), voms, self.jobs.finished());
        if let Some(refusals) = self.refusals {
            refusals.finished().await;
        }
    }
}

/// Opens the store and then the HTTPS listeners.
async fn start(
    config: &Config,
    presence: Presence,
    part: &listeners::Shared,
    controls: &Controls,
) -> Result<Serving, RunError> {
    // A member needs no join token, so it does not matter what happened to the token file.
    let token = if presence == Presence::Fresh { token(config)? } else { None };
    let waits = (presence == Presence::Member || token.is_some()).then(MoreTime::ask);
    match (presence, token) {
        (Presence::Member, _) => part.lifecycle.start().await?,
        (Presence::Fresh, Some(token)) => part.lifecycle.join(token).await?,
        (Presence::Fresh, None) => {
            tracing::warn!(socket = %config.socket().display(), "waiting for `woadctl cluster init` or a join token");
            supervisor::ready("waiting for `woadctl cluster init` or a join token");
        }
    }
    let member = part.status.opened().await;
    for collector in member.collectors() {
        part.metrics.add(collector)?;
    }
    let https = listeners::https(config, part, &controls.reload)?;
    let voms = voms::Voms::start(config, part, &https)?;
    let recording = |services: &woad_http::Services| {
        let callers = part.lifecycle.foreign_callers();
        Recording::start(services.clone(), Arc::clone(&member), callers, part.metrics.refusals.clone())
    };
    let refusals = part.lifecycle.services().map(recording);
    let keep = |backups: Arc<Backups>| backups.keep_schedule(Arc::clone(&member), part.metrics.backups.clone());
    let backups = part.lifecycle.backups().map(keep).transpose().map_err(RunError::Threads)?;
    let jobs = start_jobs(part, member, config.node.data_dir.clone());
    part.status.phases.enter(Phase::Running)?;
    drop(waits);
    supervisor::ready("serves");
    controls.serving.notify_one();
    Ok(Serving { https, voms, jobs, refusals, backups })
}

fn start_jobs(part: &listeners::Shared, member: Arc<dyn Member>, folder: std::path::PathBuf) -> Jobs {
    let stop = CancellationToken::new();
    let metrics = part.metrics.jobs.clone();
    let services = part.lifecycle.services();
    let rates =
        services.map(|services| tokio::spawn(rates::exchange(services.clone(), Arc::clone(&member))).abort_handle());
    let task = match services {
        Some(services) => tokio::spawn(jobs::run(
            services.clone(),
            member,
            part.lifecycle.backups(),
            metrics,
            (Arc::clone(&part.post), folder),
            stop.clone(),
        )),
        None => tokio::spawn(async {}),
    };
    Jobs { stop, task, rates }
}

fn token(config: &Config) -> Result<Option<crate::config::SecretText>, RunError> {
    let failed = |error: io::Error| RunError::File { key: "cluster.join_token_file", why: error.to_string() };
    config.cluster.token().map_err(failed)
}
