//! Initialises, joins or opens a node's store.

use std::sync::{Arc, OnceLock};

use raft_store_core::store::BoxFuture;
use woad_admin::{InitError, Running};
use woad_admission::Throttle;
use woad_http::{ClientCertificates, PasswordPool, Services};
use woad_outgoing::Outgoing;
use zeroize::Zeroizing;

use super::RunError;
use super::answers::Answers;
use super::news::News;
use crate::backup::Backups;
use crate::config::SecretText;
use crate::foreign_callers::ForeignCallers;
use crate::metrics::Metrics;
use crate::phase::{InvalidTransition, Phase};
use crate::program::Program;
use crate::status::Status;
use crate::store::{Member, Opener, Options};
use crate::support::Support;

/// Opens the process's only store, for the first caller that requests it.
pub struct Lifecycle(Arc<Inner>);

struct Inner {
    status: Arc<Status>,
    opener: Arc<dyn Opener>,
    options: Options,
    parts: Parts,
    services: OnceLock<Services>,
    /// Set together with the services. An inner `None` means that the store does not support backups.
    backups: OnceLock<Option<Arc<Backups>>>,
    foreign_callers: Arc<ForeignCallers>,
}

/// The dependencies that protocols need in addition to the store.
pub struct Parts {
    /// All metrics of this process.
    pub metrics: Arc<Metrics>,
    /// The metrics of the protocols.
    pub http: woad_http::Metrics,
    /// The thread pool that hashes passwords.
    pub passwords: PasswordPool,
    /// Throttles failed authentications.
    pub throttle: Arc<Throttle>,
    /// The validation of client certificates.
    pub certificates: Option<Arc<ClientCertificates>>,
    /// The client for outgoing requests, such as those for clients' published keys.
    pub outgoing: Arc<Outgoing>,
    /// The binary that this process was started from.
    pub program: Option<Arc<Program>>,
    /// This node's part of a support bundle.
    pub support: Arc<Support>,
}

impl Inner {
    fn opened(&self, member: Arc<dyn Member>) {
        // The phase permits only one opening at a time, and none after the first that succeeds.
        let parts = &self.parts;
        let backups = member.backup().map(|source| Arc::new(Backups::new(source, &self.options)));
        let news = News { status: Arc::downgrade(&self.status), backups: backups.clone() };
        let services = Services::new(member.store(), parts.http.clone())
            .with_passwords(parts.passwords.clone())
            .with_throttle(Arc::clone(&parts.throttle))
            .with_certificates(parts.certificates.clone())
            .with_outgoing(Arc::clone(&parts.outgoing))
            .with_session_check(woad_connectors::confirm_session)
            .with_cluster(Arc::new(news));
        let _ = self.services.set(services.clone());
        let answers = Answers {
            node: member.control().status().node.0,
            status: Arc::downgrade(&self.status),
            services,
            metrics: Arc::clone(&parts.metrics),
            program: parts.program.clone(),
            support: Arc::clone(&parts.support),
            backups: backups.clone(),
            callers: Arc::clone(&self.foreign_callers),
        };
        let _ = self.backups.set(backups);
        member.control().answer_with(Arc::new(move |question: &str| answers.answer(question)));
        self.status.set_member(member);
    }

    /// Creates the cluster. Runs to completion even if the caller stops waiting.
    async fn init(&self) -> Result<Zeroizing<String>, InitError> {
        match self.opener.init(self.options.clone()).await {
            Ok((member, bundle)) => {
                self.opened(member);
                Ok(bundle)
            }
            Err(error) => {
                tracing::error!(%error, "failed to create the cluster");
                // Fails only if the node was told to stop in the meantime.
                let _ = self.status.phases.enter(Phase::Uninitialised);
                Err(InitError::Failed(error.to_string()))
            }
        }
    }

