//! Starts nodes and waits until they are ready, precisely enough to time the start.

use std::net::Ipv4Addr;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::ensure;
use http::header::HOST;
use http::{Request, StatusCode};
use woad_tests::{Cluster, Node, NodeSpec};

use super::http::HttpConnection;

/// A start that takes longer than this has failed.
pub(crate) const START_TIMEOUT: Duration = Duration::from_secs(30);
/// The interval between readiness checks, which is the precision of the measured start time.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Returns a site on loopback without TLS.
pub(crate) fn plain_site() -> anyhow::Result<NodeSpec> {
    Ok(NodeSpec { plain_http: true, ..NodeSpec::loopback()? })
}

/// Starts a cluster of `count` plain HTTP nodes, which run the current binary unless another is given. If the benchmark
/// fails, the problems that they logged are shown.
pub(crate) async fn start_nodes(count: usize, program: Option<&Path>, dir: &Path) -> anyhow::Result<Cluster> {
    let build_spec = |_| Ok(NodeSpec { binary: program.map(Path::to_owned), ..plain_site()? });
    let sites = (0..count).map(build_spec).collect::<anyhow::Result<_>>()?;
    let mut cluster = Cluster::start_from_specs(sites, count, dir).await?;
    cluster.hide_info_logs();
    Ok(cluster)
}

async fn is_ready(node: &Node) -> anyhow::Result<bool> {
    let request = Request::get("/readyz").header(HOST, "woad").body(bytes::Bytes::new().into())?;
    let response = HttpConnection::open(Ipv4Addr::LOCALHOST, node.https_address, None).await?.send(request).await?;
    Ok(response.status() == StatusCode::OK)
}

/// Waits until `/readyz` returns 200 over plain HTTP. That listener opens last, so a starting node spends no time on
/// responses, as it would on its admin socket.
pub(crate) async fn wait_until_ready(node: &mut Node, timeout: Duration) -> anyhow::Result<()> {
    let start = Instant::now();
    while !is_ready(node).await.unwrap_or_default() {
        ensure!(node.is_running()?, "a node exited before it was ready");
        ensure!(start.elapsed() < timeout, "a node is not ready within {timeout:?}");
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    Ok(())
}
