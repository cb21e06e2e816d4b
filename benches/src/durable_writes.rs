//! Durable transactions through a follower: `/revoke` of live tokens, one transaction each, compared with etcd puts of
//! the same size sent to its leader.

use std::time::Duration;

use http::StatusCode;

use crate::etcd::{self, KvCluster};
use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, request_with_token, token_request};
use crate::load::{self, MintWorkload, OnceWorkload, RequestSpec, RunSeries};
use crate::measure::{self, ClusterRun, ClusterRuns, RUNS};
use crate::report::{Report, ResultRow, format_duration};

/// The number of connections over which tokens are issued in advance.
const MINT_CONNECTIONS: usize = 24;

/// The size of a put's value: about that of a revocation in the log.
pub(crate) const PUT_BYTES: usize = 750;

/// The parameters of one row.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DurablePlan {
    pub(crate) in_flight: usize,
    /// The number of transactions per run.
    pub(crate) transactions: usize,
    /// A delay added to every flush.
    pub(crate) flush_delay: Option<Duration>,
}

/// The default plans. Each run takes a second or two on a disk with a write cache.
pub(crate) const PLANS: [DurablePlan; 3] = [
    DurablePlan { in_flight: 1, transactions: 450, flush_delay: None },
    DurablePlan { in_flight: 64, transactions: 3500, flush_delay: None },
    DurablePlan { in_flight: 256, transactions: 4000, flush_delay: None },
];

async fn mint_revocation_requests(cluster: &BenchCluster, count: usize) -> anyhow::Result<Vec<RequestSpec>> {
    let workload = MintWorkload::new(token_request(), count);
    load::run(&cluster.target_for(&cluster.client, cluster.nodes())?, MINT_CONNECTIONS, &workload).await?;
    Ok(workload.into_tokens().iter().map(|token| request_with_token("/revoke", token)).collect())
}

/// Issues `count` tokens and returns a workload that revokes them.
pub(crate) async fn revocation_workload(cluster: &BenchCluster, count: usize) -> anyhow::Result<OnceWorkload> {
    Ok(OnceWorkload::new(mint_revocation_requests(cluster, count).await?, StatusCode::OK))
}

/// Performs one run, on tokens issued for it.
pub(crate) async fn measure(cluster: &BenchCluster, plan: DurablePlan) -> anyhow::Result<ClusterRun> {
    let workload = revocation_workload(cluster, plan.transactions).await?;
    let [follower, _] = cluster.followers()?;
    measure::run_once(cluster, &cluster.target(follower)?, plan.in_flight, &workload).await
}

/// Runs the benchmark for one plan and adds its row.
pub(crate) async fn run(
    cluster: &BenchCluster,
    etcd: Option<&KvCluster>,
    plan: DurablePlan,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut runs = ClusterRuns::default();
    let mut etcd_put_runs = RunSeries::default();
    for _ in 0..RUNS {
        if let Some(etcd) = etcd {
            let workload = etcd::KvWorkload::Puts { count: plan.transactions, bytes: PUT_BYTES };
            etcd_put_runs.add(etcd.run(workload, plan.in_flight).await?);
        }
        runs.add(measure(cluster, plan).await?);
    }
    let delay = plan.flush_delay.map_or_default(|delay| format!(", flush + {}", format_duration(delay)));
    let name =
        format!("durable transactions, {} in flight, one follower{delay}{}", plan.in_flight, cluster.protocol_suffix());
    let mut row = ResultRow::from_durable_runs(name, &runs, flush, plan.flush_delay)?;
    if etcd.is_some() {
        row = row.with_peer("etcd puts at the leader", &etcd_put_runs, &runs.rates())?;
    }
    report.add(row);
    Ok(())
}
