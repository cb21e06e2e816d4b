//! `/userinfo` at a follower, which clients call to learn about the signed-in user.

use http::header::AUTHORIZATION;

use crate::bottleneck::WaitCause;
use crate::harness::BenchCluster;
use crate::load::{RepeatWorkload, RequestSpec};
use crate::measure::{self, READERS, RUN_DURATIONS};
use crate::report::{Report, ResultRow};

/// Runs the benchmark with a user's access token and adds its row. Each response relies on a `ReadIndex` that a quorum
/// confirmed.
pub(crate) async fn run(
    cluster: &BenchCluster,
    token: &str,
    token_kind: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let target = cluster.target(follower)?.with_header(AUTHORIZATION, &format!("Bearer {token}"))?;
    let requests = [RequestSpec::get("/userinfo".to_owned())];
    let build_workload = |duration| RepeatWorkload::new(&requests, duration, "\"sub\":");
    let runs = measure::run_series(cluster, &target, READERS, build_workload, RUN_DURATIONS).await?;
    let name = format!("userinfo with a {token_kind}, linearizable, one follower, {READERS} clients");
    report.add(ResultRow::from_runs(name, &runs, WaitCause::RoundTrips)?);
    Ok(())
}
