//! Durable transactions through a follower: `/revoke` of live tokens, one transaction each, compared with etcd puts of
//! the same size sent to its leader.

use std::time::Duration;

use http::StatusCode;

use crate::disk::Flush;
use crate::etcd::{self, Etcd};
use crate::load::{self, Ask, Mint, Once, Rates};
use crate::measure::{self, RUNS, Run, Runs};
use crate::report::{Report, Row, micros};
use crate::world::{Cluster, ask_token, send_token};

/// The number of connections over which tokens are issued in advance.
const MINT_CONNECTIONS: usize = 24;

/// The size of a put's value: about that of a revocation in the log.
pub(crate) const PUT_BYTES: usize = 750;

/// The parameters of one row.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Plan {
    pub(crate) in_flight: usize,
    /// The number of transactions per run.
    pub(crate) transactions: usize,
    /// A delay added to every flush.
    pub(crate) delay: Option<Duration>,
}

/// The default plans. Each run takes a second or two on a disk with a write cache.
pub(crate) const PLANS: [Plan; 3] = [
    Plan { in_flight: 1, transactions: 450, delay: None },
    Plan { in_flight: 64, transactions: 3500, delay: None },
    Plan { in_flight: 256, transactions: 4000, delay: None },
];

async fn mint(cluster: &Cluster, count: usize) -> anyhow::Result<Vec<Ask>> {
    let work = Mint::new(ask_token(), count);
    load::run(&cluster.call_by(&cluster.client, cluster.nodes())?, MINT_CONNECTIONS, &work).await?;
    Ok(work.into_tokens().iter().map(|token| send_token("/revoke", token)).collect())
}

/// Issues `count` tokens and returns a workload that revokes them.
pub(crate) async fn revocations(cluster: &Cluster, count: usize) -> anyhow::Result<Once> {
    Ok(Once::new(mint(cluster, count).await?, StatusCode::OK))
}

/// Performs one run, on tokens issued for it.
pub(crate) async fn measure(cluster: &Cluster, plan: Plan) -> anyhow::Result<Run> {
    let work = revocations(cluster, plan.transactions).await?;
    let [follower, _] = cluster.followers()?;
    measure::once(cluster, &cluster.call(follower)?, plan.in_flight, &work).await
}

/// Runs the benchmark for one plan and adds its row.
pub(crate) async fn run(
    cluster: &Cluster,
    etcd: Option<&Etcd>,
    plan: Plan,
    flush: Flush,
    report: &mut Report,
) -> anyhow::Result<()> {
    let (mut runs, mut puts) = (Runs::default(), Rates::default());
    for _ in 0..RUNS {
        if let Some(etcd) = etcd {
            let ask = etcd::Ask::Puts { count: plan.transactions, bytes: PUT_BYTES };
            puts.add(etcd.run(ask, plan.in_flight).await?);
        }
        runs.add(measure(cluster, plan).await?);
    }
    let delay = plan.delay.map(|delay| format!(", flush + {}", micros(delay))).unwrap_or_default();
    let name =
        format!("durable transactions, {} in flight, follower of three{delay}{}", plan.in_flight, cluster.spoken());
    let mut row = Row::durable(name, &runs, flush, plan.delay)?;
    if etcd.is_some() {
        row = row.beside("etcd, puts to its leader", &puts, &runs.rates())?;
    }
    report.add(row);
    Ok(())
}
