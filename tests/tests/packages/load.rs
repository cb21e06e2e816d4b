//! Load generator whose clients retry a failed request once, on another node.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::{Admin, Client, Endpoint, Realm, sized};

/// The results of a load run.
#[derive(Debug, Default)]
pub(crate) struct Record {
    /// The IDs of the clients whose creation was acknowledged.
    pub(crate) made: Vec<String>,
    pub(crate) tokens: usize,
    /// Requests that failed twice.
    pub(crate) failed: Vec<String>,
}

/// A continuous stream of user and operator requests.
pub(crate) struct Load {
    tasks: JoinSet<()>,
    stop: CancellationToken,
    record: Arc<Mutex<Record>>,
}

/// A node's public endpoint and its admin API.
pub(crate) type Node = (Endpoint, Admin);

async fn token(node: &Node, client: &Client) -> Result<()> {
    node.0.token(client).await.map(drop)
}

async fn make(node: &Node, realm: &Realm, id: &str) -> Result<()> {
    let path = format!("/v1/realms/{}/clients", realm.id);
    let answer = node.1.post(&path, &Realm::client_body(id)).await?;
    // The first attempt may have created the client even though its response was lost.
    let made = answer.status == 201 || (answer.status == 409 && !answer.body.contains("uninitialised"));
    ensure!(made, "{} {}", answer.status, answer.body);
    Ok(())
}

impl Load {
    /// Starts `each` tasks for every node.
    pub(crate) fn start(nodes: &[Node], realm: &Realm, client: &Client, each: usize) -> Self {
        let (mut tasks, stop, record) = (JoinSet::new(), CancellationToken::new(), Arc::<Mutex<Record>>::default());
        for task in 0..nodes.len() * each {
            let mut nodes = nodes.to_vec();
            let first = task % nodes.len();
            nodes.rotate_left(first);
            let (realm, client, stop, record) = (realm.clone(), client.clone(), stop.clone(), Arc::clone(&record));
            tasks.spawn(async move {
                for number in 0.. {
                    if stop.is_cancelled() {
                        return;
                    }
                    // Without a pause the tasks use the whole machine and starve the installations that they are
                    // waiting for.
                    tokio::time::sleep(sized(Duration::from_millis(200), Duration::ZERO)).await;
                    let id = format!("load-{task}-{number}");
                    let writes = number % 2 == 0;
                    let mut faults = Vec::new();
                    for node in nodes.iter().take(2) {
                        let done = if writes { make(node, &realm, &id).await } else { token(node, &client).await };
                        match done {
                            Ok(()) => break,
                            Err(error) => faults.push(format!("{error:#}")),
                        }
                    }
                    let Ok(mut record) = record.lock() else { return };
                    match (faults.len(), writes) {
                        (2, _) => record.failed.push(format!("{id}: {}", faults.join("; then "))),
                        (_, true) => record.made.push(id),
                        (_, false) => record.tokens += 1,
                    }
                }
            });
        }
        Self { tasks, stop, record }
    }

    /// Stops the tasks and returns their results.
    pub(crate) async fn stop(mut self) -> Record {
        self.stop.cancel();
        while self.tasks.join_next().await.is_some() {}
        self.record.lock().map(|mut record| std::mem::take(&mut *record)).unwrap_or_default()
    }
}
