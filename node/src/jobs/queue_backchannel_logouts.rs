//! Queues the back-channel logout messages that notify clients of terminated sessions.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::RealmId;
use woad_identity::authentication::backchannel_logout;

use super::store_errors::is_store_failure;
use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::logouts";

/// The number of users that are listed together.
const PAGE_SIZE: usize = 16;

/// The job that queues back-channel logout messages.
#[derive(Default)]
pub(super) struct LogoutJob;

impl RealmJob for LogoutJob {
    const NAME: &'static str = "logouts";
    const INTERVAL: Duration = Duration::from_millis(500);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        while run_pass(ctx, realm).await? {}
        Ok(())
    }
}

/// Runs one step for each user who is due. Returns whether it did any work, in which case there may be more.
async fn run_pass(ctx: &JobContext, realm: &RealmId) -> Result<bool, StoreError> {
    let request = ctx.request();
    let mut has_advanced = false;
    let mut after = None;
    while !ctx.is_cancelled() {
        let due_users = ctx.read(|view| backchannel_logout::list_due(view, realm, after, PAGE_SIZE)).await?;
        let Some((_, last)) = due_users.last() else { return Ok(has_advanced) };
        after = Some(*last);
        for user in &due_users {
            let Ok(random) = ctx.services.random() else { return Ok(false) };
            let step = ctx.store().transact(&request, |tx| backchannel_logout::enqueue_notifications(tx, user, random));
            match step.await {
                Ok(_) => {
                    has_advanced = true;
                    ctx.record_success();
                }
                Err(error) if is_store_failure(&error) => return Err(error),
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to notify clients of a sign-out; will retry");
                    ctx.record_failure();
                }
            }
        }
    }
    Ok(false)
}
