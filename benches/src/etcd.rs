//! Debian's etcd: three members with TLS between them, as between nodes, driven over gRPC by the same closed loop.

use std::cell::Cell;
use std::net::SocketAddr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use futures::future::try_join_all;
use hyper_util::rt::TokioIo;
use tokio::net::TcpStream;
use tokio::process::Child;
use tonic::transport::{Channel, Endpoint, Uri};
use woad_tests::{eventually, free_address};

use crate::compared_systems;
use crate::harness::{ClientTls, ProcessWrapper};
use crate::load::RunStats;
use crate::rpc::kv_client::KvClient;
use crate::rpc::maintenance_client::MaintenanceClient;
use crate::rpc::{PutRequest, RangeRequest, StatusRequest, StatusResponse};

/// A cluster that takes longer than this to form has failed.
const FORM_TIMEOUT: Duration = Duration::from_secs(30);
/// The number of keys that are written and read in rotation.
pub(crate) const KEYS: usize = 10_000;

/// A workload for a key-value cluster.
#[derive(Clone, Copy, Debug)]
pub(crate) enum KvWorkload {
    /// `count` puts, each with a value of `bytes` bytes.
    Puts { count: usize, bytes: usize },
    /// Linearizable gets for the given duration, over the first [`KEYS`] keys that were put.
    Gets(Duration),
    /// Gets for the given duration, served from the follower's local state.
    LocalGets(Duration),
}

/// A three-member cluster of etcd or of the bare store: its members in start order, and its leader.
pub(crate) struct KvCluster {
    members: Vec<(Child, SocketAddr)>,
    leader: usize,
    tls: Option<ClientTls>,
    /// The member that receives puts, as an offset from the leader.
    put_offset: usize,
}

async fn connect(to: SocketAddr, tls: Option<&ClientTls>) -> anyhow::Result<Channel> {
    // With a custom connector, tonic does not set up TLS; the connector does.
    let endpoint = Endpoint::from_shared(format!("http://{to}"))?.tcp_nodelay(true);
    let Some(tls) = tls.cloned() else { return Ok(endpoint.connect().await?) };
    let connector = tower::service_fn(move |_: Uri| {
        let tls = tls.clone();
        async move {
            let stream = TcpStream::connect(to).await?;
            stream.set_nodelay(true)?;
            std::io::Result::Ok(TokioIo::new(tls.connect_http2(stream).await?))
        }
    });
    Ok(endpoint.connect_with_connector(connector).await?)
}

fn bench_key(number: usize) -> Vec<u8> {
    format!("bench/{:08}", number % KEYS).into_bytes()
}

impl KvCluster {
    /// Starts three etcd members with the given wrapper, if etcd is installed. If `tls` is given, clients use TLS with
    /// the server certificate in the directory.
    pub(crate) async fn start_etcd(
        dir: &Path,
        wrapper: ProcessWrapper,
        tls: Option<&ClientTls>,
    ) -> anyhow::Result<Option<Self>> {
        let Some(program) = compared_systems::find("etcd") else { return Ok(None) };
        let addresses: Vec<(SocketAddr, SocketAddr)> =
            (0..3).map(|_| Ok((free_address()?, free_address()?))).collect::<anyhow::Result<_>>()?;
        let initial_cluster: Vec<String> =
            addresses.iter().enumerate().map(|(index, (_, peer))| format!("m{index}=https://{peer}")).collect();
        std::fs::create_dir_all(dir)?;
        let mut members = Vec::new();
        for (index, (client, peer)) in addresses.into_iter().enumerate() {
            let data = dir.join(format!("etcd-{index}"));
            let mut command = compared_systems::build_command(&program, wrapper);
            command.args(["--name", &format!("m{index}"), "--log-level", "error", "--peer-auto-tls"]);
            command.arg("--data-dir").arg(&data);
            for flag in ["--listen-client-urls", "--advertise-client-urls"] {
                let scheme = if tls.is_some() { "https" } else { "http" };
                command.args([flag, &format!("{scheme}://{client}")]);
            }
            if tls.is_some() {
                command.arg("--cert-file").arg(dir.join("server.pem"));
                command.arg("--key-file").arg(dir.join("server.key"));
            }
            for flag in ["--listen-peer-urls", "--initial-advertise-peer-urls"] {
                command.args([flag, &format!("https://{peer}")]);
            }
            command.args(["--initial-cluster", &initial_cluster.join(","), "--initial-cluster-state", "new"]);
            members.push((compared_systems::start(&mut command, &dir.join(format!("etcd-{index}.log")))?, client));
        }
        let leader = Self::wait_for_leader(&members, tls).await?;
        Ok(Some(Self { members, leader, tls: tls.cloned(), put_offset: 0 }))
    }

