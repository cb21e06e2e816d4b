//! Rolling upgrades: restarts the nodes one by one with another program.

use std::path::Path;

use anyhow::{Context as _, Result};

use crate::cluster::Cluster;

/// The leader's position in the restart order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaderOrder {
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
pub async fn run_rolling_upgrade(
    cluster: &mut Cluster,
    program: Option<&Path>,
    leader_order: LeaderOrder,
) -> Result<()> {
    let all_nodes: Vec<usize> = (0..cluster.nodes.len()).collect();
    let mut remaining = all_nodes.clone();
    while !remaining.is_empty() {
        let leader = cluster.wait_for_leader(&all_nodes).await?;
        let is_leader_next = leader_order == LeaderOrder::First && remaining.len() == all_nodes.len();
        let next = remaining.iter().copied().find(|index| (*index == leader) == is_leader_next);
        let next = next.or_else(|| remaining.first().copied()).context("no node is left")?;
        remaining.retain(|index| *index != next);
        let node = cluster.node_mut(next)?;
        node.terminate().await?;
        node.spec.binary = program.map(Path::to_owned);
        node.start(None)?;
        node.wait_until_ready().await?;
    }
    cluster.wait_for_leader(&all_nodes).await.map(drop)
}
