//! The test fixture: a three-node cluster with a realm and a client.

use std::process::Output;

use anyhow::Result;
use serde_json::{Value, json};
use tokio::process::Command;
use woad_tests::{Client, Cluster, ClusterSetup, Node, Realm, find_program};

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        Self::with_setup(ClusterSetup::default(), json!({})).await
    }

    pub(crate) async fn with_setup(setup: ClusterSetup, settings: Value) -> Result<Self> {
        let cluster = Cluster::start(setup).await?;
        let realm = cluster.create_realm(1, settings).await?;
        let client = cluster.create_client(2, &realm, "stream").await?;
        Ok(Self { cluster, realm, client })
    }

    pub(crate) fn node(&self, index: usize) -> &Node {
        &self.cluster.nodes[index]
    }

    /// Returns all nodes except the one at the given index.
    pub(crate) fn other_nodes(&self, index: usize) -> impl Iterator<Item = &Node> {
        self.cluster.nodes.iter().filter(move |node| node.index != index)
    }
}

/// Runs `woadctl` on a node's operations socket.
pub(crate) async fn woadctl(node: &Node, arguments: &[&str]) -> Result<Output> {
    let mut command = Command::new(find_program("woadctl")?);
    command.env_remove("WOAD_OPERATIONS_SOCKET").arg("--socket").arg(node.data_dir().join("woad.sock")).args(arguments);
    Ok(command.output().await?)
}
