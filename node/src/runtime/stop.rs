//! Graceful shutdown, in less than three seconds.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::store::Request;
use tokio::time::{Instant, timeout};

use super::{RunError, Serving};
use crate::phase::Phase;
use crate::status::Status;
use crate::store::Member;

/// The time allowed for transferring leadership. A transfer either takes a few milliseconds or fails.
const TRANSFER: Duration = Duration::from_millis(500);
/// The minimum time that the store gets to stop: enough for a few final flushes.
const SHUTDOWN: Duration = Duration::from_millis(1200);
/// The time allowed for all steps together. The store also gets the time that the earlier steps did not use.
const ALL_STEPS: Duration = Duration::from_millis(2700);

/// Becomes unready, stops accepting work, drains the work in progress, transfers leadership, and closes the store, in
/// that order.
pub(super) async fn stop(status: &Status, serving: Option<Serving>) -> Result<(), RunError> {
    let began = Instant::now();
    status.phases.enter(Phase::Draining)?;
    if let Some(serving) = serving {
        serving.drain().await;
    }
    let outcome = match status.member() {
        Some(member) => close(&member, began).await,
        None => Ok(()),
    };
    status.phases.enter(Phase::Stopped)?;
    outcome
}

async fn close(member: &Arc<dyn Member>, began: Instant) -> Result<(), RunError> {
    hand_over(member).await;
    let left = ALL_STEPS.saturating_sub(began.elapsed()).max(SHUTDOWN);
    timeout(left, member.shutdown()).await.map_err(|_| RunError::StoreHangs)
}

/// Transfers leadership, so that the other nodes need not wait for an election.
async fn hand_over(member: &Arc<dyn Member>) {
    let control = member.control();
    let seen = control.status();
    let others = seen.members.iter().any(|other| other.voter && other.id != seen.node);
    if seen.leader != Some(seen.node) || !others {
        return;
    }
    let request = Request { id: "stop".to_owned(), within: TRANSFER };
    match timeout(TRANSFER, control.transfer(&request, None)).await {
        Ok(Ok(to)) => tracing::info!(node = to.0, "leadership transferred"),
        Ok(Err(error)) => tracing::warn!(%error, "failed to transfer leadership"),
        Err(_) => tracing::warn!("the leadership transfer timed out"),
    }
}
