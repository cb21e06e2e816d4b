//! Backfills late indexes with existing records, on the leader (see [`raft_store_core::fill`]).

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::fill::{self, Fillable, Filled};
use raft_store_core::{Request, TxDecision, View};
use tokio_util::sync::CancellationToken;

use crate::cluster::Cluster;

/// Interval between checks whether an index needs a backfill.
const LOOK: Duration = Duration::from_secs(1);
/// Pause after each step, which leaves time for other transactions.
const REST: Duration = Duration::from_millis(5);

/// The background task that backfills late indexes while this node is the leader.
pub(crate) struct IndexFilling {
    pub(crate) cluster: Arc<Cluster>,
    pub(crate) late: Vec<Fillable>,
    pub(crate) stop: CancellationToken,
}

impl IndexFilling {
    /// Starts the task. It ends when cancelled, or once all indexes are complete.
    pub(crate) fn start(mut self) {
        tokio::spawn(async move {
            while !self.late.is_empty() {
                if tokio::time::timeout(LOOK, self.stop.cancelled()).await.is_ok() {
                    return;
                }
                self.look().await;
            }
        });
    }

    async fn look(&mut self) {
        let leads = self.cluster.raft.as_leader().is_ok();
        for late in std::mem::take(&mut self.late) {
            let filled = self.is_filled(&late) || (leads && self.fill(&late).await);
            if !filled {
                self.late.push(late);
            }
        }
    }

    fn is_filled(&self, late: &Fillable) -> bool {
        let Ok(kv) = self.cluster.shared.view() else { return false };
        let view = View::open(&kv, &*self.cluster.sealer, self.cluster.shared.clock.now());
        view.and_then(|view| fill::is_filled(&view, late)).unwrap_or(false)
    }

    /// Backfills an index while this node is the leader and the cluster level allows it. Returns whether the index is
    /// complete.
    async fn fill(&self, late: &Fillable) -> bool {
        let request = Request::new("index");
        loop {
            let step = self.cluster.inside.transact(&request, |tx| {
                let filled = fill::step(tx, late)?;
                Ok(if filled == Filled::Before { TxDecision::NoWrite(filled) } else { TxDecision::Commit(filled) })
            });
            match step.await.map(|done| done.answer) {
                Ok(Filled::Some) => tokio::time::sleep(REST).await,
                Ok(Filled::All) => {
                    tracing::info!(name = late.name, "an index backfill has completed");
                    return true;
                }
                Ok(Filled::Before) => return false,
                Err(error) => {
                    tracing::warn!(%error, name = late.name, "an index backfill failed and will be retried");
                    return false;
                }
            }
        }
    }
}
