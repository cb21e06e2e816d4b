//! A background write load that runs during a fault, and the record of its acknowledged writes.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use anyhow::Result;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::admin::Admin;
use crate::endpoint::Endpoint;
use crate::node::Node;
use crate::realm::{Client, Realm};

/// The pause after a failed write, since requests to a stopped node fail instantly.
const AFTER_FAILURE: Duration = Duration::from_millis(20);

/// The writes that nodes acknowledged. An unacknowledged write may or may not have been applied.
#[derive(Debug, Default)]
pub struct Acknowledged {
    /// The IDs of the clients that were created.
    pub clients: Vec<String>,
    /// Tokens that were revoked.
    pub revoked: Vec<String>,
    /// The time of each acknowledgement, in order.
    pub at: Vec<Instant>,
    /// The number of writes that got no response or an error.
    pub others: usize,
}

fn locked<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Tasks that create clients and revoke tokens on a set of nodes until they are stopped.
pub struct Writers {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    shared: Arc<Mutex<Acknowledged>>,
}

struct Writer {
    admin: Admin,
    https: Endpoint,
    realm: Realm,
    client: Client,
    name: String,
    shared: Arc<Mutex<Acknowledged>>,
}

impl Writer {
    async fn make_client(&self, number: usize) -> Result<()> {
        let id = format!("{}-{number}", self.name);
        let path = format!("/v1/realms/{}/clients", self.realm.id);
        self.admin.post(&path, &Realm::client_body(&id)).await?.expect(201)?;
        let mut shared = locked(&self.shared);
        shared.at.push(Instant::now());
        shared.clients.push(id);
        Ok(())
    }

    async fn revoke_token(&self) -> Result<()> {
        let token = self.https.token(&self.client).await?;
        self.https.revoke(&self.client, &token).await?.expect(200)?;
        let mut shared = locked(&self.shared);
        shared.at.push(Instant::now());
        shared.revoked.push(token);
        Ok(())
    }

    async fn run(self, stop: CancellationToken) {
        for number in 0.. {
            if stop.is_cancelled() {
                return;
            }
            let done = if number % 2 == 0 { self.make_client(number).await } else { self.revoke_token().await };
            if done.is_err() {
                locked(&self.shared).others += 1;
                tokio::time::sleep(AFTER_FAILURE).await;
            }
        }
    }
}

impl Writers {
    /// Starts `each` writers on each of these nodes.
    pub fn start<'a>(nodes: impl IntoIterator<Item = &'a Node>, realm: &Realm, client: &Client, each: usize) -> Self {
        let (mut tasks, stop, shared) = (JoinSet::new(), CancellationToken::new(), Arc::default());
        for node in nodes {
            for task in 0..each {
                let writer = Writer {
                    admin: node.admin.clone(),
                    https: node.https.clone(),
                    realm: realm.clone(),
                    client: client.clone(),
                    name: format!("w{}-{task}", node.place),
                    shared: Arc::clone(&shared),
                };
                tasks.spawn(writer.run(stop.clone()));
            }
        }
        Self { tasks, stop, shared }
    }

    /// Returns the number of writes acknowledged so far.
    #[must_use]
    pub fn count(&self) -> usize {
        locked(&self.shared).at.len()
    }

    /// Stops the writers and returns the acknowledged writes.
    pub async fn stop(mut self) -> Acknowledged {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        std::mem::take(&mut *locked(&self.shared))
    }
}