    /// Starts three members of the bare store instead, using this `woad-bench-store` binary. They serve the same calls,
    /// use mutual TLS between them, and receive puts at a follower. If `delay` is given, they sleep that long after
    /// each flush.
    pub(crate) async fn start_store(
        program: &Path,
        dir: &Path,
        wrapper: ProcessWrapper,
        delay: Option<Duration>,
    ) -> anyhow::Result<Self> {
        let mut members = Vec::new();
        for index in 1..=3 {
            let member_dir = dir.join(format!("store-{index}"));
            std::fs::create_dir_all(&member_dir)?;
            let peer = free_address()?;
            let client = free_address()?;
            let mut command = compared_systems::build_command(program, wrapper);
            if let Some(delay) = delay {
                command.args(["--flush-delay", &delay.as_millis().to_string()]);
            }
            command.arg(&member_dir).args([peer.port().to_string(), client.port().to_string()]);
            if index > 1 {
                let file = dir.join("store-1").join(format!("token-{index}"));
                let read = async || std::fs::read_to_string(&file).ok();
                command.arg(eventually("the first member writes a join token", FORM_TIMEOUT, read).await?.0);
            }
            members.push((compared_systems::start(&mut command, &member_dir.join("log"))?, client));
        }
        let leader = Self::wait_for_leader(&members, None).await?;
        Ok(Self { members, leader, tls: None, put_offset: 1 })
    }

    /// Waits until a member is the leader, and returns its index.
    async fn wait_for_leader(members: &[(Child, SocketAddr)], tls: Option<&ClientTls>) -> anyhow::Result<usize> {
        let is_leader = async |address: SocketAddr| {
            let channel = connect(address, tls).await.ok()?;
            let status = MaintenanceClient::new(channel).status(StatusRequest {}).await.ok()?;
            let StatusResponse { header, leader } = status.into_inner();
            Some(leader != 0 && header?.member_id == leader)
        };
        let find_leader = async || {
            for (index, (_, address)) in members.iter().enumerate() {
                if is_leader(*address).await == Some(true) {
                    return Some(index);
                }
            }
            None
        };
        Ok(eventually("one of the three members is the leader", FORM_TIMEOUT, find_leader).await?.0)
    }

    fn address(&self, offset: usize) -> anyhow::Result<SocketAddr> {
        let index = (self.leader + offset) % self.members.len();
        Ok(self.members.get(index).context("no member")?.1)
    }

    /// Runs a workload over this many connections, with one request in flight on each. Gets go to a follower; puts go
    /// to etcd's leader or to a follower of the store.
    pub(crate) async fn run(&self, workload: KvWorkload, connections: usize) -> anyhow::Result<RunStats> {
        let to = self.address(match workload {
            KvWorkload::Puts { .. } => self.put_offset,
            KvWorkload::Gets(_) | KvWorkload::LocalGets(_) => 1,
        })?;
        let channels = try_join_all((0..connections).map(|_| connect(to, self.tls.as_ref()))).await?;
        let sent = Cell::new(0);
        let start = Instant::now();
        let workers = channels.into_iter().map(|channel| run_worker(KvClient::new(channel), workload, &sent, start));
        let mut latencies: Vec<Duration> = try_join_all(workers).await?.into_iter().flatten().collect();
        Ok(RunStats::from_latencies(&mut latencies, start.elapsed()))
    }

    pub(crate) async fn stop(&mut self) -> anyhow::Result<()> {
        for (process, _) in &mut self.members {
            process.kill().await?;
        }
        Ok(())
    }
}

async fn run_worker(
    mut client: KvClient<Channel>,
    workload: KvWorkload,
    sent: &Cell<usize>,
    start: Instant,
) -> anyhow::Result<Vec<Duration>> {
    let mut latencies = Vec::new();
    loop {
        let number = sent.get();
        let is_finished = match workload {
            KvWorkload::Puts { count, .. } => number >= count,
            KvWorkload::Gets(duration) | KvWorkload::LocalGets(duration) => start.elapsed() >= duration,
        };
        if is_finished {
            return Ok(latencies);
        }
        sent.set(number + 1);
        let since = Instant::now();
        match workload {
            KvWorkload::Puts { bytes, .. } => {
                let put = PutRequest { key: bench_key(number), value: vec![0x5a; bytes] };
                client.put(put).await?;
            }
            KvWorkload::Gets(_) | KvWorkload::LocalGets(_) => {
                let get =
                    RangeRequest { key: bench_key(number), serializable: matches!(workload, KvWorkload::LocalGets(_)) };
                ensure!(client.range(get).await?.into_inner().count == 1, "a key is missing");
            }
        }
        latencies.push(since.elapsed());
    }
}
