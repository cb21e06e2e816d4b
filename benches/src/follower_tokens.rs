//! Token issuance at a follower of three nodes, where a quorum must confirm the state that each token is based on.

use crate::bottleneck::WaitCause;
use crate::harness::{BenchCluster, token_request};
use crate::load::RepeatWorkload;
use crate::measure::{self, READERS, RUN_DURATIONS};
use crate::report::{Report, ResultRow};

/// Runs the benchmark and adds its row.
pub(crate) async fn run(cluster: &BenchCluster, report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let requests = [token_request()];
    let build_workload = |duration| RepeatWorkload::new(&requests, duration, "access_token");
    let runs = measure::run_series(cluster, &cluster.target(follower)?, READERS, build_workload, RUN_DURATIONS).await?;
    let name = format!("tokens, ES256, one follower, {READERS} connections");
    report.add(ResultRow::from_runs(name, &runs, WaitCause::RoundTrips)?);
    Ok(())
}
