//! Test clusters of real `woad` processes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::sync::OwnedSemaphorePermit;

use crate::ca::TestCa;
use crate::cluster_lock;
use crate::endpoint::HttpsEndpoint;
use crate::load_balancer::LoadBalancer;
use crate::log_fields;
use crate::node::{HOST, Node, OTHER_HOST, OTHER_PROGRAM_MARKER, START_MARKER};
use crate::node_spec::NodeSpec;
use crate::realm::{Client, Realm};
use crate::replicated_state::read_replicated_state;
use crate::wait::eventually;

/// The number of lines of each node's log that a failed test prints.
const LOG_TAIL_LINES: usize = 60;
/// An election takes less than a second, but a busy machine may be slow.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(20);
/// The time limit for reading the whole state of every node, including a few retries.
const STATE_READ_TIMEOUT: Duration = Duration::from_secs(90);

/// The size and settings of a test cluster.
#[derive(Clone, Copy, Debug)]
pub struct ClusterSetup {
    /// The number of nodes that are started as voters.
    pub nodes: usize,
    /// The number of nodes that are prepared but not started.
    pub spare_nodes: usize,
    /// The log size in bytes that triggers a snapshot. `None` uses the production default.
    pub snapshot_bytes: Option<u64>,
}

impl Default for ClusterSetup {
    fn default() -> Self {
        Self { nodes: 3, spare_nodes: 0, snapshot_bytes: None }
    }
}

/// A cluster of node processes, with a temporary directory that is removed when it is dropped.
pub struct Cluster {
    /// The nodes by index, spare nodes last.
    pub nodes: Vec<Node>,
    /// The CA that issues the certificates of the HTTPS listeners.
    pub ca: TestCa,
    /// The recovery bundle returned when the cluster was initialised, in the format that `woadctl cluster init` writes.
    pub recovery_bundle: String,
    secrets: Mutex<BTreeSet<String>>,
    finished: bool,
    /// Whether a failed test omits `INFO` lines from the logs that it prints.
    hide_info_logs: bool,
    _permit: Option<OwnedSemaphorePermit>,
    dir: TempDir,
}

/// Describes the first path at which the states of two nodes differ.
fn find_first_difference(states: &[(usize, BTreeMap<String, Value>)]) -> Option<String> {
    let (_, first) = states.first()?;
    states.iter().find_map(|(index, state)| {
        let paths = first.keys().chain(state.keys());
        let other = paths.into_iter().find(|path| first.get(*path) != state.get(*path))?;
        Some(format!("node {} reads {other} otherwise", index + 1))
    })
}

