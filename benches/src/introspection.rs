//! Linearizable introspection at a follower.

use anyhow::Context as _;
use http::StatusCode;

use crate::bottleneck::WaitCause;
use crate::etcd::{self, KvCluster};
use crate::harness::{BenchCluster, request_with_token, token_request};
use crate::load::{self, MintWorkload, OnceWorkload, RepeatWorkload, RunSeries};
use crate::measure::{self, ClusterRuns, READERS, RUN_DURATIONS, RUNS};
use crate::report::{Report, ResultRow};

/// The size of the values read from etcd: about that of a client record.
const VALUE_BYTES: usize = 750;

/// More tokens than the query cache holds, and fewer than the cache of verified signatures.
const MANY_TOKENS: usize = 20_000;
/// A string that every response must contain.
const ACTIVE: &str = "\"active\":true";

async fn issue_client_tokens(cluster: &BenchCluster, count: usize) -> anyhow::Result<Vec<String>> {
    let workload = MintWorkload::new(token_request(), count);
    load::run(&cluster.target_for(&cluster.client, cluster.followers()?)?, count.min(READERS), &workload).await?;
    Ok(workload.into_tokens())
}

/// Issues a token whose validity depends only on its client.
pub(crate) async fn issue_client_token(cluster: &BenchCluster) -> anyhow::Result<String> {
    issue_client_tokens(cluster, 1).await?.pop().context("no token")
}

/// Introspects so many tokens in rotation that few responses come from the query cache.
pub(crate) async fn run_with_many_tokens(cluster: &BenchCluster, report: &mut Report) -> anyhow::Result<()> {
    let tokens = issue_client_tokens(cluster, MANY_TOKENS).await?;
    compare_with_client_token(cluster, &tokens, &format!("{MANY_TOKENS} client tokens in rotation"), report).await
}

/// Introspects these tokens in rotation at a follower, in runs that alternate with those of one client token.
pub(crate) async fn compare_with_client_token(
    cluster: &BenchCluster,
    tokens: &[String],
    description: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let target = cluster.target(follower)?;
    let baseline = [request_with_token("/introspect", &issue_client_token(cluster).await?)];
    let mut requests: Vec<_> = tokens.iter().map(|token| request_with_token("/introspect", token)).collect();
    // The node verifies each signature once.
    load::run(&target, READERS, &OnceWorkload::new(requests.clone(), StatusCode::OK)).await?;
    let mut runs = ClusterRuns::default();
    let mut baseline_runs = RunSeries::default();
    for _ in 0..RUNS {
        baseline_runs
            .add(load::run(&target, READERS, &RepeatWorkload::new(&baseline, RUN_DURATIONS.run, ACTIVE)).await?);
        let workload = RepeatWorkload::new(&requests, RUN_DURATIONS.run, ACTIVE);
        runs.add(measure::run_once(cluster, &target, READERS, &workload).await?);
        let next = workload.position();
        requests.rotate_left(next);
    }
    let name = format!("introspection of {description}, linearizable, one follower, {READERS} clients");
    let row = ResultRow::from_runs(name, &runs, WaitCause::RoundTrips)?;
    report.add(row.with_peer("one client token", &baseline_runs, &runs.rates())?);
    Ok(())
}

/// Introspects one live client token at a follower. Each response relies on a `ReadIndex` that a quorum confirmed.
pub(crate) async fn run(
    cluster: &BenchCluster,
    etcd: Option<&KvCluster>,
    token: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let target = cluster.target(follower)?;
    let requests = [request_with_token("/introspect", token)];
    let build_workload = |duration| RepeatWorkload::new(&requests, duration, ACTIVE);
    if let Some(etcd) = etcd {
        etcd.run(etcd::KvWorkload::Puts { count: etcd::KEYS, bytes: VALUE_BYTES }, READERS).await?;
    }
    load::run(&target, READERS, &build_workload(RUN_DURATIONS.warm_up)).await?;
    let mut runs = ClusterRuns::default();
    let mut etcd_get_runs = RunSeries::default();
    for _ in 0..RUNS {
        if let Some(etcd) = etcd {
            etcd_get_runs.add(etcd.run(etcd::KvWorkload::Gets(RUN_DURATIONS.run), READERS).await?);
        }
        runs.add(measure::run_once(cluster, &target, READERS, &build_workload(RUN_DURATIONS.run)).await?);
    }
    let name = format!("introspection of a client token, linearizable, one follower, {READERS} clients");
    let mut row = ResultRow::from_runs(format!("{name}{}", cluster.protocol_suffix()), &runs, WaitCause::RoundTrips)?;
    if etcd.is_some() {
        row = row.with_peer("etcd linearizable gets at a follower", &etcd_get_runs, &runs.rates())?;
    }
    report.add(row);
    Ok(())
}
