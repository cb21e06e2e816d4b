//! The cluster under test, which usually has three nodes.

use std::path::Path;

use serde_json::{Value, json};
use woad_tests::{Admin, Client, Node, Realm, Site};

use crate::load::Call;

use super::{Tls, machine, make_realm, start_nodes};

/// A running cluster with a realm and a client: its nodes in start order, and its leader.
pub(crate) struct Cluster {
    pub(crate) processes: woad_tests::Cluster,
    pub(crate) realm: Realm,
    /// A client that uses the client credentials grant.
    pub(crate) client: Client,
    /// The TLS configuration for the nodes' clients; `None` for plain HTTP.
    pub(crate) tls: Option<Tls>,
    leader: usize,
}

/// Returns the number of voters in a node's status.
pub(crate) fn voters(status: &Value) -> usize {
    let members = status.get("members").and_then(Value::as_array);
    members.map_or(0, |members| members.iter().filter(|member| member.get("voter") == Some(&json!(true))).count())
}

impl Cluster {
    /// Starts a three-node cluster with an ES256 realm.
    pub(crate) async fn form(folder: &Path) -> anyhow::Result<Self> {
        Self::form_by(None, folder).await
    }

    /// Starts a three-node cluster that runs the given binary, if any, instead of the current one.
    pub(crate) async fn form_by(program: Option<&Path>, folder: &Path) -> anyhow::Result<Self> {
        Self::of(3, program, folder).await
    }

    /// Starts a single node, which is the leader and has no followers.
    pub(crate) async fn alone(folder: &Path) -> anyhow::Result<Self> {
        Self::of(1, None, folder).await
    }

    async fn of(count: usize, program: Option<&Path>, folder: &Path) -> anyhow::Result<Self> {
        let processes = start_nodes(count, program, folder).await?;
        let leader = processes.leader(&(0..count).collect::<Vec<_>>()).await?;
        let admin = &processes.node(0)?.admin;
        let realm = make_realm(admin, "es256", "ES256").await?;
        let client = machine(admin, &realm).await?;
        Ok(Self { processes, realm, client, tls: None, leader })
    }

    /// Stops all nodes, applies `change` to their sites, and starts them again.
    pub(crate) async fn restart(&mut self, change: impl Fn(&mut Site)) -> anyhow::Result<()> {
        for node in &mut self.processes.nodes {
            node.terminate().await?;
        }
        for node in &mut self.processes.nodes {
            change(&mut node.site);
            node.configure()?;
            node.start(None)?;
        }
        let plain = self.nodes().iter().all(|node| node.site.plain);
        self.tls = (!plain).then(|| Tls::new(&self.processes.authority)).transpose()?;
        self.settle().await
    }

    pub(crate) fn nodes(&self) -> &[Node] {
        &self.processes.nodes
    }

    pub(crate) fn leader(&self) -> anyhow::Result<&Node> {
        self.processes.node(self.leader)
    }

    pub(crate) fn followers(&self) -> anyhow::Result<[&Node; 2]> {
        let at = |place: usize| self.processes.node((self.leader + place) % self.nodes().len());
        Ok([at(1)?, at(2)?])
    }

    pub(crate) const fn leader_place(&self) -> usize {
        self.leader
    }

    pub(crate) fn leader_mut(&mut self) -> anyhow::Result<&mut Node> {
        self.processes.node_mut(self.leader)
    }

    pub(crate) fn follower_mut(&mut self) -> anyhow::Result<&mut Node> {
        self.processes.node_mut((self.leader + 1) % self.processes.nodes.len())
    }

    /// Returns the admin API client of the first node.
    pub(crate) fn admin(&self) -> anyhow::Result<&Admin> {
        Ok(&self.processes.node(0)?.admin)
    }

    /// Returns the suffix for row names that indicates whether clients use TLS.
    pub(crate) const fn spoken(&self) -> &'static str {
        if self.tls.is_some() { ", TLS" } else { "" }
    }

    /// Returns a target that sends requests to this node as the cluster's client.
    pub(crate) fn call(&self, node: &Node) -> anyhow::Result<Call> {
        self.call_by(&self.client, [node])
    }

    /// Returns a target that sends requests to these nodes in rotation, as a client of the cluster's realm.
    pub(crate) fn call_by<'a>(
        &self,
        client: &Client,
        nodes: impl IntoIterator<Item = &'a Node>,
    ) -> anyhow::Result<Call> {
        let to = nodes.into_iter().map(|node| node.https_address).collect();
        Ok(Call::by_client(to, self.realm.host(), client)?.over(self.tls.clone()))
    }

    /// Waits until all nodes are ready and agree on a leader.
    pub(crate) async fn settle(&mut self) -> anyhow::Result<()> {
        for node in &mut self.processes.nodes {
            node.ready().await?;
        }
        let all = self.processes.running();
        self.leader = self.processes.leader(&all).await?;
        Ok(())
    }
}
