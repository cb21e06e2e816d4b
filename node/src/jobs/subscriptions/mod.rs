//! The job that delivers events to subscriptions (see [`woad_events`]). Each subscription has its own task, so that a
//! slow receiver does not delay the others.

mod outbound_scim;
mod post_events;
mod send;

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Read as _, StoreError};
use tokio_util::task::AbortOnDropHandle;
use woad_events::{DeliveryTarget, SubscriptionKey, SubscriptionKind};
use woad_http::WorkPacer;
use woad_identity::RealmId;

use super::{JobContext, RealmJob};
use crate::leadership::FenceError;
use outbound_scim::ReconciliationState;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::receivers";

/// This leader's delivery state for a subscription.
enum SubscriptionState {
    Idle(Box<ReconciliationState>),
    Sending(AbortOnDropHandle<ReconciliationState>),
}

/// The job that delivers events to subscriptions.
#[derive(Default)]
pub(super) struct SubscriptionJob(BTreeMap<SubscriptionKey, SubscriptionState>);

impl RealmJob for SubscriptionJob {
    const NAME: &'static str = "receivers";
    const INTERVAL: Duration = Duration::from_millis(500);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let due_subscriptions = ctx.read(|view| woad_events::list_due(view, realm)).await?;
        // Dropping the entries that remain here aborts the tasks of deleted subscriptions.
        let mut previous = std::mem::take(&mut self.0);
        for (key, kind, has_pending) in due_subscriptions {
            let reconciliation = match previous.remove(&key) {
                Some(SubscriptionState::Sending(task)) if !task.is_finished() => {
                    self.0.insert(key, SubscriptionState::Sending(task));
                    continue;
                }
                Some(SubscriptionState::Sending(task)) => task.await.unwrap_or_default(),
                Some(SubscriptionState::Idle(reconciliation)) => *reconciliation,
                None => ReconciliationState::default(),
            };
            let state = if has_pending || (kind == Some(SubscriptionKind::Scim) && reconciliation.is_due()) {
                SubscriptionState::Sending(AbortOnDropHandle::new(tokio::spawn(deliver(
                    ctx.clone(),
                    key.clone(),
                    reconciliation,
                ))))
            } else {
                SubscriptionState::Idle(Box::new(reconciliation))
            };
            self.0.insert(key, state);
        }
        Ok(())
    }
}

/// Delivers events until the subscription is up to date or delivery fails.
async fn deliver(
    ctx: JobContext,
    key: SubscriptionKey,
    mut reconciliation: ReconciliationState,
) -> ReconciliationState {
    let mut pace = WorkPacer::default();
    while !ctx.is_cancelled() {
        match run_turn(&ctx, &key, &mut reconciliation).await {
            Ok(true) => pace.pause().await,
            Ok(false) | Err(FenceError::NotLeader) => break,
            Err(error) => {
                tracing::warn!(target: LOG_TARGET, %error, realm = %key.0, receiver = key.1, "failed to deliver events; will retry");
                ctx.record_failure();
                break;
            }
        }
    }
    reconciliation
}

/// Delivers one event, or provisions for about a second, then advances the cursor. Returns whether there may be more.
async fn run_turn(
    ctx: &JobContext,
    key: &SubscriptionKey,
    reconciliation: &mut ReconciliationState,
) -> Result<bool, FenceError> {
    // The local views of this turn are at least as new as this one, and each request is confirmed again.
    let loaded = ctx.read_and_permit_send(|view| {
        let Some(target) = DeliveryTarget::load(view, key)? else { return Ok(None) };
        Ok(Some((target.read_events(view)?, target, view.now(), view.audit_head(key.0.as_str())?.count)))
    });
    let Some((events, target, now, last_event)) = loaded.await?.0 else { return Ok(false) };
    reconciliation.record_first_turn(last_event);
    let attempt = match target.kind {
        SubscriptionKind::Scim => Box::pin(outbound_scim::run_turn(ctx, &target, now, &events, reconciliation)).await?,
        SubscriptionKind::Webhook | SubscriptionKind::Ssf => post_events::run_turn(ctx, &target, now, &events).await?,
    };
    let is_waiting_for_limit = attempt.is_rate_limited() && (attempt.delivered != 0 || target.cursor.failures == 0);
    if attempt.failure.is_some() && !is_waiting_for_limit {
        ctx.record_failure();
        // The response may identify a user, so it is shown to administrators but not logged.
        if target.cursor.failures == 0 {
            tracing::warn!(target: LOG_TARGET, realm = %key.0, receiver = key.1, "event delivery for a subscription is failing; woadctl subscription list shows why");
        }
    }
    if attempt.rejects_everything() {
        ctx.record_failure();
    }
    if attempt.is_idle(&target) {
        return Ok(reconciliation.is_in_progress());
    }
    let (Ok(random), caller) = (ctx.services.random(), ctx.caller()) else { return Ok(false) };
    ctx.store()
        .transact(&ctx.request(), |tx| woad_events::record_attempt(tx, &target, &attempt, random, &caller))
        .await?;
    // If no event was relevant, the rest can wait for the next round, which saves writes in a busy realm.
    Ok(attempt.failure.is_none()
        && (attempt.delivered != 0
            || !attempt.log.is_empty()
            || events.len() >= woad_events::EVENT_BATCH_SIZE
            || reconciliation.is_in_progress()))
}
