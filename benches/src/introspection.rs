//! Linearizable introspection at a follower.

use anyhow::Context as _;

use crate::etcd::{self, Etcd};
use crate::limit::Waits;
use crate::load::{self, Mint, Rates, Repeat};
use crate::measure::{self, READERS, RUNS, Runs, TIMES};
use crate::report::{Report, Row};
use crate::world::{Cluster, ask_token, send_token};

/// The size of the values read from etcd: about that of a client record.
const VALUE: usize = 750;

/// Issues a token whose validity depends only on its client.
pub(crate) async fn token_of_client(cluster: &Cluster) -> anyhow::Result<String> {
    let work = Mint::new(ask_token(), 1);
    load::run(&cluster.call_by(&cluster.client, cluster.followers()?)?, 1, &work).await?;
    work.into_tokens().pop().context("no token")
}

/// Introspects one live token at a follower. Each response relies on a `ReadIndex` that a quorum confirmed.
pub(crate) async fn run(
    cluster: &Cluster,
    etcd: Option<&Etcd>,
    token: &str,
    whose: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let call = cluster.call(follower)?;
    let asks = [send_token("/introspect", token)];
    let work = |within| Repeat::new(&asks, within, "\"active\":true");
    let (warm_up, long) = TIMES;
    if let Some(etcd) = etcd {
        etcd.run(etcd::Ask::Puts { count: etcd::KEYS, bytes: VALUE }, READERS).await?;
    }
    load::run(&call, READERS, &work(warm_up)).await?;
    let (mut runs, mut gets) = (Runs::default(), Rates::default());
    for _ in 0..RUNS {
        if let Some(etcd) = etcd {
            gets.add(etcd.run(etcd::Ask::Gets(long), READERS).await?);
        }
        runs.add(measure::once(cluster, &call, READERS, &work(long)).await?);
    }
    let name = format!("introspection of a {whose} token, linearizable, follower of three, {READERS} clients");
    let mut row = Row::runs(format!("{name}{}", cluster.spoken()), &runs, Waits::Peers)?;
    if etcd.is_some() {
        row = row.beside("etcd, linearizable gets at a follower", &gets, &runs.rates())?;
    }
    report.add(row);
    Ok(())
}
