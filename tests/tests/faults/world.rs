//! The test fixture: a three-node cluster with a realm and a client.

use std::process::Output;

use anyhow::Result;
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Client, Cluster, Node, Realm, Setup, program};

pub(crate) struct World {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
}

impl World {
    pub(crate) async fn new() -> Result<Self> {
        Self::with(Setup::default(), json!({})).await
    }

    pub(crate) async fn with(setup: Setup, settings: Value) -> Result<Self> {
        let cluster = Cluster::start(setup).await?;
        let realm = cluster.realm(1, settings).await?;
        let client = cluster.client(2, &realm, "stream").await?;
        Ok(Self { cluster, realm, client })
    }

    pub(crate) fn node(&self, place: usize) -> &Node {
        &self.cluster.nodes[place]
    }

    /// Returns all nodes except the one at the given index.
    pub(crate) fn others(&self, place: usize) -> impl Iterator<Item = &Node> {
        self.cluster.nodes.iter().filter(move |node| node.place != place)
    }
}

/// Runs `woadctl` on a node's operations socket.
pub(crate) async fn woadctl(node: &Node, arguments: &[&str]) -> Result<Output> {
    let mut command = Command::new(program("woadctl")?);
    command.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(node.data().join("woad.sock")).args(arguments);
    Ok(command.output().await?)
}
