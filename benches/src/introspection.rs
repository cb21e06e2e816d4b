//! Linearizable introspection at a follower.

use anyhow::Context as _;

use crate::bottleneck::WaitCause;
use crate::etcd::{self, KvCluster};
use crate::harness::{BenchCluster, request_with_token, token_request};
use crate::load::{self, MintWorkload, RepeatWorkload, RunSeries};
use crate::measure::{self, ClusterRuns, READERS, RUN_DURATIONS, RUNS};
use crate::report::{Report, ResultRow};

/// The size of the values read from etcd: about that of a client record.
const VALUE_BYTES: usize = 750;

/// Issues a token whose validity depends only on its client.
pub(crate) async fn issue_client_token(cluster: &BenchCluster) -> anyhow::Result<String> {
    let workload = MintWorkload::new(token_request(), 1);
    load::run(&cluster.target_for(&cluster.client, cluster.followers()?)?, 1, &workload).await?;
    workload.into_tokens().pop().context("no token")
}

/// Introspects one live token at a follower. Each response relies on a `ReadIndex` that a quorum confirmed.
pub(crate) async fn run(
    cluster: &BenchCluster,
    etcd: Option<&KvCluster>,
    token: &str,
    token_kind: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let target = cluster.target(follower)?;
    let requests = [request_with_token("/introspect", token)];
    let build_workload = |duration| RepeatWorkload::new(&requests, duration, "\"active\":true");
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
    let name = format!("introspection of a {token_kind}, linearizable, one follower, {READERS} clients");
    let mut row = ResultRow::from_runs(format!("{name}{}", cluster.protocol_suffix()), &runs, WaitCause::RoundTrips)?;
    if etcd.is_some() {
        row = row.with_peer("etcd linearizable gets at a follower", &etcd_get_runs, &runs.rates())?;
    }
    report.add(row);
    Ok(())
}
