//! Finishes rotations without the nodes that do not respond. This locks those nodes out, so it needs good evidence.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::cluster::ClusterError;
use raft_store_core::health::SILENCE_TIMEOUT;
use raft_store_core::{NodeId, StoreRequest, TxDecision};
use tokio::time::Instant;

use super::Cluster;
use crate::trust::rotation;

/// The pause between two rounds of hellos.
const HELLO_PAUSE: Duration = Duration::from_millis(200);

impl Cluster {
    /// Lets the rotations continue without the unresponsive nodes that they are waiting for. Returns those nodes.
    pub(super) async fn finish_rotations(&self, cx: &StoreRequest) -> Result<Vec<NodeId>, ClusterError> {
        let unresponsive = self.find_unresponsive_pending_nodes().await;
        if unresponsive.is_empty() {
            let reason = "no rotation is waiting for an unresponsive node".to_owned();
            return Err(ClusterError::Unsafe(reason));
        }
        // Otherwise the transaction could commit as soon as this node is connected again.
        let voters = self.voters();
        if voters.iter().filter(|voter| self.is_alive(**voter)).count() <= voters.len() / 2 {
            let reason = "this node reaches no quorum, so it cannot tell which nodes have failed".to_owned();
            return Err(ClusterError::Unsafe(reason));
        }
        let transaction = self.store.transact(cx, |tx| {
            let has_skipped_nodes = rotation::skip_nodes(tx, &unresponsive)?;
            Ok(if has_skipped_nodes { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        });
        transaction.await?;
        Ok(unresponsive.into_iter().map(NodeId).collect())
    }

    /// Returns the nodes that a rotation is waiting for and that answer no hello for [`SILENCE_TIMEOUT`]. Past silence
    /// proves nothing, because either node may have just started or joined.
    async fn find_unresponsive_pending_nodes(&self) -> Vec<u64> {
        let deadline = Instant::now() + SILENCE_TIMEOUT;
        loop {
            self.greet(self.members()).await;
            let pending: BTreeSet<u64> =
                self.rotations().into_iter().flat_map(|rotation| rotation.waiting_for).map(|node| node.0).collect();
            let unresponsive: Vec<u64> = pending.into_iter().filter(|node| !self.is_alive(*node)).collect();
            if unresponsive.is_empty() || Instant::now() >= deadline {
                return unresponsive;
            }
            tokio::time::sleep(HELLO_PAUSE).await;
        }
    }
}
