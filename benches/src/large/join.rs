//! Times a fourth node joining a cluster that holds a lot of data.

use std::time::{Duration, Instant};

use woad_tests::eventually;

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::harness::{BenchCluster, MetricsSample, count_voters, plain_site, wait_until_ready};
use crate::report::{Report, ResultRow};

use super::disk_usage::used_mib;

/// A join that takes longer than this has failed.
const JOIN_TIMEOUT: Duration = Duration::from_mins(20);

/// Runs the benchmark and adds its row. The cluster has four nodes afterwards.
pub(crate) async fn run(cluster: &mut BenchCluster, report: &mut Report) -> anyhow::Result<()> {
    let token = cluster.processes.create_join_token(cluster.leader_index()).await?;
    let index = cluster.processes.add_node(plain_site()?)?;
    let expected_voters = cluster.nodes().len();
    let node = cluster.processes.node_mut(index)?;
    let start = Instant::now();
    let meter = CpuMeter::start();
    node.start(Some(&token))?;
    wait_until_ready(node, JOIN_TIMEOUT).await?;
    let ready = start.elapsed();
    let check_all_voters = async || (count_voters(&node.status().await.ok()?) == expected_voters).then_some(());
    eventually("the new node is a voter", JOIN_TIMEOUT, check_all_voters).await?;
    let until_voter = start.elapsed();
    let usage = meter.stop();
    let node = cluster.processes.node(index)?;
    let metrics = MetricsSample::scrape(node).await?;
    let get = |name: &str| metrics.get(name).unwrap_or_default();
    let row = ResultRow::new("joining a fourth node, until it is a voter", until_voter.as_secs_f64() * 1e3, "ms");
    let row = row
        .with_bottleneck(usage.bottleneck(WaitCause::RoundTrips))
        .with_comparison(&format!("ready after {:.0} ms", ready.as_secs_f64() * 1e3));
    report.add(row.with_note(format!(
        "snapshots installed: {:.0}; applied index {:.0}; disk usage {:.0} MiB, leader {:.0} MiB",
        get("woad_snapshot_installs_total"),
        get("woad_raft_applied_index"),
        used_mib(&node.data_dir()),
        used_mib(&cluster.leader()?.data_dir()),
    )));
    Ok(())
}
