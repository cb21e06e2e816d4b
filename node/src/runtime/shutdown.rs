//! Graceful shutdown, in less than three seconds.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::store::StoreRequest;
use tokio::time::{Instant, timeout};

use super::{RunError, RunningTasks};
use crate::phase::NodePhase;
use crate::status::ProcessStatus;
use crate::store::ClusterMember;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::runtime::stop";

/// The time allowed for transferring leadership. A transfer either takes a few milliseconds or fails.
const TRANSFER_TIMEOUT: Duration = Duration::from_millis(500);
/// The minimum time that the store gets to stop: enough for a few final flushes.
const MIN_STORE_TIMEOUT: Duration = Duration::from_millis(1200);
/// The time allowed for all steps together. The store also gets the time that the earlier steps did not use.
const TOTAL_TIMEOUT: Duration = Duration::from_millis(2700);

/// Becomes unready, stops accepting work, drains the work in progress, transfers leadership, and closes the store, in
/// that order.
pub(super) async fn stop_gracefully(status: &ProcessStatus, serving: Option<RunningTasks>) -> Result<(), RunError> {
    let started = Instant::now();
    status.phase_tracker.enter(NodePhase::Draining)?;
    if let Some(serving) = serving {
        serving.drain().await;
    }
    let outcome = match status.member() {
        Some(member) => close_store(&member, started).await,
        None => Ok(()),
    };
    status.phase_tracker.enter(NodePhase::Stopped)?;
    outcome
}

async fn close_store(member: &Arc<dyn ClusterMember>, started: Instant) -> Result<(), RunError> {
    transfer_leadership(member).await;
    let remaining = TOTAL_TIMEOUT.saturating_sub(started.elapsed()).max(MIN_STORE_TIMEOUT);
    timeout(remaining, member.shutdown()).await.map_err(|_| RunError::StoreStopTimeout)
}

/// Transfers leadership, so that the other nodes need not wait for an election.
async fn transfer_leadership(member: &Arc<dyn ClusterMember>) {
    let control = member.control();
    let status = control.status();
    let has_other_voters = status.members.iter().any(|other| other.voter && other.id != status.node);
    if status.leader != Some(status.node) || !has_other_voters {
        return;
    }
    let request = StoreRequest { id: "stop".to_owned(), timeout: TRANSFER_TIMEOUT };
    match timeout(TRANSFER_TIMEOUT, control.transfer_leadership(&request, None)).await {
        Ok(Ok(to)) => tracing::info!(target: LOG_TARGET, node = to.0, "leadership transferred"),
        Ok(Err(error)) => tracing::warn!(target: LOG_TARGET, %error, "failed to transfer leadership"),
        Err(_) => tracing::warn!(target: LOG_TARGET, "the leadership transfer timed out"),
    }
}
