//! Token issuance at a follower of three nodes, where a quorum must confirm the state that each token is based on.

use crate::limit::Waits;
use crate::load::Repeat;
use crate::measure::{self, READERS, TIMES};
use crate::report::{Report, Row};
use crate::world::{Cluster, ask_token};

/// Runs the benchmark and adds its row.
pub(crate) async fn run(cluster: &Cluster, report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let asks = [ask_token()];
    let work = |within| Repeat::new(&asks, within, "access_token");
    let runs = measure::all(cluster, &cluster.call(follower)?, READERS, work, TIMES).await?;
    let name = format!("tokens, ES256, at a follower of three, {READERS} connections");
    report.add(Row::runs(name, &runs, Waits::Peers)?);
    Ok(())
}
