//! Times a fourth node joining a cluster that holds a lot of data.

use std::time::{Duration, Instant};

use woad_tests::eventually;

use crate::limit::{Meter, Waits};
use crate::report::{Report, Row};
use crate::world::{Cluster, Metrics, plain_site, ready_within, voters};

use super::disk::used_mib;

/// A join that takes longer than this has failed.
const WITHIN: Duration = Duration::from_secs(1200);

/// Runs the benchmark and adds its row. The cluster has four nodes afterwards.
pub(crate) async fn run(cluster: &mut Cluster, report: &mut Report) -> anyhow::Result<()> {
    let token = cluster.processes.join_token(cluster.leader_place()).await?;
    let place = cluster.processes.add(plain_site()?)?;
    let goal = cluster.nodes().len();
    let node = cluster.processes.node_mut(place)?;
    let (start, meter) = (Instant::now(), Meter::start());
    node.start(Some(&token))?;
    ready_within(node, WITHIN).await?;
    let ready = start.elapsed();
    let all_vote = async || (voters(&node.status().await.ok()?) == goal).then_some(());
    eventually("the new node is a voter", WITHIN, all_vote).await?;
    let (votes, used) = (start.elapsed(), meter.stop());
    let node = cluster.processes.node(place)?;
    let metrics = Metrics::of(node).await?;
    let get = |name: &str| metrics.get(name).unwrap_or_default();
    let row = Row::new("a fourth node joins, process to ready and voting", votes.as_secs_f64() * 1e3, "ms");
    let row =
        row.limit(used.limit(Waits::Peers)).beside_text(&format!("ready after {:.0} ms", ready.as_secs_f64() * 1e3));
    report.add(row.note(format!(
        "{:.0} snapshots installed, log up to {:.0}; {:.0} MiB on its disk, {:.0} MiB on the leader's",
        get("woad_snapshot_installs_total"),
        get("woad_raft_applied_index"),
        used_mib(&node.data()),
        used_mib(&cluster.leader()?.data()),
    )));
    Ok(())
}
