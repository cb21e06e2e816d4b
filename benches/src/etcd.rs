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

use crate::load::Rate;
use crate::peers;
use crate::rpc::kv_client::KvClient;
use crate::rpc::maintenance_client::MaintenanceClient;
use crate::rpc::{PutRequest, RangeRequest, StatusRequest, StatusResponse};
use crate::world::{Tls, Under};

/// A cluster that takes longer than this to form has failed.
const FORM_WITHIN: Duration = Duration::from_secs(30);
/// The number of keys that are written and read in rotation.
pub(crate) const KEYS: usize = 10_000;

/// A workload for a key-value cluster.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Ask {
    /// `count` puts, each with a value of `bytes` bytes.
    Puts { count: usize, bytes: usize },
    /// Linearizable gets for the given duration, over the first [`KEYS`] keys that were put.
    Gets(Duration),
    /// Gets for the given duration, served from the follower's local state.
    LocalGets(Duration),
}

/// A three-member cluster of etcd or of the bare store: its members in start order, and its leader.
pub(crate) struct Etcd {
    members: Vec<(Child, SocketAddr)>,
    leader: usize,
    tls: Option<Tls>,
    /// The member that receives puts, as an offset from the leader.
    puts_to: usize,
}

async fn connect(to: SocketAddr, tls: Option<&Tls>) -> anyhow::Result<Channel> {
    // With a custom connector, tonic does not set up TLS; the connector does.
    let endpoint = Endpoint::from_shared(format!("http://{to}"))?.tcp_nodelay(true);
    let Some(tls) = tls.cloned() else { return Ok(endpoint.connect().await?) };
    let connector = tower::service_fn(move |_: Uri| {
        let tls = tls.clone();
        async move {
            let stream = TcpStream::connect(to).await?;
            stream.set_nodelay(true)?;
            std::io::Result::Ok(TokioIo::new(tls.http2(stream).await?))
        }
    });
    Ok(endpoint.connect_with_connector(connector).await?)
}

fn key(number: usize) -> Vec<u8> {
    format!("bench/{:08}", number % KEYS).into_bytes()
}

impl Etcd {
    /// Starts three etcd members with the given wrapper, if etcd is installed. If `tls` is given, clients use TLS with
    /// the server certificate in the directory.
    pub(crate) async fn form(folder: &Path, under: Under, tls: Option<&Tls>) -> anyhow::Result<Option<Self>> {
        let Some(program) = peers::find("etcd") else { return Ok(None) };
        let addresses: Vec<(SocketAddr, SocketAddr)> =
            (0..3).map(|_| Ok((free_address()?, free_address()?))).collect::<anyhow::Result<_>>()?;
        let all: Vec<String> =
            addresses.iter().enumerate().map(|(at, (_, peer))| format!("m{at}=https://{peer}")).collect();
        std::fs::create_dir_all(folder)?;
        let mut members = Vec::new();
        for (at, (client, peer)) in addresses.into_iter().enumerate() {
            let data = folder.join(format!("etcd-{at}"));
            let mut command = peers::command(&program, under);
            command.args(["--name", &format!("m{at}"), "--log-level", "error", "--peer-auto-tls"]);
            command.arg("--data-dir").arg(&data);
            for flag in ["--listen-client-urls", "--advertise-client-urls"] {
                let scheme = if tls.is_some() { "https" } else { "http" };
                command.args([flag, &format!("{scheme}://{client}")]);
            }
            if tls.is_some() {
                command.arg("--cert-file").arg(folder.join("server.pem"));
                command.arg("--key-file").arg(folder.join("server.key"));
            }
            for flag in ["--listen-peer-urls", "--initial-advertise-peer-urls"] {
                command.args([flag, &format!("https://{peer}")]);
            }
            command.args(["--initial-cluster", &all.join(","), "--initial-cluster-state", "new"]);
            members.push((peers::start(&mut command, &folder.join(format!("etcd-{at}.log")))?, client));
        }
        let leader = Self::agree(&members, tls).await?;
        Ok(Some(Self { members, leader, tls: tls.cloned(), puts_to: 0 }))
    }

