//! Queues the back-channel logout messages that notify clients of terminated sessions.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_identity::authentication::backchannel_logout;

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::logouts";

/// The maximum number of users of one realm before the next realm's turn.
const MAX_USERS_PER_TURN: usize = 16;

/// The job that queues back-channel logout messages.
#[derive(Default)]
pub(super) struct LogoutJob;

impl Job for LogoutJob {
    const NAME: &'static str = "logouts";
    const INTERVAL: Duration = Duration::from_millis(500);

    async fn run_round(&mut self, ctx: &JobContext) {
        while !ctx.is_cancelled() {
            match run_step(ctx).await {
                Ok(true) => ctx.record_success(),
                Ok(false) => return,
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, "failed to notify clients of a sign-out; will retry");
                    return ctx.record_failure();
                }
            }
        }
    }
}

/// Runs one step. Returns whether it did any work, in which case there may be more.
async fn run_step(ctx: &JobContext) -> Result<bool, StoreError> {
    let due_users = ctx
        .store()
        .view(&ctx.request(), Freshness::Local, |view| backchannel_logout::list_due(view, MAX_USERS_PER_TURN))
        .await?
        .value;
    for user in &due_users {
        let Ok(random) = ctx.services.random() else { return Ok(false) };
        ctx.store().transact(&ctx.request(), |tx| backchannel_logout::enqueue_notifications(tx, user, random)).await?;
    }
    Ok(!due_users.is_empty())
}
