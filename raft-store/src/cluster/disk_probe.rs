//! Checks, before a membership change or leadership transfer, that the members it depends on can write to their disks.
//! A member whose disk hangs still responds to heartbeats, and in an idle cluster it does not notice the failure
//! itself.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use tonic::{Code, Status};

use super::{Cluster, NodeState};
use crate::proto;

/// A disk that takes longer than this for one small write counts as hung.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// How long a promotion is postponed after a failed probe, per node that awaits promotion. It exceeds
/// [`PROBE_TIMEOUT`], so that other membership changes proceed however many disks hang.
const PROMOTION_RETRY_DELAY: Duration = Duration::from_secs(5);

/// Formats the error message for nodes that failed the probe.
pub(super) fn describe_failure(nodes: &[u64]) -> String {
    let names: Vec<String> = nodes.iter().map(|node| format!("node {node}")).collect();
    format!("{} did not complete a test write (unreachable, or the disk hangs)", names.join(" and "))
}

impl Cluster {
    /// Probes a node that is about to become a voter. If it fails, its promotion is postponed.
    pub(crate) async fn probe_for_promotion(&self, node: u64) -> bool {
        tracing::info!(node, "probing a node's disk before its promotion");
        let can_write = self.can_write(node).await;
        if !can_write {
            tracing::warn!(node, why = describe_failure(&[node]), "a promotion is postponed");
            let waiting = self.node_records().into_iter().filter(|record| record.state == NodeState::Joining);
            let delay = waiting.map(|_| PROMOTION_RETRY_DELAY).sum::<Duration>().max(PROMOTION_RETRY_DELAY);
            self.postponed_promotions.lock().insert(node, self.env.boot_time() + delay);
        }
        can_write
    }

    pub(crate) fn is_promotion_postponed(&self, node: u64) -> bool {
        self.postponed_promotions.lock().get(&node).is_some_and(|until| self.env.boot_time() < *until)
    }

    /// Writes to this node's disk and waits until that is durable.
    pub(crate) async fn probe_own_disk(&self) -> Result<(), Status> {
        let result = self.tasks.run(self.log.probe_disk(PROBE_TIMEOUT)).await;
        let result = result.ok_or_else(|| Status::unavailable("this node is stopping"))?;
        result.map_err(|error| {
            tracing::warn!(%error, "a test write to the disk failed");
            Status::unavailable(error.to_string())
        })
    }

    /// Returns whether a member completes a test write in time. A member running release 0.3 or earlier cannot be
    /// probed, and passes.
    pub(super) async fn can_write(&self, node: u64) -> bool {
        // The members of a simulation have no file to write to.
        if !self.log.has_sentinel() {
            return true;
        }
        let probe = async {
            if node == self.node {
                return self.probe_own_disk().await.is_ok();
            }
            let Some((_, peer)) = self.members().into_iter().find(|(id, _)| *id == node) else { return false };
            let response = self.client(node, &peer.address).probe_disk(proto::Blank {}).await;
            response.err().is_none_or(|status| status.code() == Code::Unimplemented)
        };
        tokio::time::timeout(PROBE_TIMEOUT, probe).await.unwrap_or(false)
    }

    /// Probes `nodes` concurrently until enough of them have completed a write.
    ///
    /// # Errors
    /// The nodes that cannot write, if the remaining ones are not enough.
    pub(super) async fn probe_disks(
        &self,
        nodes: &[u64],
        are_enough: impl Fn(&BTreeSet<u64>) -> bool,
    ) -> Result<(), Vec<u64>> {
        let probe = |node: u64| async move { self.can_write(node).await.then_some(node) };
        let mut probes: FuturesUnordered<_> = nodes.iter().copied().map(probe).collect();
        let mut writable = BTreeSet::new();
        while let Some(node) = probes.next().await {
            writable.extend(node);
            if are_enough(&writable) {
                return Ok(());
            }
        }
        Err(nodes.iter().copied().filter(|node| !writable.contains(node)).collect())
    }
}