impl Cluster {
    /// Starts a cluster of three nodes.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn start_three_nodes() -> Result<Self> {
        Self::start(ClusterSetup::default()).await
    }

    /// Starts a cluster as described by `setup`.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn start(setup: ClusterSetup) -> Result<Self> {
        Self::start_with_config(setup, "").await
    }

    /// Like [`Self::start`], but appends `sections` to each node's configuration.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn start_with_config(setup: ClusterSetup, sections: &str) -> Result<Self> {
        let permit = cluster_lock::acquire().await?;
        Self::start_on_loopback(setup, sections, Some(permit)).await
    }

    /// Starts a single-node cluster alongside the test's main cluster, without taking the process-wide cluster lock.
    ///
    /// # Errors
    /// When the node does not start.
    pub async fn start_secondary() -> Result<Self> {
        Self::start_secondary_with_config("").await
    }

    /// Like [`Self::start_secondary`], but appends `sections` to the node's configuration.
    ///
    /// # Errors
    /// When the node does not start.
    pub async fn start_secondary_with_config(sections: &str) -> Result<Self> {
        Self::start_on_loopback(ClusterSetup { nodes: 1, ..ClusterSetup::default() }, sections, None).await
    }

    /// Like [`Self::start_secondary`], but as described by `setup`.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn start_beside(setup: ClusterSetup) -> Result<Self> {
        Self::start_on_loopback(setup, "", None).await
    }

    async fn start_on_loopback(
        setup: ClusterSetup,
        sections: &str,
        permit: Option<OwnedSemaphorePermit>,
    ) -> Result<Self> {
        let extra = setup.snapshot_bytes.map_or_default(|bytes| format!("debug_snapshot_bytes = {bytes}"));
        let specs = (0..setup.nodes + setup.spare_nodes)
            .map(|_| {
                Ok(NodeSpec {
                    node_settings: extra.clone(),
                    config_sections: sections.to_owned(),
                    ..NodeSpec::loopback()?
                })
            })
            .collect::<Result<Vec<_>>>()?;
        Self::bootstrap(specs, setup.nodes, TempDir::with_prefix("woad-")?, permit).await
    }

    /// Starts a cluster from these node specifications without taking the process-wide cluster lock: the caller must
    /// ensure that clusters don't distort each other's measurements. The first `running` nodes are started as voters.
    /// Their directories are created in `dir`.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn start_from_specs(specs: Vec<NodeSpec>, running: usize, dir: &std::path::Path) -> Result<Self> {
        Self::bootstrap(specs, running, TempDir::with_prefix_in("cluster-", dir)?, None).await
    }

    /// Creates the nodes' directories and configuration files without starting the nodes.
    fn prepare(specs: Vec<NodeSpec>, dir: TempDir, permit: Option<OwnedSemaphorePermit>) -> Result<Self> {
        NodeSpec::ensure_distinct_addresses(&specs)?;
        let ca = TestCa::new()?;
        let prepare = |(index, spec)| Node::prepare(dir.path(), index, &ca, spec);
        let nodes = specs.into_iter().enumerate().map(prepare).collect::<Result<Vec<_>>>()?;
        let secrets = Mutex::default();
        let recovery_bundle = String::new();
        let finished = false;
        let hide_info_logs = false;
        Ok(Self { nodes, ca, recovery_bundle, secrets, finished, hide_info_logs, _permit: permit, dir })
    }

    async fn bootstrap(
        specs: Vec<NodeSpec>,
        running: usize,
        dir: TempDir,
        permit: Option<OwnedSemaphorePermit>,
    ) -> Result<Self> {
        let mut cluster = Self::prepare(specs, dir, permit)?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node(0)?.wait_until_listening().await?;
        let response = cluster.node(0)?.admin.post_empty("/v1/cluster/init").await?.expect_status(201)?.json()?;
        let key = response.pointer("/recovery_bundle/cluster_key").and_then(Value::as_str);
        cluster.register_secret(key.context("no cluster key in the recovery bundle")?);
        cluster.recovery_bundle = response.get("recovery_bundle").context("no recovery bundle")?.to_string();
        cluster.node_mut(0)?.wait_until_ready().await?;
        for index in 1..running {
            cluster.join(index).await?;
        }
        Ok(cluster)
    }

    /// Starts a single-node cluster from an existing data directory.
    ///
    /// # Errors
    /// When the node does not become ready.
    pub async fn reopen(data: PathBuf) -> Result<Self> {
        let mut cluster = Self::prepare_single_node(NodeSpec { data_dir: Some(data), ..NodeSpec::loopback()? }).await?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.wait_until_ready().await?;
        Ok(cluster)
    }

    /// Prepares a single-node cluster without starting the node.
    ///
    /// # Errors
    /// When its directory cannot be created.
    pub async fn prepare_single_node(spec: NodeSpec) -> Result<Self> {
        let permit = Some(cluster_lock::acquire().await?);
        Self::prepare(vec![spec], TempDir::with_prefix("woad-")?, permit)
    }

    /// Returns the node at an index.
    ///
    /// # Errors
    /// When there is no node at that index.
    pub fn node(&self, index: usize) -> Result<&Node> {
        self.nodes.get(index).with_context(|| format!("no node at place {index}"))
    }

    /// Returns the node at an index mutably, to start or stop it.
    ///
    /// # Errors
    /// When there is no node at that index.
    pub fn node_mut(&mut self, index: usize) -> Result<&mut Node> {
        self.nodes.get_mut(index).with_context(|| format!("no node at place {index}"))
    }

    /// Registers a secret that must not appear in any log. The empty secret of a public client is ignored.
    pub fn register_secret(&self, text: &str) {
        if !text.is_empty() {
            self.secrets.lock().unwrap_or_else(PoisonError::into_inner).insert(text.to_owned());
        }
    }

    /// Creates a join token through the node at the given index.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_join_token(&self, index: usize) -> Result<String> {
        let response =
            self.node(index)?.admin.post("/v1/cluster/join-tokens", &json!({})).await?.expect_status(201)?.json()?;
        let token = response.get("token").and_then(Value::as_str).context("no token")?;
        let secret = token.split('.').nth(2).context("the join token has no secret")?;
        self.register_secret(secret);
        Ok(token.to_owned())
    }

    /// Prepares an additional spare node and returns its index.
    ///
    /// # Errors
    /// When its directory cannot be created.
    pub fn add_node(&mut self, spec: NodeSpec) -> Result<usize> {
        let index = self.nodes.len();
        self.nodes.push(Node::prepare(self.dir.path(), index, &self.ca, spec)?);
        Ok(index)
    }

    /// Starts a spare node with a join token and waits until it is a voter.
    ///
    /// # Errors
    /// When the node does not become a voter.
    pub async fn join(&mut self, index: usize) -> Result<()> {
        let first = self.nodes.iter_mut().position(|node| node.is_running().unwrap_or_default());
        let token = self.create_join_token(first.context("no node is running")?).await?;
        self.node_mut(index)?.start(Some(&token))?;
        self.node_mut(index)?.wait_until_ready().await?;
        let id = self.node(index)?.status_number("node").await?;
        let node = self.node(index)?;
        eventually("the new node votes", SETTLE_TIMEOUT, async || {
            let status = node.status().await.ok()?;
            let members = status.get("members")?.as_array()?.clone();
            let own_entry = members.iter().find(|member| member.get("id").and_then(Value::as_u64) == Some(id))?;
            own_entry.get("voter")?.as_bool().filter(|voter| *voter)
        })
        .await
        .map(drop)
    }

    /// Returns the indices of the running nodes.
    pub fn running_nodes(&mut self) -> Vec<usize> {
        self.nodes.iter_mut().filter_map(|node| node.is_running().unwrap_or_default().then_some(node.index)).collect()
    }

    /// Waits until the given nodes agree that one of them is the leader, and returns its index.
    ///
    /// # Errors
    /// When they don't agree within 20 s.
    pub async fn wait_for_leader(&self, indices: &[usize]) -> Result<usize> {
        let check = async || {
            let mut leader_ids = BTreeSet::new();
            let mut leader_index = None;
            for node in self.nodes.iter().filter(|node| indices.contains(&node.index)) {
                let status = node.status().await.ok()?;
                let leader = status.get("leader")?.as_u64()?;
                leader_ids.insert(leader);
                if status.get("node")?.as_u64()? == leader {
                    leader_index = Some(node.index);
                }
            }
            leader_index.filter(|_| leader_ids.len() == 1)
        };
        Ok(eventually("the nodes agree on a leader", SETTLE_TIMEOUT, check).await?.0)
    }

    /// Creates a realm that every node serves, through the node at the given index.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_realm(&self, index: usize, settings: Value) -> Result<Realm> {
        Realm::create(&self.node(index)?.admin, "main", &self.realm_hosts(HOST), settings).await
    }

    /// Starts a load balancer that puts all nodes behind one address.
    ///
    /// # Errors
    /// When there is no free port.
    pub async fn start_load_balancer(&self) -> Result<LoadBalancer> {
        LoadBalancer::start(self.nodes.iter().map(|node| node.https_address).collect()).await
    }

    /// Creates a realm whose issuer is the load balancer. The nodes also serve it under their own host names.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_realm_behind(
        &self,
        load_balancer: &LoadBalancer,
        index: usize,
        settings: Value,
    ) -> Result<Realm> {
        let hosts: Vec<String> = std::iter::once(load_balancer.authority()).chain(self.realm_hosts(HOST)).collect();
        Realm::create(&self.node(index)?.admin, "main", &hosts, settings).await
    }

    /// Returns the HTTPS endpoints of all nodes.
    #[must_use]
    pub fn endpoints(&self) -> Vec<HttpsEndpoint> {
        self.nodes.iter().map(|node| node.https.clone()).collect()
    }

    /// Creates a second realm under another host name.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_other_realm(&self, index: usize) -> Result<Realm> {
        Realm::create(&self.node(index)?.admin, "other", &self.realm_hosts(OTHER_HOST), json!({})).await
    }

    /// Returns a host name by itself and with each node's port.
    #[must_use]
    pub fn realm_hosts(&self, name: &str) -> Vec<String> {
        let ports = self.nodes.iter().map(|node| format!("{name}:{}", node.https_address.port()));
        let mut seen = BTreeSet::new();
        std::iter::once(name.to_owned()).chain(ports).filter(|host| seen.insert(host.clone())).collect()
    }

    /// Creates a client through the node at the given index.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn create_client(&self, index: usize, realm: &Realm, id: &str) -> Result<Client> {
        let client = realm.create_client(&self.node(index)?.admin, id).await?;
        self.register_secret(&client.secret);
        Ok(client)
    }

    /// Waits until the running nodes have applied the same entries, then checks that they return the same data for
    /// every table that the admin API exposes.
    ///
    /// # Errors
    /// When the nodes differ.
    pub async fn assert_replicas_equal(&mut self) -> Result<()> {
        let running = self.running_nodes();
        let nodes: Vec<&Node> = self.nodes.iter().filter(|node| running.contains(&node.index)).collect();
        // Nodes also write on their own (checkpoints, counts of rejected attempts). If such a write happens while they
        // are being read, it may explain a difference, so everything is read again.
        let comparison =
            eventually("the nodes stand at one entry while they are read", STATE_READ_TIMEOUT, async || {
                let before = common_applied_index(&nodes).await?;
                let mut states = Vec::new();
                for node in &nodes {
                    states.push((node.index, read_replicated_state(node).await.ok()?));
                }
                match find_first_difference(&states) {
                    None => Some(Ok(())),
                    Some(difference) => (common_applied_index(&nodes).await? == before).then_some(Err(difference)),
                }
            });
        comparison.await?.0.map_err(anyhow::Error::msg)
    }

    /// Checks that no running node has responded with status 500 since it started.
    ///
    /// # Errors
    /// When one has.
    pub async fn assert_no_internal_errors(&mut self) -> Result<()> {
        for index in self.running_nodes() {
            let metrics = self.node(index)?.admin.get("/metrics").await?.expect_status(200)?.body;
            let is_internal_error =
                |line: &&str| line.starts_with("woad_http_requests_total") && line.contains("code=\"500\"");
            if let Some(line) = metrics.lines().find(is_internal_error) {
                bail!("node {} returned 500: {line}", index + 1);
            }
        }
        Ok(())
    }

    /// Finishes a passing test. Checks that the running nodes are ready and have the same state, and that no log
    /// contains a panic, a secret or a field with two types.
    ///
    /// # Errors
    /// When a check fails.
    pub async fn finish(mut self) -> Result<()> {
        for index in 0..self.nodes.len() {
            if self.node_mut(index)?.is_running()? {
                self.node_mut(index)?.wait_until_ready().await?;
            }
        }
        self.assert_replicas_equal().await?;
        self.assert_no_internal_errors().await?;
        self.assert_logs_clean()?;
        self.finished = true;
        Ok(())
    }

    /// Stops the nodes without any checks. This is for benchmarks, whose clusters hold too much data to compare.
    ///
    /// # Errors
    /// When a node does not stop.
    pub async fn stop(mut self) -> Result<()> {
        for index in self.running_nodes() {
            self.node_mut(index)?.terminate().await?;
        }
        self.finished = true;
        Ok(())
    }

    /// Checks that no log contains a panic or a secret of this test, and that each log field has a single type.
    ///
    /// # Errors
    /// When a check fails. The error names the node, never the secret.
    pub fn assert_logs_clean(&self) -> Result<()> {
        let secrets = self.secrets.lock().unwrap_or_else(PoisonError::into_inner);
        for node in &self.nodes {
            let log = node.log();
            ensure!(!log.contains("panicked at"), "node {} panicked", node.index + 1);
            let leaked = secrets.iter().any(|secret| log.contains(secret.as_str()));
            ensure!(!leaked, "the log of node {} contains a secret", node.index + 1);
            // Earlier releases had fields with two types, so their output is skipped.
            let runs = log.split(START_MARKER).filter(|run| !run.starts_with(OTHER_PROGRAM_MARKER));
            log_fields::assert_consistent_types(&runs.collect::<String>())?;
        }
        Ok(())
    }

    /// Omits `INFO` lines from the node logs that a failed test prints.
    pub fn hide_info_logs(&mut self) {
        self.hide_info_logs = true;
    }

    /// Returns all secrets that this test has registered so far.
    #[must_use]
    pub fn secrets(&self) -> Vec<String> {
        self.secrets.lock().unwrap_or_else(PoisonError::into_inner).iter().cloned().collect()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        if self.finished {
            return;
        }
        for node in &self.nodes {
            let log = node.log();
            // Raft's own warnings about a dead peer would fill the output.
            let is_shown = |line: &&str| {
                !(line.contains("\"target\":\"openraft") || self.hide_info_logs && line.contains("\"level\":\"INFO\""))
            };
            let lines: Vec<&str> = log.lines().filter(is_shown).collect();
            eprintln!("---- node {}, last lines of {}", node.index + 1, lines.len());
            for line in lines.iter().skip(lines.len().saturating_sub(LOG_TAIL_LINES)) {
                eprintln!("{line}");
            }
        }
    }
}

/// Returns the log index that all these nodes have applied, or `None` while they differ.
async fn common_applied_index(nodes: &[&Node]) -> Option<u64> {
    let mut applied = BTreeSet::new();
    for node in nodes {
        applied.insert(node.status_number("applied").await.ok()?);
    }
    applied.pop_first().filter(|_| applied.is_empty())
}
