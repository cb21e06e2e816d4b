//! The cluster under test, which usually has three nodes.

use std::path::Path;

use serde_json::{Value, json};
use woad_tests::{AdminClient, Client, Node, NodeSpec, Realm};

use crate::load::LoadTarget;

use super::{ClientTls, create_realm, register_machine_client, start_nodes};

/// A running cluster with a realm and a client: its nodes in start order, and its leader.
pub(crate) struct BenchCluster {
    pub(crate) processes: woad_tests::Cluster,
    pub(crate) realm: Realm,
    /// A client that uses the client credentials grant.
    pub(crate) client: Client,
    /// The TLS configuration for the nodes' clients; `None` for plain HTTP.
    pub(crate) tls: Option<ClientTls>,
    leader: usize,
}

/// Returns the number of voters in a node's status.
pub(crate) fn count_voters(status: &Value) -> usize {
    let members = status.get("members").and_then(Value::as_array);
    members.map_or(0, |members| members.iter().filter(|member| member.get("voter") == Some(&json!(true))).count())
}

impl BenchCluster {
    /// Starts a three-node cluster with an ES256 realm.
    pub(crate) async fn start(dir: &Path) -> anyhow::Result<Self> {
        Self::start_with_binary(None, dir).await
    }

    /// Starts a three-node cluster that runs the given binary, if any, instead of the current one.
    pub(crate) async fn start_with_binary(program: Option<&Path>, dir: &Path) -> anyhow::Result<Self> {
        Self::start_with_size(3, program, dir).await
    }

    /// Starts a single node, which is the leader and has no followers.
    pub(crate) async fn start_single_node(dir: &Path) -> anyhow::Result<Self> {
        Self::start_with_size(1, None, dir).await
    }

    async fn start_with_size(count: usize, program: Option<&Path>, dir: &Path) -> anyhow::Result<Self> {
        let processes = start_nodes(count, program, dir).await?;
        let leader = processes.wait_for_leader(&(0..count).collect::<Vec<_>>()).await?;
        let admin = &processes.node(0)?.admin;
        let realm = create_realm(admin, "es256", "ES256").await?;
        let client = register_machine_client(admin, &realm).await?;
        Ok(Self { processes, realm, client, tls: None, leader })
    }

    /// Stops all nodes, applies `change` to their sites, and starts them again.
    pub(crate) async fn restart(&mut self, change: impl Fn(&mut NodeSpec)) -> anyhow::Result<()> {
        for node in &mut self.processes.nodes {
            node.terminate().await?;
        }
        for node in &mut self.processes.nodes {
            change(&mut node.spec);
            node.write_config()?;
            node.start(None)?;
        }
        let is_plain_http = self.nodes().iter().all(|node| node.spec.plain_http);
        self.tls = (!is_plain_http).then(|| ClientTls::new(&self.processes.ca)).transpose()?;
        self.settle().await
    }

    pub(crate) fn nodes(&self) -> &[Node] {
        &self.processes.nodes
    }

    pub(crate) fn leader(&self) -> anyhow::Result<&Node> {
        self.processes.node(self.leader)
    }

    pub(crate) fn followers(&self) -> anyhow::Result<[&Node; 2]> {
        let node_at = |offset: usize| self.processes.node((self.leader + offset) % self.nodes().len());
        Ok([node_at(1)?, node_at(2)?])
    }

    pub(crate) const fn leader_index(&self) -> usize {
        self.leader
    }

    pub(crate) fn leader_mut(&mut self) -> anyhow::Result<&mut Node> {
        self.processes.node_mut(self.leader)
    }

    pub(crate) fn follower_mut(&mut self) -> anyhow::Result<&mut Node> {
        self.processes.node_mut((self.leader + 1) % self.processes.nodes.len())
    }

    /// Returns the admin API client of the first node.
    pub(crate) fn admin(&self) -> anyhow::Result<&AdminClient> {
        Ok(&self.processes.node(0)?.admin)
    }

    /// Returns the suffix for row names that indicates whether clients use TLS.
    pub(crate) const fn protocol_suffix(&self) -> &'static str {
        if self.tls.is_some() { ", TLS" } else { "" }
    }

    /// Returns a target that sends requests to this node as the cluster's client.
    pub(crate) fn target(&self, node: &Node) -> anyhow::Result<LoadTarget> {
        self.target_for(&self.client, [node])
    }

    /// Returns a target that sends requests to these nodes in rotation, as a client of the cluster's realm.
    pub(crate) fn target_for<'a>(
        &self,
        client: &Client,
        nodes: impl IntoIterator<Item = &'a Node>,
    ) -> anyhow::Result<LoadTarget> {
        let addresses = nodes.into_iter().map(|node| node.https_address).collect();
        Ok(LoadTarget::for_client(addresses, self.realm.host(), client)?.with_tls(self.tls.clone()))
    }

    /// Waits until all nodes are ready and agree on a leader.
    pub(crate) async fn settle(&mut self) -> anyhow::Result<()> {
        for node in &mut self.processes.nodes {
            node.wait_until_ready().await?;
        }
        let running = self.processes.running_nodes();
        self.leader = self.processes.wait_for_leader(&running).await?;
        Ok(())
    }
}
