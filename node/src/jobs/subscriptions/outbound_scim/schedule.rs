//! The order of work for a SCIM target: first the removals of access, then the users named in events, and in between
//! reconciliation passes over the selected and provisioned users.

use std::time::Duration;

use raft_store_core::{DAY_MS, Read as _, StoreError, Timestamp};
use tokio::time::Instant;
use woad_events::scim::ReconcileCursor;
use woad_events::{DeliveryAttempt, DeliveryTarget, EVENT_BATCH_SIZE, PublishedEvent};

use super::client::ScimClient;
use super::state::{ReconcilePass, ReconciliationState};
use super::turn::{ScimTurn, SyncMode};
use crate::jobs::JobContext;
use crate::jobs::subscriptions::send::SendError;

/// The interval between passes, which retry failed items and find changes that no event names a user for.
const PASS_INTERVAL: Duration = Duration::from_secs(300);
/// The interval between full passes, which resend every user and so repair changes made at the target.
const FULL_PASS_INTERVAL_MS: u64 = DAY_MS;

impl ScimTurn<'_> {
    /// Starts a pass if one is due. A full pass that another leader started keeps its revision, so that it does not
    /// resend the users whom it has already sent.
    fn start_pass_if_due(&mut self, now: Timestamp, revision: u64) {
        let target = self.client.target;
        let is_full_due = target.cursor.reconciled_ms + FULL_PASS_INTERVAL_MS <= now.0;
        let is_new_full = is_full_due && target.cursor.reconcile_revision == 0;
        let is_due = self.state.pass.is_none() && (self.state.is_pass_due() || is_full_due);
        if is_due || (is_new_full && target.is_upgraded) {
            if is_new_full {
                self.attempt.reconcile_revision = revision;
            }
            let full_since = is_full_due.then_some((now, self.attempt.reconcile_revision));
            self.state.pass = Some(ReconcilePass { cursor: ReconcileCursor::default(), full_since });
            self.state.next_pass = Some(Instant::now() + PASS_INTERVAL);
            self.state.sent_groups.clear();
        }
    }

    /// Reads ahead of the cursor, so that removing access does not wait for a backlog of other changes.
    async fn send_removals(&mut self) -> Result<(), SendError> {
        let target = self.client.target;
        loop {
            let position = self.state.scanned_until.max(target.cursor.position);
            let events = self.client.read(|view| target.read_events_after(view, position)).await?;
            for event in &events {
                if let Some(user) = event.affected_user() {
                    self.sync_user(user, if event.can_revoke_role() { SyncMode::Changes } else { SyncMode::Removals })
                        .await?;
                }
                self.state.scanned_until = event.resume_after;
                if event.needs_full_scan() {
                    self.state.next_pass = None;
                    self.state.removal_pass = Some(ReconcileCursor::default());
                }
            }
            if events.len() < EVENT_BATCH_SIZE || self.is_over() {
                return Ok(());
            }
        }
    }

    async fn continue_removal_pass(&mut self) -> Result<(), SendError> {
        let Some(cursor) = self.state.removal_pass else { return Ok(()) };
        let (users, next) = self.client.read(|view| self.client.target.next_users(view, cursor)).await?;
        for user in users {
            self.sync_user(user, SyncMode::Removals).await?;
            self.state.removal_pass = Some(ReconcileCursor::after(user));
            if self.is_over() {
                return Ok(());
            }
        }
        self.state.removal_pass = next;
        Ok(())
    }

    /// Sends the users that events name. Returns whether all events were processed.
    async fn send_events(&mut self, events: &[PublishedEvent]) -> Result<bool, SendError> {
        for event in events {
            if let Some(user) = event.affected_user() {
                let resend = self.state.must_resend(event, user);
                self.sync_user(user, if resend { SyncMode::Resend } else { SyncMode::Additions }).await?;
                self.state.resent.extend(resend.then_some(user));
            }
            self.attempt.position = event.position;
            if self.is_over() {
                return Ok(false);
            }
        }
        Ok(events.len() < EVENT_BATCH_SIZE)
    }

    /// Continues the current pass, and keeps its position after each user.
    async fn continue_pass(&mut self) -> Result<(), SendError> {
        let target = self.client.target;
        let Some(pass) = self.state.pass else { return Ok(()) };
        let (users, next) = self.client.read(|view| target.next_users(view, pass.cursor)).await?;
        for user in users {
            let resend = match pass.full_since {
                Some((_, revision)) => !self.client.read(|view| target.was_sent_after(view, user, revision)).await?,
                None => false,
            };
            self.sync_user(user, if resend { SyncMode::Resend } else { SyncMode::Changes }).await?;
            self.state.pass = Some(ReconcilePass { cursor: ReconcileCursor::after(user), ..pass });
            if self.is_over() {
                return Ok(());
            }
        }
        self.state.pass = next.map(|cursor| ReconcilePass { cursor, ..pass });
        if let (None, Some((started_at, _))) = (next, pass.full_since) {
            self.attempt.reconcile_started_at = Some(started_at);
            self.attempt.reconcile_revision = 0;
        }
        Ok(())
    }

    async fn run(&mut self, events: &[PublishedEvent], now: Timestamp, revision: u64) -> Result<(), SendError> {
        self.send_removals().await?;
        self.start_pass_if_due(now, revision);
        self.sync_groups().await?;
        self.continue_removal_pass().await?;
        if self.state.removal_pass.is_some() {
            return Ok(());
        }
        if let Some(retry @ (_, user)) = self.state.due_retry() {
            self.sync_user(user, SyncMode::Changes).await?;
            self.state.retries.remove(&retry);
        }
        // Under a rate limit, a turn never gets past its users.
        self.flush_additions(false).await?;
        let is_up_to_date = self.send_events(events).await?;
        self.continue_pass().await?;
        self.flush_additions(is_up_to_date && self.state.pass.is_none()).await
    }
}

pub(in crate::jobs::subscriptions) async fn run_turn(
    ctx: &JobContext,
    target: &DeliveryTarget,
    now: Timestamp,
    events: &[PublishedEvent],
    state: &mut ReconciliationState,
) -> Result<DeliveryAttempt, StoreError> {
    let client = ScimClient { ctx, target };
    let (groups, revision) = client.read(|view| Ok((target.load_remote_groups(view)?, view.revision().0))).await?;
    let mut turn = ScimTurn { client, state, groups, attempt: DeliveryAttempt::start(target), started: Instant::now() };
    if let Err(error) = turn.run(events, now, revision).await {
        error.end_attempt(&mut turn.attempt)?;
    }
    Ok(turn.attempt)
}
