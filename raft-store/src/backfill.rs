//! Backfills late indexes with existing records, on the leader (see [`raft_store_core::backfill`]).

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::backfill::{self, BackfillProgress, IndexBackfill};
use raft_store_core::{StoreRequest, TxDecision, View};
use tokio_util::sync::CancellationToken;

use crate::cluster::Cluster;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::filling";

/// Interval between checks whether an index needs a backfill.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Pause after each step, which leaves time for other transactions.
const STEP_PAUSE: Duration = Duration::from_millis(5);

/// The background task that backfills late indexes while this node is the leader.
pub(crate) struct BackfillTask {
    pub(crate) cluster: Arc<Cluster>,
    pub(crate) pending_backfills: Vec<IndexBackfill>,
    pub(crate) stop: CancellationToken,
}

impl BackfillTask {
    /// Starts the task. It ends when cancelled, or once all indexes are complete.
    pub(crate) fn start(mut self) {
        tokio::spawn(async move {
            while !self.pending_backfills.is_empty() {
                if tokio::time::timeout(CHECK_INTERVAL, self.stop.cancelled()).await.is_ok() {
                    return;
                }
                self.run_pending().await;
            }
        });
    }

    async fn run_pending(&mut self) {
        let is_leader = self.cluster.raft.as_leader().is_ok();
        for index in std::mem::take(&mut self.pending_backfills) {
            let filled = self.is_complete(&index) || (is_leader && self.run_backfill(&index).await);
            if !filled {
                self.pending_backfills.push(index);
            }
        }
    }

    fn is_complete(&self, index: &IndexBackfill) -> bool {
        let Ok(kv) = self.cluster.shared.view() else { return false };
        let view = View::open(&kv, &*self.cluster.sealer, self.cluster.shared.clock.now());
        view.and_then(|view| backfill::is_complete(&view, index)).unwrap_or(false)
    }

    /// Backfills an index while this node is the leader and the cluster level allows it. Returns whether the index is
    /// complete.
    async fn run_backfill(&self, index: &IndexBackfill) -> bool {
        let request = StoreRequest::new("index");
        loop {
            let step = self.cluster.internal_store.transact(&request, |tx| {
                let filled = backfill::run_step(tx, index)?;
                Ok(if filled == BackfillProgress::Idle {
                    TxDecision::NoWrite(filled)
                } else {
                    TxDecision::Commit(filled)
                })
            });
            match step.await.map(|committed| committed.value) {
                Ok(BackfillProgress::Advanced) => tokio::time::sleep(STEP_PAUSE).await,
                Ok(BackfillProgress::Complete) => {
                    tracing::info!(target: LOG_TARGET, name = index.name, "an index backfill has completed");
                    return true;
                }
                Ok(BackfillProgress::Idle) => return false,
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, name = index.name, "an index backfill failed and will be retried");
                    return false;
                }
            }
        }
    }
}
