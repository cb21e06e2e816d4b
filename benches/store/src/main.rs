//! A store member that serves etcd's `Put`, `Range` and `Status`, so that the benchmark can make the same calls to
//! both. A put is a guarded transaction. A range is a linearizable view of one record, or a local view if the request
//! is serializable. The identity protocols use the store in the same way, but are not part of this program.

mod pairs;
mod service;

#[allow(
    missing_docs,
    unreachable_pub,
    clippy::all,
    clippy::pedantic,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    reason = "generated code"
)]
mod rpc {
    tonic::include_proto!("etcdserverpb");
}

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context as _;
use raft_store::{CompactionPolicy, Node, NodeOptions, Watermarks};

use raft_store_core::cluster::JoinOptions;
use raft_store_core::{StoreRequest, TableDescriptor};

use pairs::Pairs;
use service::KvService;

const USAGE: &str = "usage: woad-bench-store [--flush-delay MILLISECONDS] DIR PEER_PORT CLIENT_PORT [JOIN_TOKEN]";
/// The files that hold the join tokens of the second and third member.
const JOIN_TOKEN_FILES: [&str; 2] = ["token-2", "token-3"];
/// How long the join tokens are valid.
const JOIN_TOKEN_LIFETIME: Duration = Duration::from_secs(600);

fn build_options(dir: &Path, port: u16, flush_delay: Option<Duration>) -> NodeOptions {
    let listen = SocketAddr::from((Ipv4Addr::LOCALHOST, port));
    NodeOptions {
        data_dir: dir.join("data"),
        peer_listen: listen,
        peer_advertise: listen.to_string(),
        peer_addresses: std::collections::BTreeMap::new(),
        cluster_key_file: None,
        debug_fsync_delay: flush_delay,
        debug_certificate_lifetime: None,
        compaction: CompactionPolicy::default(),
        watermarks: Watermarks::default(),
        tables: vec![TableDescriptor::for_table::<Pairs>()],
        late_indexes: Vec::new(),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        audit_observer: None,
    }
}

/// Starts the first member, which writes join tokens for the others into its directory.
async fn start_first_member(dir: &Path, options: NodeOptions) -> anyhow::Result<Node> {
    let (node, _) = raft_store::init(options).await?;
    for name in JOIN_TOKEN_FILES {
        let created = node
            .control()
            .create_join_token(&StoreRequest::new("bench"), JOIN_TOKEN_LIFETIME, JoinOptions::default())
            .await;
        let created = created.map_err(|error| anyhow::anyhow!("{error:?}"))?;
        let temp_file = dir.join("part");
        std::fs::write(&temp_file, &created.token)?;
        std::fs::rename(&temp_file, dir.join(name))?;
    }
    Ok(node)
}

async fn run(dir: &Path, options: NodeOptions, client: u16, token: Option<&str>) -> anyhow::Result<()> {
    let node = match token {
        Some(token) => raft_store::join(options, token).await?,
        None => start_first_member(dir, options).await?,
    };
    let member = KvService::new(node.store(), node.control());
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, client));
    let server = tonic::transport::Server::builder()
        .tcp_nodelay(true)
        .add_service(rpc::kv_server::KvServer::new(member.clone()))
        .add_service(rpc::maintenance_server::MaintenanceServer::new(member))
        .serve(address);
    tokio::select! {
        result = server => result?,
        error = node.wait_for_fatal_error() => anyhow::bail!("{error}"),
    }
    Ok(())
}

fn main() -> ExitCode {
    let args: Vec<String> = std::env::args().skip(1).collect();
    let args: Vec<&str> = args.iter().map(String::as_str).collect();
    let start = || {
        let (delay, args) = match args.as_slice() {
            ["--flush-delay", delay, rest @ ..] => (
                Some(Duration::from_millis(delay.parse().context("--flush-delay takes a number of milliseconds")?)),
                rest,
            ),
            rest => (None, rest),
        };
        let (dir, peer, client, token) = match args {
            [dir, peer, client] => (dir, peer, client, None),
            [dir, peer, client, token] => (dir, peer, client, Some(*token)),
            _ => anyhow::bail!(USAGE),
        };
        let dir = PathBuf::from(dir);
        let parse_port = |text: &str| text.parse::<u16>().context("invalid port");
        let provider = rustls::crypto::aws_lc_rs::default_provider();
        provider.install_default().map_err(|_| anyhow::anyhow!("a cryptography provider is already installed"))?;
        // As in the node, requests run on this runtime, and Raft on one of its own.
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().thread_name("grpc").build()?;
        let result =
            runtime.block_on(run(&dir, build_options(&dir, parse_port(peer)?, delay), parse_port(client)?, token));
        runtime.shutdown_background();
        result
    };
    match start() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            use std::io::Write as _;
            // If standard error is closed, there is nowhere left to report the error.
            let _ = writeln!(std::io::stderr(), "woad-bench-store: {error:#}");
            ExitCode::FAILURE
        }
    }
}
