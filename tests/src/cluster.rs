//! Test clusters of real `woad` processes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::sync::OwnedSemaphorePermit;

use crate::authority::Authority;
use crate::endpoint::Endpoint;
use crate::gate::Gate;
use crate::log_fields;
use crate::node::{HOST, LIFE, Node, OTHER_HOST, OTHER_PROGRAM};
use crate::realm::{Client, Realm};
use crate::site::Site;
use crate::state::state_of;
use crate::turn;
use crate::wait::eventually;

/// The number of lines of each node's log that a failed test prints.
const LOG_TAIL: usize = 60;
/// An election takes less than a second, but a busy machine may be slow.
const SETTLE: Duration = Duration::from_secs(20);
/// The time limit for reading the whole state of every node, including a few retries.
const READS: Duration = Duration::from_secs(90);

/// The size and settings of a test cluster.
#[derive(Clone, Copy, Debug)]
pub struct Setup {
    /// The number of nodes that are started as voters.
    pub nodes: usize,
    /// The number of nodes that are prepared but not started.
    pub spare: usize,
    /// The log size in bytes that triggers a snapshot. `None` uses the production default.
    pub snapshot_bytes: Option<u64>,
}

impl Default for Setup {
    fn default() -> Self {
        Self { nodes: 3, spare: 0, snapshot_bytes: None }
    }
}

/// A cluster of node processes, with a temporary directory that is removed when it is dropped.
pub struct Cluster {
    /// The nodes by index, spare nodes last.
    pub nodes: Vec<Node>,
    /// The CA that issues the certificates of the HTTPS listeners.
    pub authority: Authority,
    /// The recovery bundle returned when the cluster was initialised, in the format that `woadctl cluster init` writes.
    pub bundle: String,
    secrets: Mutex<BTreeSet<String>>,
    finished: bool,
    /// Whether a failed test omits `INFO` lines from the logs that it prints.
    complaints: bool,
    _turn: Option<OwnedSemaphorePermit>,
    folder: TempDir,
}

/// Describes the first path at which the states of two nodes differ.
fn difference(states: &[(usize, BTreeMap<String, Value>)]) -> Option<String> {
    let (_, first) = states.first()?;
    states.iter().find_map(|(place, state)| {
        let paths = first.keys().chain(state.keys());
        let other = paths.into_iter().find(|path| first.get(*path) != state.get(*path))?;
        Some(format!("node {} reads {other} otherwise", place + 1))
    })
}