    /// Joins a cluster. Runs to completion even if the caller stops waiting.
    async fn join(&self, token: SecretText) -> Result<(), InitError> {
        match self.opener.join(self.options.clone(), token).await {
            Ok(member) => {
                self.opened(member);
                Ok(())
            }
            Err(error) => {
                tracing::error!(%error, "failed to join the cluster");
                // Fails only if the node was told to stop in the meantime.
                let _ = self.status.phases.enter(Phase::Uninitialised);
                Err(InitError::Failed(error.to_string()))
            }
        }
    }

    /// Enters the starting phase to create or join a cluster, unless that has already happened.
    fn begin(&self) -> Result<(), InitError> {
        self.status.phases.enter(Phase::Starting).map_err(|refused: InvalidTransition| match refused.from {
            Phase::Draining | Phase::Stopped => InitError::Failed(refused.to_string()),
            _ => InitError::Initialised,
        })
    }
}

impl Lifecycle {
    /// Creates the lifecycle without opening the store.
    #[must_use]
    pub fn new(status: Arc<Status>, opener: Arc<dyn Opener>, options: Options, parts: Parts) -> Self {
        Self(Arc::new(Inner {
            status,
            opener,
            options,
            parts,
            services: OnceLock::new(),
            backups: OnceLock::new(),
            foreign_callers: Arc::default(),
        }))
    }

    /// Returns the services that protocols use, once there is a store.
    #[must_use]
    pub fn services(&self) -> Option<&Services> {
        self.0.services.get()
    }

    /// Returns the backup service, once there is a store that supports backups.
    #[must_use]
    pub fn backups(&self) -> Option<Arc<Backups>> {
        self.0.backups.get().cloned().flatten()
    }

    /// Returns the tracker of nodes of another cluster that connect to this one.
    #[must_use]
    pub fn foreign_callers(&self) -> Arc<ForeignCallers> {
        Arc::clone(&self.0.foreign_callers)
    }

    /// Opens the store in the data directory. A member is in [`Phase::Starting`] from the start of its process.
    ///
    /// # Errors
    /// When the store cannot be opened.
    pub async fn start(&self) -> Result<(), RunError> {
        let member = self.0.opener.start(self.0.options.clone()).await?;
        self.0.opened(member);
        Ok(())
    }

    /// Joins a cluster.
    ///
    /// # Errors
    /// When the cluster does not admit this node.
    pub async fn join(&self, token: SecretText) -> Result<(), RunError> {
        self.0.status.phases.enter(Phase::Starting)?;
        let member = self.0.opener.join(self.0.options.clone(), token).await?;
        self.0.opened(member);
        Ok(())
    }
}

impl woad_admin::Lifecycle for Lifecycle {
    fn running(&self) -> Option<Running> {
        if !matches!(self.0.status.phases.now(), Phase::Starting | Phase::Running) {
            return None;
        }
        let member = self.0.status.member()?;
        let backups = self.backups();
        let mut findings = self.0.foreign_callers.findings();
        findings.extend(backups.iter().flat_map(|backups| backups.findings()));
        let backups = backups.map(|backups| backups as Arc<dyn woad_admin::Backups>);
        Some(Running { services: self.services()?.clone(), control: member.control(), backups, findings })
    }

    fn is_starting_or_stopping(&self) -> bool {
        self.0.status.phases.now() != Phase::Uninitialised
    }

    fn init(&self) -> BoxFuture<'_, Result<Zeroizing<String>, InitError>> {
        let inner = Arc::clone(&self.0);
        Box::pin(async move {
            inner.begin()?;
            let made = tokio::spawn(async move { inner.init().await }).await;
            made.unwrap_or_else(|error| Err(InitError::Failed(error.to_string())))
        })
    }

    fn join(&self, token: Zeroizing<String>) -> BoxFuture<'_, Result<(), InitError>> {
        let inner = Arc::clone(&self.0);
        Box::pin(async move {
            inner.begin()?;
            let token = SecretText::new(token.trim().to_owned());
            let joined = tokio::spawn(async move { inner.join(token).await }).await;
            joined.unwrap_or_else(|error| Err(InitError::Failed(error.to_string())))
        })
    }
}
