//! Load generator whose clients retry a failed request once, on another node.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{AdminClient, Client, HttpsEndpoint, Realm, quick_or_full};

/// The results of a load run.
#[derive(Debug, Default)]
pub(crate) struct LoadResults {
    /// The IDs of the clients whose creation was acknowledged.
    pub(crate) created_clients: Vec<String>,
    pub(crate) tokens: usize,
    /// Requests that failed twice.
    pub(crate) failures: Vec<String>,
}

/// A continuous stream of user and operator requests.
pub(crate) struct LoadGenerator {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    results: Arc<Mutex<LoadResults>>,
}

/// A node's public endpoint and its admin API.
pub(crate) type NodeEndpoints = (HttpsEndpoint, AdminClient);

async fn request_token(node: &NodeEndpoints, client: &Client) -> Result<()> {
    node.0.obtain_token(client).await.map(drop)
}

async fn create_client(node: &NodeEndpoints, realm: &Realm, id: &str) -> Result<()> {
    let path = format!("/v1/realms/{}/clients", realm.id);
    let response = node.1.post(&path, &Realm::client_body(id)).await?;
    // The first attempt may have created the client even though its response was lost.
    let created = response.status == 201 || (response.status == 409 && !response.body.contains("uninitialised"));
    ensure!(created, "{} {}", response.status, response.body);
    Ok(())
}

impl LoadGenerator {
    /// Starts `tasks_per_node` tasks for every node.
    pub(crate) fn start(nodes: &[NodeEndpoints], realm: &Realm, client: &Client, tasks_per_node: usize) -> Self {
        let mut tasks = JoinSet::new();
        let stop = CancellationToken::new();
        let results = Arc::<Mutex<LoadResults>>::default();
        for task in 0..nodes.len() * tasks_per_node {
            let mut nodes = nodes.to_vec();
            let first = task % nodes.len();
            nodes.rotate_left(first);
            let realm = realm.clone();
            let client = client.clone();
            let stop = stop.clone();
            let results = Arc::clone(&results);
            tasks.spawn(async move {
                for number in 0.. {
                    if stop.is_cancelled() {
                        return;
                    }
                    // Without a pause the tasks use the whole machine and starve the installations that they are
                    // waiting for.
                    tokio::time::sleep(quick_or_full(Duration::from_millis(200), Duration::ZERO)).await;
                    let id = format!("load-{task}-{number}");
                    let is_write = number % 2 == 0;
                    let mut errors = Vec::new();
                    for node in nodes.iter().take(2) {
                        let result = if is_write {
                            create_client(node, &realm, &id).await
                        } else {
                            request_token(node, &client).await
                        };
                        match result {
                            Ok(()) => break,
                            Err(error) => errors.push(format!("{error:#}")),
                        }
                    }
                    let Ok(mut results) = results.lock() else { return };
                    match (errors.len(), is_write) {
                        (2, _) => results.failures.push(format!("{id}: {}", errors.join("; then "))),
                        (_, true) => results.created_clients.push(id),
                        (_, false) => results.tokens += 1,
                    }
                }
            });
        }
        Self { tasks, stop, results }
    }

    /// Stops the tasks and returns their results.
    pub(crate) async fn stop(mut self) -> LoadResults {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        self.results.lock().map_or_default(|mut results| std::mem::take(&mut *results))
    }
}