impl Cluster {
    /// Starts a cluster of three nodes.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn three() -> Result<Self> {
        Self::start(Setup::default()).await
    }

    /// Starts a cluster as described by `setup`.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn start(setup: Setup) -> Result<Self> {
        Self::configured(setup, "").await
    }

    /// Like [`Self::start`], but appends `sections` to each node's configuration.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn configured(setup: Setup, sections: &str) -> Result<Self> {
        let turn = turn::take().await?;
        Self::assemble(setup, sections, Some(turn)).await
    }

    /// Starts a single-node cluster alongside the test's main cluster, without taking the process-wide cluster lock.
    ///
    /// # Errors
    /// When the node does not start.
    pub async fn one_beside() -> Result<Self> {
        Self::configured_beside("").await
    }

    /// Like [`Self::one_beside`], but appends `sections` to the node's configuration.
    ///
    /// # Errors
    /// When the node does not start.
    pub async fn configured_beside(sections: &str) -> Result<Self> {
        Self::assemble(Setup { nodes: 1, ..Setup::default() }, sections, None).await
    }

    async fn assemble(setup: Setup, sections: &str, turn: Option<OwnedSemaphorePermit>) -> Result<Self> {
        let extra = setup.snapshot_bytes.map(|bytes| format!("debug_snapshot_bytes = {bytes}")).unwrap_or_default();
        let sites = (0..setup.nodes + setup.spare)
            .map(|_| Ok(Site { node: extra.clone(), sections: sections.to_owned(), ..Site::loopback()? }))
            .collect::<Result<Vec<_>>>()?;
        Self::form(sites, setup.nodes, TempDir::with_prefix("woad-")?, turn).await
    }

    /// Starts a cluster from these node specifications without taking the process-wide cluster lock: the caller must
    /// ensure that clusters don't distort each other's measurements. The first `running` nodes are started as voters.
    /// Their directories are created in `folder`.
    ///
    /// # Errors
    /// When the nodes don't form a cluster.
    pub async fn at(sites: Vec<Site>, running: usize, folder: &std::path::Path) -> Result<Self> {
        Self::form(sites, running, TempDir::with_prefix_in("cluster-", folder)?, None).await
    }

    /// Creates the nodes' directories and configuration files without starting the nodes.
    fn prepare(sites: Vec<Site>, folder: TempDir, turn: Option<OwnedSemaphorePermit>) -> Result<Self> {
        Site::distinct(&sites)?;
        let authority = Authority::new()?;
        let prepare = |(place, site)| Node::prepare(folder.path(), place, &authority, site);
        let nodes = sites.into_iter().enumerate().map(prepare).collect::<Result<Vec<_>>>()?;
        let secrets = Mutex::default();
        let bundle = String::new();
        let (finished, complaints) = (false, false);
        Ok(Self { nodes, authority, bundle, secrets, finished, complaints, _turn: turn, folder })
    }

    async fn form(
        sites: Vec<Site>,
        running: usize,
        folder: TempDir,
        turn: Option<OwnedSemaphorePermit>,
    ) -> Result<Self> {
        let mut cluster = Self::prepare(sites, folder, turn)?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node(0)?.listens().await?;
        let made = cluster.node(0)?.admin.order("/v1/cluster/init").await?.expect(201)?.json()?;
        let key = made.pointer("/recovery_bundle/cluster_key").and_then(Value::as_str);
        cluster.secret(key.context("no cluster key in the recovery bundle")?);
        cluster.bundle = made.get("recovery_bundle").context("no recovery bundle")?.to_string();
        cluster.node_mut(0)?.ready().await?;
        for place in 1..running {
            cluster.join(place).await?;
        }
        Ok(cluster)
    }

    /// Starts a single-node cluster from an existing data directory.
    ///
    /// # Errors
    /// When the node does not become ready.
    pub async fn reopened(data: PathBuf) -> Result<Self> {
        let mut cluster = Self::asleep(Site { data: Some(data), ..Site::loopback()? }).await?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.ready().await?;
        Ok(cluster)
    }

    /// Prepares a single-node cluster without starting the node.
    ///
    /// # Errors
    /// When its directory can't be created.
    pub async fn asleep(site: Site) -> Result<Self> {
        let turn = Some(turn::take().await?);
        Self::prepare(vec![site], TempDir::with_prefix("woad-")?, turn)
    }

    /// Returns the node at an index.
    ///
    /// # Errors
    /// When there is no node at that index.
    pub fn node(&self, place: usize) -> Result<&Node> {
        self.nodes.get(place).with_context(|| format!("no node at place {place}"))
    }

    /// Returns the node at an index mutably, to start or stop it.
    ///
    /// # Errors
    /// When there is no node at that index.
    pub fn node_mut(&mut self, place: usize) -> Result<&mut Node> {
        self.nodes.get_mut(place).with_context(|| format!("no node at place {place}"))
    }

    /// Registers a secret that must not appear in any log. The empty secret of a public client is ignored.
    pub fn secret(&self, text: &str) {
        if !text.is_empty() {
            self.secrets.lock().unwrap_or_else(PoisonError::into_inner).insert(text.to_owned());
        }
    }

    /// Creates a join token through the node at the given index.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn join_token(&self, place: usize) -> Result<String> {
        let made = self.node(place)?.admin.post("/v1/cluster/join-tokens", &json!({})).await?.expect(201)?.json()?;
        let token = made.get("token").and_then(Value::as_str).context("no token")?;
        let secret = token.split('.').nth(2).context("a join token has a secret")?;
        self.secret(secret);
        Ok(token.to_owned())
    }

    /// Prepares an additional spare node and returns its index.
    ///
    /// # Errors
    /// When its directory can't be created.
    pub fn add(&mut self, site: Site) -> Result<usize> {
        let place = self.nodes.len();
        self.nodes.push(Node::prepare(self.folder.path(), place, &self.authority, site)?);
        Ok(place)
    }

    /// Starts a spare node with a join token and waits until it is a voter.
    ///
    /// # Errors
    /// When the node does not become a voter.
    pub async fn join(&mut self, place: usize) -> Result<()> {
        let first = self.nodes.iter_mut().position(|node| node.runs().unwrap_or_default());
        let token = self.join_token(first.context("no node runs")?).await?;
        self.node_mut(place)?.start(Some(&token))?;
        self.node_mut(place)?.ready().await?;
        let id = self.node(place)?.figure("node").await?;
        let node = self.node(place)?;
        eventually("the new node votes", SETTLE, async || {
            let status = node.status().await.ok()?;
            let members = status.get("members")?.as_array()?.clone();
            let own = members.iter().find(|member| member.get("id").and_then(Value::as_u64) == Some(id))?;
            own.get("voter")?.as_bool().filter(|voter| *voter)
        })
        .await
        .map(drop)
    }

    /// Returns the indices of the running nodes.
    pub fn running(&mut self) -> Vec<usize> {
        self.nodes.iter_mut().filter_map(|node| node.runs().unwrap_or_default().then_some(node.place)).collect()
    }

    /// Waits until the given nodes agree that one of them is the leader, and returns its index.
    ///
    /// # Errors
    /// When they don't agree within 20 s.
    pub async fn leader(&self, among: &[usize]) -> Result<usize> {
        let look = async || {
            let (mut named, mut leading) = (BTreeSet::new(), None);
            for node in self.nodes.iter().filter(|node| among.contains(&node.place)) {
                let status = node.status().await.ok()?;
                let leader = status.get("leader")?.as_u64()?;
                named.insert(leader);
                if status.get("node")?.as_u64()? == leader {
                    leading = Some(node.place);
                }
            }
            leading.filter(|_| named.len() == 1)
        };
        Ok(eventually("the nodes agree on a leader", SETTLE, look).await?.0)
    }

    /// Creates a realm that every node serves, through the node at the given index.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn realm(&self, place: usize, settings: Value) -> Result<Realm> {
        Realm::create(&self.node(place)?.admin, "main", &self.hosts(HOST), settings).await
    }

    /// Starts a load balancer that puts all nodes behind one address.
    ///
    /// # Errors
    /// When there is no free port.
    pub async fn gate(&self) -> Result<Gate> {
        Gate::open(self.nodes.iter().map(|node| node.https_address).collect()).await
    }

    /// Creates a realm whose issuer is the load balancer. The nodes also serve it under their own host names.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn realm_behind(&self, gate: &Gate, place: usize, settings: Value) -> Result<Realm> {
        let hosts: Vec<String> = std::iter::once(gate.authority()).chain(self.hosts(HOST)).collect();
        Realm::create(&self.node(place)?.admin, "main", &hosts, settings).await
    }

    /// Returns the HTTPS endpoints of all nodes.
    #[must_use]
    pub fn endpoints(&self) -> Vec<Endpoint> {
        self.nodes.iter().map(|node| node.https.clone()).collect()
    }

    /// Creates a second realm under another host name.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn other_realm(&self, place: usize) -> Result<Realm> {
        Realm::create(&self.node(place)?.admin, "other", &self.hosts(OTHER_HOST), json!({})).await
    }

    fn hosts(&self, name: &str) -> Vec<String> {
        let ports = self.nodes.iter().map(|node| format!("{name}:{}", node.https_address.port()));
        let mut seen = BTreeSet::new();
        std::iter::once(name.to_owned()).chain(ports).filter(|host| seen.insert(host.clone())).collect()
    }

    /// Creates a client through the node at the given index.
    ///
    /// # Errors
    /// When the request is rejected.
    pub async fn client(&self, place: usize, realm: &Realm, id: &str) -> Result<Client> {
        let client = realm.client(&self.node(place)?.admin, id).await?;
        self.secret(&client.secret);
        Ok(client)
    }

    /// Waits until the running nodes have applied the same entries, then checks that they return the same data for
    /// every table that the admin API exposes.
    ///
    /// # Errors
    /// When the nodes differ.
    pub async fn agree(&mut self) -> Result<()> {
        let running = self.running();
        let nodes: Vec<&Node> = self.nodes.iter().filter(|node| running.contains(&node.place)).collect();
        // Nodes also write on their own (checkpoints, counts of rejected attempts). If such a write happens while they
        // are being read, it may explain a difference, so everything is read again.
        let found = eventually("the nodes stand at one entry while they are read", READS, async || {
            let before = applied(&nodes).await?;
            let mut states = Vec::new();
            for node in &nodes {
                states.push((node.place, state_of(node).await.ok()?));
            }
            match difference(&states) {
                None => Some(Ok(())),
                Some(difference) => (applied(&nodes).await? == before).then_some(Err(difference)),
            }
        });
        found.await?.0.map_err(anyhow::Error::msg)
    }

    /// Finishes a passing test. Checks that the running nodes are ready and have the same state, and that no log
    /// contains a panic, a secret or a field with two types.
    ///
    /// # Errors
    /// When a check fails.
    pub async fn finish(mut self) -> Result<()> {
        for place in 0..self.nodes.len() {
            if self.node_mut(place)?.runs()? {
                self.node_mut(place)?.ready().await?;
            }
        }
        self.agree().await?;
        for place in self.running() {
            let metrics = self.node(place)?.admin.get("/metrics").await?.expect(200)?.body;
            let internal = |line: &&str| line.starts_with("woad_http_requests_total") && line.contains("code=\"500\"");
            if let Some(line) = metrics.lines().find(internal) {
                bail!("node {} answered 500: {line}", place + 1);
            }
        }
        self.logs_are_clean()?;
        self.finished = true;
        Ok(())
    }

    /// Stops the nodes without any checks. This is for benchmarks, whose clusters hold too much data to compare.
    ///
    /// # Errors
    /// When a node does not stop.
    pub async fn stop(mut self) -> Result<()> {
        for place in self.running() {
            self.node_mut(place)?.terminate().await?;
        }
        self.finished = true;
        Ok(())
    }

    /// Checks that no log contains a panic or a secret of this test, and that each log field has a single type.
    ///
    /// # Errors
    /// When a check fails. The error names the node, never the secret.
    pub fn logs_are_clean(&self) -> Result<()> {
        let secrets = self.secrets.lock().unwrap_or_else(PoisonError::into_inner);
        for node in &self.nodes {
            let log = node.log();
            ensure!(!log.contains("panicked at"), "node {} panicked", node.place + 1);
            let leaked = secrets.iter().any(|secret| log.contains(secret.as_str()));
            ensure!(!leaked, "the log of node {} holds a secret", node.place + 1);
            // Earlier releases had fields with two types, so their output is skipped.
            let lives = log.split(LIFE).filter(|life| !life.starts_with(OTHER_PROGRAM));
            log_fields::have_one_type(&lives.collect::<String>())?;
        }
        Ok(())
    }

    /// Omits `INFO` lines from the node logs that a failed test prints.
    pub fn show_complaints_only(&mut self) {
        self.complaints = true;
    }

    /// Returns all secrets that this test has registered so far.
    #[must_use]
    pub fn secrets(&self) -> Vec<String> {
        self.secrets.lock().unwrap_or_else(PoisonError::into_inner).iter().cloned().collect()
    }
}

impl Drop for Cluster {
    #[expect(clippy::print_stderr, reason = "a failed test shows what its nodes said")]
    fn drop(&mut self) {
        if self.finished {
            return;
        }
        for node in &self.nodes {
            let log = node.log();
            // Raft's own warnings about a dead peer would fill the output.
            let shown = |line: &&str| {
                !(line.contains("\"target\":\"openraft") || self.complaints && line.contains("\"level\":\"INFO\""))
            };
            let lines: Vec<&str> = log.lines().filter(shown).collect();
            eprintln!("---- node {}, last lines of {}", node.place + 1, lines.len());
            for line in lines.iter().skip(lines.len().saturating_sub(LOG_TAIL)) {
                eprintln!("{line}");
            }
        }
    }
}

/// Returns the log index that all these nodes have applied, or `None` while they differ.
async fn applied(nodes: &[&Node]) -> Option<u64> {
    let mut applied = BTreeSet::new();
    for node in nodes {
        applied.insert(node.figure("applied").await.ok()?);
    }
    applied.pop_first().filter(|_| applied.is_empty())
}
