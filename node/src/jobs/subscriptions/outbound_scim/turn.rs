//! Sends users to a SCIM target, and tells an item's failure from the target's.

use std::time::Duration;

use raft_store_core::{AbortError, Tx, TxDecision};
use tokio::time::Instant;
use woad_events::DeliveryAttempt;
use woad_events::scim::{DesiredScimUser, ProvisioningOutcome, ProvisioningTask, RemoteGroups};
use woad_identity::UserId;

use super::client::ScimClient;
use super::state::ReconciliationState;
use crate::jobs::subscriptions::send::SendError;

/// How long a turn starts new requests. The next turn first looks for access to remove.
const TURN_DURATION: Duration = Duration::from_secs(1);
/// After this many items have failed in a row, the target is failing although it serves reads.
const MAX_CONSECUTIVE_FAILURES: u32 = 10;

/// The changes of a user that are sent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum SyncMode {
    /// Only changes that remove access.
    Removals,
    /// Only the other changes.
    Additions,
    /// All changes.
    Changes,
    /// The whole user, regardless of what the target last accepted.
    Resend,
}

impl SyncMode {
    fn includes(self, is_addition: bool) -> bool {
        self != if is_addition { Self::Removals } else { Self::Additions }
    }
}

/// About a second of provisioning.
pub(super) struct ScimTurn<'a> {
    pub(super) client: ScimClient<'a>,
    pub(super) state: &'a mut ReconciliationState,
    pub(super) groups: RemoteGroups,
    pub(super) attempt: DeliveryAttempt,
    pub(super) started: Instant,
}

impl ScimTurn<'_> {
    pub(super) fn is_over(&self) -> bool {
        self.started.elapsed() >= TURN_DURATION
    }

    pub(super) async fn write(
        &self,
        write: impl Fn(&mut Tx<'_>) -> Result<TxDecision<()>, AbortError> + Send + Sync,
    ) -> Result<(), SendError> {
        self.client.ctx.store().transact(&self.client.ctx.request(), write).await?;
        Ok(())
    }

    /// Turns the result of sending an item into its outcome. An error remains only if the target as a whole is failing.
    pub(super) async fn settle(
        &mut self,
        result: Result<ProvisioningOutcome, SendError>,
    ) -> Result<ProvisioningOutcome, SendError> {
        match result {
            Ok(outcome) => {
                self.attempt.delivered += 1;
                self.state.consecutive_failures = 0;
                self.attempt.item_failure = None;
                self.client.ctx.record_success();
                Ok(outcome)
            }
            Err(SendError::Rejected(reason)) => Ok(ProvisioningOutcome::Rejected(reason)),
            Err(SendError::Ambiguous(reason)) => {
                self.client.check_health().await.map(|()| ProvisioningOutcome::Failed(reason))
            }
            Err(error) => Err(error),
        }
    }

    async fn send_user(&mut self, user: UserId, task: &ProvisioningTask) -> Result<(), SendError> {
        let target = self.client.target;
        self.write(|tx| target.record_outcome(tx, task, &ProvisioningOutcome::Started)).await?;
        let result = self.client.send_user(task).await;
        if task.remote_id.is_none()
            && matches!(&result, Err(SendError::Unavailable(reason, _)) if reason.starts_with("429"))
        {
            // The target has created nothing, so the next attempt need not search for the user.
            self.write(|tx| target.record_outcome(tx, task, &ProvisioningOutcome::Absent)).await?;
        }
        let outcome = self.settle(result).await?;
        self.write(|tx| target.record_outcome(tx, task, &outcome)).await?;
        if let ProvisioningOutcome::Failed(reason) | ProvisioningOutcome::Rejected(reason) = &outcome {
            self.state.consecutive_failures += u32::from(!task.has_failed_before);
            if self.state.consecutive_failures >= MAX_CONSECUTIVE_FAILURES {
                // Only the passes retry these users.
                self.attempt.item_failure = Some(reason.clone());
                return Ok(());
            }
        }
        self.state.record_result(user, matches!(outcome, ProvisioningOutcome::Failed(_)));
        Ok(())
    }

    async fn sync_memberships(&mut self, user: UserId, mode: SyncMode) -> Result<(), SendError> {
        let tasks = self.client.read(|view| self.client.target.plan_memberships(view, &self.groups, user)).await?;
        for task in tasks.into_iter().filter(|task| mode.includes(task.is_addition)) {
            if task.is_addition {
                self.queue_addition(task);
            } else {
                Box::pin(self.remove_member(task)).await?;
            }
        }
        Ok(())
    }

    /// Sends the changes of a user and of their memberships that are due.
    pub(super) async fn sync_user(&mut self, user: UserId, mode: SyncMode) -> Result<(), SendError> {
        let task = self.client.read(|view| self.client.target.plan_task(view, user, mode == SyncMode::Resend)).await?;
        if let Some(task) = task.filter(|task| mode.includes(matches!(task.desired, DesiredScimUser::Active(_)))) {
            if task.desired == DesiredScimUser::Deleted {
                // The target may only deactivate the account, and its memberships are forgotten afterwards.
                self.sync_memberships(user, mode).await?;
            }
            Box::pin(self.send_user(user, &task)).await?;
        }
        self.sync_memberships(user, mode).await
    }
}
