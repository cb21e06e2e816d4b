//! The test fixture: a three-node cluster with a realm and a client, and helpers to connect from many loopback
//! addresses and to read metrics.

use std::fs;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use serde_json::json;
use tokio::net::{TcpSocket, TcpStream};
use woad_tests::{Client, Cluster, Node, Realm, eventually};

/// Longer than any of the timeouts that close connections.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(45);
/// The index of the node that is flooded.
pub(crate) const TARGET: usize = 2;

pub(crate) struct Fixture {
    pub(crate) cluster: Cluster,
    pub(crate) realm: Realm,
    pub(crate) client: Client,
}

impl Fixture {
    pub(crate) async fn new() -> Result<Self> {
        let cluster = Cluster::start_three_nodes().await?;
        let realm = cluster.create_realm(0, json!({})).await?;
        let client = cluster.create_client(1, &realm, "caller").await?;
        Ok(Self { cluster, realm, client })
    }

    pub(crate) fn target(&self) -> &Node {
        &self.cluster.nodes[TARGET]
    }

    /// Restarts the target node with these lines in its `[limits]` section.
    pub(crate) async fn restart_with_limits(&mut self, lines: &str) -> Result<()> {
        let node = self.cluster.node_mut(TARGET)?;
        let config = node.config_path();
        let text = fs::read_to_string(&config)?;
        fs::write(&config, format!("{text}\n[limits]\n{lines}\n"))?;
        node.terminate().await?;
        node.start(None)?;
        node.wait_until_ready().await.map(drop)
    }

    /// Returns the value of a metric of the target node with these labels, summed over all other labels.
    pub(crate) async fn metric(&self, name: &str, labels: &[(&str, &str)]) -> Result<f64> {
        read_metric(self.target(), name, labels).await
    }

    /// Waits until a metric of the target node reaches `minimum`.
    pub(crate) async fn wait_for_metric(
        &self,
        description: &str,
        name: &str,
        labels: &[(&str, &str)],
        minimum: f64,
    ) -> Result<()> {
        let check = async || self.metric(name, labels).await.ok().filter(|count| *count >= minimum).map(drop);
        eventually(description, TIMEOUT, check).await.map(drop)
    }

    /// Returns the 99th percentile latency of 100 token requests to the target node. All of them must succeed.
    pub(crate) async fn measure_token_p99(&self) -> Result<Duration> {
        let mut latencies = Vec::new();
        for _ in 0..100 {
            let start = Instant::now();
            self.target().https.obtain_token(&self.client).await?;
            latencies.push(start.elapsed());
        }
        latencies.sort();
        latencies.into_iter().nth(98).context("a hundred")
    }

    /// Checks that every node issues tokens that all nodes accept.
    pub(crate) async fn assert_all_nodes_serve(&self) -> Result<()> {
        for node in &self.cluster.nodes {
            let token = node.https.obtain_token(&self.client).await?;
            for other in &self.cluster.nodes {
                let response = other.https.introspect(&self.client, &token).await?;
                ensure!(response.active() == Some(true), "{}", response.body);
            }
        }
        Ok(())
    }

    pub(crate) async fn finish(self) -> Result<()> {
        self.assert_all_nodes_serve().await?;
        self.cluster.finish().await
    }
}

/// Returns the value of a node's metric with these labels, summed over all other labels.
pub(crate) async fn read_metric(node: &Node, name: &str, labels: &[(&str, &str)]) -> Result<f64> {
    let text = node.admin.get("/metrics").await?.expect_status(200)?.body;
    let label_filters: Vec<String> = labels.iter().map(|(label, value)| format!("{label}=\"{value}\"")).collect();
    let mut sum = 0.0;
    for line in text.lines().filter(|line| !line.starts_with('#')) {
        let (series, value) = line.rsplit_once(' ').context("a line without value")?;
        let is_match = series.split('{').next() == Some(name);
        if is_match && label_filters.iter().all(|label| series.contains(label)) {
            sum += value.parse::<f64>()?;
        }
    }
    Ok(sum)
}

/// Raises this process's open file limit to the maximum that the system allows.
pub(crate) fn raise_file_limit() -> Result<()> {
    let limit = getrlimit(Resource::Nofile);
    Ok(setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, maximum: limit.maximum })?)
}

/// Returns a loopback IP address that nothing else uses.
pub(crate) fn source_ip(number: u8) -> IpAddr {
    Ipv4Addr::new(127, 7, 0, number).into()
}

/// Opens a TCP connection from the given source address.
pub(crate) async fn connect_from(from: IpAddr, to: SocketAddr) -> Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.set_reuseaddr(true)?;
    socket.bind(SocketAddr::new(from, 0))?;
    tokio::time::timeout(TIMEOUT, socket.connect(to)).await.context("no connection")?.context("cannot connect")
}

/// Opens `count` connections that send nothing.
pub(crate) async fn open_idle_connections(
    count: usize,
    from: impl Fn(usize) -> IpAddr,
    to: SocketAddr,
) -> Result<Vec<TcpStream>> {
    let mut connections = Vec::with_capacity(count);
    for number in 0..count {
        connections.push(connect_from(from(number), to).await?);
    }
    Ok(connections)
}
