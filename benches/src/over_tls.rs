//! Repeats a few benchmarks with clients that use TLS, for both Woad and etcd.

use std::path::Path;

use crate::durable_writes::{self, DurablePlan};
use crate::etcd::KvCluster;
use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, ProcessWrapper, SERVER_NAME};
use crate::introspection;
use crate::report::Report;

/// The plan for transactions through a follower.
const PLAN: DurablePlan = DurablePlan { in_flight: 64, transactions: 3500, flush_delay: None };

/// Runs the benchmarks and adds their rows. The cluster serves plain HTTP again afterwards.
pub(crate) async fn run(
    cluster: &mut BenchCluster,
    dir: &Path,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let dir = dir.join("tls");
    std::fs::create_dir_all(&dir)?;
    cluster.processes.ca.issue(&[SERVER_NAME], &dir)?;
    cluster.restart(|site| site.plain_http = false).await?;
    let mut etcd = KvCluster::start_etcd(&dir, ProcessWrapper::default(), cluster.tls.as_ref()).await?;
    let token = introspection::issue_client_token(cluster).await?;
    introspection::run(cluster, etcd.as_ref(), &token, report).await?;
    durable_writes::run(cluster, etcd.as_ref(), PLAN, flush, report).await?;
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    cluster.restart(|site| site.plain_http = true).await
}
