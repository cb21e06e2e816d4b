//! The workload: the everyday requests of an organisation's clients and users, sent to every node, and the outcome of
//! each request.

mod dpop_and_par;
mod mfa;
mod provisioning;
mod recorder;
mod registers;
mod revocation;
mod single_use;
mod suspension;
mod token_requests;

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_test_authenticator::AuthenticatorApp;
use woad_tests::{Browser, Client, HttpsEndpoint, PrivateKeyJwtClient, Realm, ScimClient, TestApplication, TestUser};

use crate::oracle::single_use::CredentialKind;

pub(crate) use mfa::enrol_authenticator_app;
pub(crate) use provisioning::build_scim_user;
use recorder::RequestRecord;
pub(crate) use recorder::{Recorder, WorkloadRecords, timed};

/// The scopes that users request when they sign in.
pub(crate) const SCOPE: &str = "openid profile offline_access";

/// The endpoints through which clients reach one node.
#[derive(Clone, Debug)]
pub(crate) struct NodeEndpoints {
    pub(crate) index: usize,
    pub(crate) https: HttpsEndpoint,
    /// The SCIM client connected to this node.
    pub(crate) scim: ScimClient,
}

/// The nodes, clients and users that take part in the workload.
#[derive(Clone, Debug)]
pub(crate) struct Participants {
    /// The nodes that serve requests.
    pub(crate) nodes: Vec<NodeEndpoints>,
    pub(crate) realm: Realm,
    /// The client that requests, revokes and introspects tokens.
    pub(crate) client: Client,
    /// A public client, whose refresh tokens are valid only once.
    pub(crate) public_client: TestApplication,
    /// A confidential client, whose refresh tokens may be presented again within a grace period.
    pub(crate) confidential_client: TestApplication,
    /// A client that authenticates with a key instead of a secret.
    pub(crate) private_key_jwt_client: PrivateKeyJwtClient,
    /// The signed-in users, each with a browser.
    pub(crate) users: Vec<(TestUser, Browser)>,
    /// The user who has a second factor, or `None` if the cluster does not support second factors yet.
    pub(crate) mfa_user: Option<(TestUser, AuthenticatorApp)>,
    /// The number of this run of the workload, which keeps names unique across runs.
    pub(crate) run_number: usize,
}

impl Participants {
    /// Returns the node at an index, which wraps around.
    fn node(&self, index: usize) -> Result<&NodeEndpoints> {
        self.nodes.get(index % self.nodes.len().max(1)).context("no node is running")
    }
}

/// The state that each task of the workload holds.
#[derive(Clone)]
struct Worker {
    participants: Arc<Participants>,
    recorder: Arc<Recorder>,
    stop: CancellationToken,
    /// A counter for unique names.
    name_counter: Arc<AtomicUsize>,
}

impl Worker {
    fn node(&self, index: usize) -> Result<&NodeEndpoints> {
        self.participants.node(index)
    }

    /// Sleeps for `pause`. Returns `false` if the workload was stopped.
    async fn sleep_unless_stopped(&self, pause: Duration) -> bool {
        tokio::select! {
            () = self.stop.cancelled() => false,
            () = tokio::time::sleep(pause) => !self.stop.is_cancelled(),
        }
    }
}

/// A running workload.
pub(crate) struct Traffic {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    pub(crate) recorder: Arc<Recorder>,
    pub(crate) participants: Arc<Participants>,
}

impl Traffic {
    /// Starts all tasks of the workload against every node.
    pub(crate) fn start(participants: Participants) -> Self {
        let participants = Arc::new(participants);
        let recorder = Arc::new(Recorder::default());
        let stop = CancellationToken::new();
        let worker = Worker {
            participants: Arc::clone(&participants),
            recorder: Arc::clone(&recorder),
            stop: stop.clone(),
            name_counter: Arc::default(),
        };
        let mut tasks = JoinSet::new();
        for node in &participants.nodes {
            tasks.spawn(worker.clone().request_tokens(node.index));
            tasks.spawn(worker.clone().fetch_keys(node.index));
            tasks.spawn(worker.clone().revoke_tokens(node.index));
            tasks.spawn(worker.clone().create_users(node.index));
            tasks.spawn(worker.clone().access_registers(node.index));
        }
        if let Some((user, app)) = participants.mfa_user.clone() {
            tasks.spawn(worker.clone().present_mfa_codes(user, app));
        }
        let mut users = participants.users.iter();
        if let Some((user, browser)) = users.next() {
            tasks.spawn(worker.clone().rotate_refresh_tokens(
                participants.public_client.clone(),
                user.clone(),
                browser.clone(),
                CredentialKind::PublicRefreshToken,
            ));
        }
        if let Some((user, browser)) = users.next() {
            tasks.spawn(worker.clone().rotate_refresh_tokens(
                participants.confidential_client.clone(),
                user.clone(),
                browser.clone(),
                CredentialKind::ConfidentialRefreshToken,
            ));
        }
        if let Some((user, browser)) = users.next() {
            tasks.spawn(worker.clone().redeem_codes(user.clone(), browser.clone()));
        }
        if let Some((user, _)) = users.next() {
            tasks.spawn(worker.suspend_repeatedly(user.clone()));
        }
        Self { tasks, stop, recorder, participants }
    }

    /// Returns the number of writes acknowledged so far.
    pub(crate) fn acknowledged_writes(&self) -> usize {
        self.recorder.lock().acknowledged_at.len()
    }

    /// Stops the workload and waits for requests in flight.
    pub(crate) async fn stop(&mut self) {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
    }
}
