//! Keeps a SCIM target up to date. Users named in events are sent immediately; in between, reconciliation passes cover
//! all users.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{DAY_MS, Freshness, StoreError, Timestamp};
use tokio::time::Instant;
use woad_events::scim::{ProvisioningOutcome, ReconcileCursor};
use woad_events::{DeliveryAttempt, DeliveryTarget, PublishedEvent};
use woad_identity::UserId;

use super::requests::ScimClient;
use crate::jobs::JobContext;
use crate::jobs::subscriptions::send::TURN_DURATION;

/// The interval between passes, which detect memberships and roles that start or expire by time.
const PASS_INTERVAL: Duration = Duration::from_secs(300);
/// The interval between full passes, which resend every user and so repair changes made at the target.
const FULL_PASS_INTERVAL_MS: u64 = DAY_MS;

/// The state of the passes over all users for one SCIM target. A new leader has no such state, so it starts with a
/// pass.
#[derive(Default)]
pub(in crate::jobs::subscriptions) struct ReconciliationState {
    /// The progress of the current pass, with its start time if it is a full pass.
    current: Option<(ReconcileCursor, Option<Timestamp>)>,
    /// When the next pass is due. `None`: immediately.
    next_due: Option<Instant>,
    /// The last event that existed when this leader first served the target.
    inherited_until: Option<u64>,
    /// The users who are named in inherited events and have already been resent.
    resent: BTreeSet<UserId>,
}

impl ReconciliationState {
    /// Records the realm's last event, if this is this leader's first turn.
    pub(in crate::jobs::subscriptions) fn record_first_turn(&mut self, last_event: u64) {
        self.inherited_until.get_or_insert(last_event);
    }

    /// Returns whether a user must be sent regardless of the ledger, because a previous leader may have acted on this
    /// event without recording it.
    fn must_resend(&self, event: &PublishedEvent, user: UserId) -> bool {
        self.inherited_until.is_some_and(|until| event.position <= until) && !self.resent.contains(&user)
    }

    pub(in crate::jobs::subscriptions) const fn is_in_progress(&self) -> bool {
        self.current.is_some()
    }

    pub(in crate::jobs::subscriptions) fn is_due(&self) -> bool {
        self.is_in_progress() || self.next_due.is_none_or(|next| next <= Instant::now())
    }
}

/// Sends a user if that is due. Returns whether the turn can continue.
async fn sync_user(
    client: &ScimClient<'_>,
    user: UserId,
    force: bool,
    attempt: &mut DeliveryAttempt,
) -> Result<bool, StoreError> {
    let ScimClient { ctx, target } = client;
    let Some(task) =
        ctx.store().view(&ctx.request(), Freshness::Local, |view| target.plan_task(view, user, force)).await?.value
    else {
        return Ok(true);
    };
    ctx.store().transact(&ctx.request(), |tx| target.record_outcome(tx, &task, &ProvisioningOutcome::Started)).await?;
    match client.sync(&task).await {
        Ok(outcome) => {
            ctx.store().transact(&ctx.request(), |tx| target.record_outcome(tx, &task, &outcome)).await?;
            attempt.delivered += 1;
            ctx.record_success();
            Ok(true)
        }
        Err(error) => {
            attempt.failure = error.into_failure();
            Ok(false)
        }
    }
}

pub(in crate::jobs::subscriptions) async fn run_turn(
    ctx: &JobContext,
    target: &DeliveryTarget,
    now: Timestamp,
    events: &[PublishedEvent],
    reconciliation: &mut ReconciliationState,
) -> Result<DeliveryAttempt, StoreError> {
    let client = ScimClient { ctx, target };
    let mut attempt = DeliveryAttempt::start(target);
    let started = Instant::now();
    for event in events {
        if let Some(user) = event.affected_user() {
            let resend = reconciliation.must_resend(event, user);
            if !sync_user(&client, user, resend, &mut attempt).await? {
                return Ok(attempt);
            }
            reconciliation.resent.extend(resend.then_some(user));
        }
        attempt.position = event.position;
        reconciliation.next_due = reconciliation.next_due.filter(|_| !event.needs_full_scan());
        if started.elapsed() >= TURN_DURATION {
            break;
        }
    }
    let is_full_due = target.cursor.reconciled_ms + FULL_PASS_INTERVAL_MS <= now.0;
    if !reconciliation.is_in_progress() && (reconciliation.is_due() || is_full_due) {
        reconciliation.current = Some((ReconcileCursor::default(), is_full_due.then_some(now)));
        reconciliation.next_due = Some(Instant::now() + PASS_INTERVAL);
    }
    let Some((pass, full)) = reconciliation.current else { return Ok(attempt) };
    let (users, next) =
        ctx.store().view(&ctx.request(), Freshness::Local, |view| target.next_users(view, pass)).await?.value;
    for user in users {
        if !sync_user(&client, user, full.is_some(), &mut attempt).await? {
            return Ok(attempt);
        }
        // Yield, so that a user who has left the selection meanwhile need not wait until a slow target has received all
        // users.
        if started.elapsed() >= TURN_DURATION && attempt.delivered != 0 {
            reconciliation.current = Some((pass.advance_past(user), full));
            return Ok(attempt);
        }
    }
    reconciliation.current = next.map(|next| (next, full));
    attempt.reconcile_started_at = full.filter(|_| next.is_none());
    Ok(attempt)
}
