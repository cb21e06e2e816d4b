//! Raises the cluster level once every member supports the next one.

use std::time::Duration;

use raft_store_core::cluster::{ClusterError, UpgradePlan};
use raft_store_core::health::SILENCE_TIMEOUT;
use raft_store_core::{ClusterLevel, Read as _, StoreRequest, TxDecision, View};

use super::Cluster;
use super::nodes::current_node_ids;
use crate::trust::events;

/// Interval between requests to members that have not responded.
const RETRY_INTERVAL: Duration = Duration::from_millis(200);

impl Cluster {
    /// Computes how far the level can be raised, from what each node has reported since the boot time `since`. `nodes`
    /// must be all nodes of the cluster.
    fn build_upgrade_plan(&self, level: ClusterLevel, nodes: &[u64], since: Duration) -> UpgradePlan {
        let newest = ClusterLevel::SUPPORTED;
        let mut possible = newest;
        let mut has_silent_node = false;
        let mut blockers = Vec::new();
        for node in nodes.iter().filter(|node| **node != self.node) {
            let Some(info) = self.peers.get_since(*node, since) else {
                has_silent_node = true;
                blockers.push(format!(
                    "node {node} does not respond, so its supported level is unknown: start it, or remove it \
                     with `woadctl cluster remove {node}`"
                ));
                continue;
            };
            possible = possible.min(info.supported_level);
            if info.supported_level < newest {
                let version = info.version;
                let supports = info.supported_level;
                blockers.push(format!(
                    "node {node} has version {version}, which supports level {supports}: install {} there",
                    self.version
                ));
            }
        }
        let possible = if has_silent_node { level } else { possible.max(level) };
        UpgradePlan { level: level.0, reachable_level: possible.0, supported_level: newest.0, blockers }
    }

    pub(super) fn plan_upgrade(&self) -> UpgradePlan {
        let load = || -> Option<UpgradePlan> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            let recent_cutoff = self.env.boot_time().saturating_sub(SILENCE_TIMEOUT);
            Some(self.build_upgrade_plan(view.level(), &current_node_ids(&view).ok()?, recent_cutoff))
        };
        load().unwrap_or_default()
    }

    /// Asks every member for its version, and returns the boot time at which it started asking. A member may have been
    /// restarted with an older version since its last report.
    async fn refresh_peer_versions(&self) -> Duration {
        let since = self.env.boot_time();
        loop {
            self.broadcast_hello().await;
            let has_responded = |(id, _)| id == self.node || self.peers.get_since(id, since).is_some();
            if self.members().into_iter().all(has_responded)
                || self.env.boot_time().saturating_sub(since) >= SILENCE_TIMEOUT
            {
                return since;
            }
            tokio::time::sleep(RETRY_INTERVAL).await;
        }
    }

    /// Raises the level as far as all nodes support. The transaction reads the set of nodes, so it is retried if a node
    /// joins in the meantime.
    pub(super) async fn finalise_upgrade(&self, cx: &StoreRequest) -> Result<u32, ClusterError> {
        let since = self.refresh_peer_versions().await;
        let raised = self.store.transact(cx, |tx| {
            let plan = self.build_upgrade_plan(tx.level(), &current_node_ids(tx)?, since);
            if plan.reachable_level > plan.level {
                tx.raise_level(ClusterLevel(plan.reachable_level));
                events::record(
                    tx,
                    events::LEVEL_RAISED,
                    plan.reachable_level.to_string(),
                    format!("from={}", plan.level),
                );
                return Ok(TxDecision::Commit(Ok(plan.reachable_level)));
            }
            if plan.level >= plan.supported_level {
                return Ok(TxDecision::NoWrite(Ok(plan.level)));
            }
            Ok(TxDecision::NoWrite(Err(plan.blockers.join("; "))))
        });
        raised.await?.value.map_err(ClusterError::Unsafe)
    }
}
