//! Rolling upgrades: restarts the nodes one by one with another program.

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::cluster::Cluster;

/// The leader's position in the restart order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Leader {
    /// Before the followers.
    First,
    /// After the followers.
    Last,
}

/// Restarts every node with `program` (`None`: the one under test). Each node is restarted once the previous one is
/// ready again.
///
/// # Errors
/// When a node does not stop or start, or there is no leader afterwards.
pub async fn exchange(cluster: &mut Cluster, program: Option<&Path>, turn: Leader) -> Result<()> {
    let all: Vec<usize> = (0..cluster.nodes.len()).collect();
    let mut left = all.clone();
    while !left.is_empty() {
        let leader = cluster.leader(&all).await?;
        let is_turn_of_leader = turn == Leader::First && left.len() == all.len();
        let next = left.iter().copied().find(|place| (*place == leader) == is_turn_of_leader);
        let next = next.or_else(|| left.first().copied()).context("nobody is left")?;
        left.retain(|place| *place != next);
        let node = cluster.node_mut(next)?;
        node.terminate().await?;
        node.site.program = program.map(Path::to_owned);
        node.start(None)?;
        node.ready().await?;
    }
    cluster.leader(&all).await.map(drop)
}