    /// Starts three members of the bare store instead, using this `woad-bench-store` binary. They serve the same calls,
    /// use mutual TLS between them, and receive puts at a follower. If `delay` is given, they sleep that long after
    /// each flush.
    pub(crate) async fn store(
        program: &Path,
        folder: &Path,
        under: Under,
        delay: Option<Duration>,
    ) -> anyhow::Result<Self> {
        let mut members = Vec::new();
        for at in 1..=3 {
            let own = folder.join(format!("store-{at}"));
            std::fs::create_dir_all(&own)?;
            let (peer, client) = (free_address()?, free_address()?);
            let mut command = peers::command(program, under);
            if let Some(delay) = delay {
                command.args(["--flush-delay", &delay.as_millis().to_string()]);
            }
            command.arg(&own).args([peer.port().to_string(), client.port().to_string()]);
            if at > 1 {
                let file = folder.join("store-1").join(format!("token-{at}"));
                let read = async || std::fs::read_to_string(&file).ok();
                command.arg(eventually("the first member writes a join token", FORM_WITHIN, read).await?.0);
            }
            members.push((peers::start(&mut command, &own.join("log"))?, client));
        }
        let leader = Self::agree(&members, None).await?;
        Ok(Self { members, leader, tls: None, puts_to: 1 })
    }

    /// Waits until a member is the leader, and returns its index.
    async fn agree(members: &[(Child, SocketAddr)], tls: Option<&Tls>) -> anyhow::Result<usize> {
        let leads = async |address: SocketAddr| {
            let channel = connect(address, tls).await.ok()?;
            let status = MaintenanceClient::new(channel).status(StatusRequest {}).await.ok()?;
            let StatusResponse { header, leader } = status.into_inner();
            Some(leader != 0 && header?.member_id == leader)
        };
        let look = async || {
            for (at, (_, address)) in members.iter().enumerate() {
                if leads(*address).await == Some(true) {
                    return Some(at);
                }
            }
            None
        };
        Ok(eventually("one of the three members is the leader", FORM_WITHIN, look).await?.0)
    }

    fn address(&self, place: usize) -> anyhow::Result<SocketAddr> {
        let at = (self.leader + place) % self.members.len();
        Ok(self.members.get(at).context("no member")?.1)
    }

    /// Runs a workload over this many connections, with one request in flight on each. Gets go to a follower; puts go
    /// to etcd's leader or to a follower of the store.
    pub(crate) async fn run(&self, ask: Ask, connections: usize) -> anyhow::Result<Rate> {
        let to = self.address(match ask {
            Ask::Puts { .. } => self.puts_to,
            Ask::Gets(_) | Ask::LocalGets(_) => 1,
        })?;
        let channels = try_join_all((0..connections).map(|_| connect(to, self.tls.as_ref()))).await?;
        let asked = Cell::new(0);
        let start = Instant::now();
        let workers = channels.into_iter().map(|channel| worker(KvClient::new(channel), ask, &asked, start));
        let mut each: Vec<Duration> = try_join_all(workers).await?.into_iter().flatten().collect();
        Ok(Rate::of(&mut each, start.elapsed()))
    }

    pub(crate) async fn stop(&mut self) -> anyhow::Result<()> {
        for (process, _) in &mut self.members {
            process.kill().await?;
        }
        Ok(())
    }
}

async fn worker(
    mut client: KvClient<Channel>,
    ask: Ask,
    asked: &Cell<usize>,
    start: Instant,
) -> anyhow::Result<Vec<Duration>> {
    let mut took = Vec::new();
    loop {
        let number = asked.get();
        let over = match ask {
            Ask::Puts { count, .. } => number >= count,
            Ask::Gets(within) | Ask::LocalGets(within) => start.elapsed() >= within,
        };
        if over {
            return Ok(took);
        }
        asked.set(number + 1);
        let since = Instant::now();
        match ask {
            Ask::Puts { bytes, .. } => {
                let put = PutRequest { key: key(number), value: vec![0x5a; bytes] };
                client.put(put).await?;
            }
            Ask::Gets(_) | Ask::LocalGets(_) => {
                let get = RangeRequest { key: key(number), serializable: matches!(ask, Ask::LocalGets(_)) };
                ensure!(client.range(get).await?.into_inner().count == 1, "a key is missing");
            }
        }
        took.push(since.elapsed());
    }
}
