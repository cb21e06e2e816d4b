//! Raises the cluster level once every member supports the next one.

use std::time::Duration;

use raft_store_core::cluster::{ClusterError, UpgradePlan};
use raft_store_core::health::SILENT_AFTER;
use raft_store_core::{Level, Read as _, Request, TxDecision, View};

use super::Cluster;
use super::nodes::present_nodes;
use crate::trust::events;

/// Interval between requests to members that have not responded.
const ASK_AGAIN: Duration = Duration::from_millis(200);

impl Cluster {
    /// Computes how far the level can be raised, from what each node has reported since the boot time `since`. `nodes`
    /// must be all nodes of the cluster.
    fn plan(&self, level: Level, nodes: &[u64], since: Duration) -> UpgradePlan {
        let newest = Level::SUPPORTED;
        let mut possible = newest;
        let mut unheard = false;
        let mut hindrances = Vec::new();
        for node in nodes.iter().filter(|node| **node != self.node) {
            let Some(heard) = self.peers.since(*node, since) else {
                unheard = true;
                hindrances.push(format!(
                    "node {node} does not answer, so its supported level is unknown: start it, or remove it \
                     with `woadctl cluster remove {node}`"
                ));
                continue;
            };
            possible = possible.min(heard.supports);
            if heard.supports < newest {
                let (version, supports) = (heard.version, heard.supports);
                hindrances.push(format!(
                    "node {node} has version {version}, which supports level {supports}: install {} there",
                    self.version
                ));
            }
        }
        let possible = if unheard { level } else { possible.max(level) };
        UpgradePlan { level: level.0, possible: possible.0, newest: newest.0, hindrances }
    }

    pub(super) fn plan_upgrade(&self) -> UpgradePlan {
        let seen = || -> Option<UpgradePlan> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            let lately = self.env.boot().saturating_sub(SILENT_AFTER);
            Some(self.plan(view.level(), &present_nodes(&view).ok()?, lately))
        };
        seen().unwrap_or_default()
    }

    /// Asks every member for its version, and returns the boot time at which it started asking. A member may have been
    /// restarted with an older version since its last report.
    async fn ask_versions(&self) -> Duration {
        let since = self.env.boot();
        loop {
            self.greet().await;
            let heard = |(id, _)| id == self.node || self.peers.since(id, since).is_some();
            if self.members().into_iter().all(heard) || self.env.boot().saturating_sub(since) >= SILENT_AFTER {
                return since;
            }
            tokio::time::sleep(ASK_AGAIN).await;
        }
    }

    /// Raises the level as far as all nodes support. The transaction reads the set of nodes, so it is retried if a node
    /// joins in the meantime.
    pub(super) async fn finalise_upgrade(&self, cx: &Request) -> Result<u32, ClusterError> {
        let since = self.ask_versions().await;
        let raised = self.store.transact(cx, |tx| {
            let plan = self.plan(tx.level(), &present_nodes(tx)?, since);
            if plan.possible > plan.level {
                tx.raise_level(Level(plan.possible));
                events::record(tx, events::LEVEL_RAISED, plan.possible.to_string(), format!("from={}", plan.level));
                return Ok(TxDecision::Commit(Ok(plan.possible)));
            }
            if plan.level >= plan.newest {
                return Ok(TxDecision::NoWrite(Ok(plan.level)));
            }
            Ok(TxDecision::NoWrite(Err(plan.hindrances.join("; "))))
        });
        raised.await?.answer.map_err(ClusterError::Unsafe)
    }
}
