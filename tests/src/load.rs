//! A background write load that runs during a fault, and the record of its acknowledged writes.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Result;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::admin_client::AdminClient;
use crate::endpoint::HttpsEndpoint;
use crate::node::Node;
use crate::realm::{Client, Realm};

/// The pause after a failed write, since requests to a stopped node fail instantly.
const FAILURE_BACKOFF: Duration = Duration::from_millis(20);

/// The writes that nodes acknowledged. An unacknowledged write may or may not have been applied.
#[derive(Debug, Default)]
pub struct AcknowledgedWrites {
    /// The IDs of the clients that were created.
    pub clients: Vec<String>,
    /// Tokens that were revoked.
    pub revoked_tokens: Vec<String>,
    /// The time of each acknowledgement, in order.
    pub timestamps: Vec<Instant>,
    /// The number of writes that got no response or an error.
    pub unacknowledged_count: usize,
}

fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Tasks that create clients and revoke tokens on a set of nodes until they are stopped.
pub struct BackgroundWriters {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    acknowledged: Arc<Mutex<AcknowledgedWrites>>,
}

struct Writer {
    admin: AdminClient,
    https: HttpsEndpoint,
    realm: Realm,
    client: Client,
    name: String,
    acknowledged: Arc<Mutex<AcknowledgedWrites>>,
}

impl Writer {
    async fn create_client(&self, number: usize) -> Result<()> {
        let id = format!("{}-{number}", self.name);
        let path = format!("/v1/realms/{}/clients", self.realm.id);
        self.admin.post(&path, &Realm::client_body(&id)).await?.expect_status(201)?;
        let mut shared = lock(&self.acknowledged);
        shared.timestamps.push(Instant::now());
        shared.clients.push(id);
        Ok(())
    }

    async fn revoke_token(&self) -> Result<()> {
        let token = self.https.obtain_token(&self.client).await?;
        self.https.revoke(&self.client, &token).await?.expect_status(200)?;
        let mut shared = lock(&self.acknowledged);
        shared.timestamps.push(Instant::now());
        shared.revoked_tokens.push(token);
        Ok(())
    }

    async fn run(self, stop: CancellationToken) {
        for number in 0.. {
            if stop.is_cancelled() {
                return;
            }
            let result = if number % 2 == 0 { self.create_client(number).await } else { self.revoke_token().await };
            if result.is_err() {
                lock(&self.acknowledged).unacknowledged_count += 1;
                tokio::time::sleep(FAILURE_BACKOFF).await;
            }
        }
    }
}

impl BackgroundWriters {
    /// Starts `writers_per_node` writers on each of these nodes.
    pub fn start<'a>(
        nodes: impl IntoIterator<Item = &'a Node>,
        realm: &Realm,
        client: &Client,
        writers_per_node: usize,
    ) -> Self {
        let mut tasks = JoinSet::new();
        let stop = CancellationToken::new();
        let shared = Arc::default();
        for node in nodes {
            for task in 0..writers_per_node {
                let writer = Writer {
                    admin: node.admin.clone(),
                    https: node.https.clone(),
                    realm: realm.clone(),
                    client: client.clone(),
                    name: format!("w{}-{task}", node.index),
                    acknowledged: Arc::clone(&shared),
                };
                tasks.spawn(writer.run(stop.clone()));
            }
        }
        Self { tasks, stop, acknowledged: shared }
    }

    /// Returns the number of writes acknowledged so far.
    #[must_use]
    pub fn count(&self) -> usize {
        lock(&self.acknowledged).timestamps.len()
    }

    /// Stops the writers and returns the acknowledged writes.
    pub async fn stop(mut self) -> AcknowledgedWrites {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        std::mem::take(&mut *lock(&self.acknowledged))
    }
}
