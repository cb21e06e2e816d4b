//! Sends groups and their members to a SCIM target. Removals are sent immediately, and additions in batches.

use std::collections::HashSet;
use std::slice;
use std::time::Duration;

use raft_store_core::View;
use tokio::time::Instant;
use woad_events::scim::{GroupTask, MembershipTask, ProvisioningOutcome};
use woad_identity::UserId;

use super::state::PendingMembers;
use super::turn::ScimTurn;
use crate::jobs::subscriptions::send::SendError;

/// The most members in one request, which is the limit of AWS IAM Identity Center.
const MAX_BATCH_SIZE: usize = 100;
/// After this many failed requests in a row, the fault is the group's. Finding one failing member takes eight.
const MAX_BATCH_FAILURES: u32 = 16;
/// How long an addition waits for others while more users are being sent.
const MAX_BATCH_DELAY: Duration = Duration::from_secs(30);

impl ScimTurn<'_> {
    /// Creates, renames and deletes groups. The same change of a group is tried once per pass.
    pub(super) async fn sync_groups(&mut self) -> Result<(), SendError> {
        let target = self.client.target;
        let is_full = self.state.pass.is_some_and(|pass| pass.full_since.is_some());
        for task in self.client.read(|view| target.plan_groups(view, &self.groups)).await? {
            if (task.is_done() && !is_full) || self.state.sent_groups.get(&task.group) == Some(&task.name) {
                continue;
            }
            self.write(|tx| target.record_group(tx, &task, &ProvisioningOutcome::Started)).await?;
            let result = self.client.send_group(&task, &self.groups).await;
            let needs_no_request =
                task.name.is_none() && task.sent.as_ref().is_none_or(|sent| sent.remote_id.is_empty());
            let outcome = if needs_no_request { result? } else { self.settle(result).await? };
            self.write(|tx| target.record_group(tx, &task, &outcome)).await?;
            self.groups = self.client.read(|view| target.load_remote_groups(view)).await?;
            let is_first_failure = task.sent.as_ref().is_none_or(|sent| sent.rejection.is_empty());
            let needs_pass = match &outcome {
                // A new group needs its members.
                ProvisioningOutcome::Accepted(id) => task.sent.is_none_or(|sent| sent.remote_id != *id),
                ProvisioningOutcome::Failed(_) => is_first_failure,
                _ => false,
            };
            self.state.next_pass = self.state.next_pass.filter(|_| !needs_pass);
            self.state.sent_groups.insert(task.group, task.name);
            if self.is_over() {
                break;
            }
        }
        Ok(())
    }

    async fn record_memberships(
        &self,
        tasks: &[MembershipTask],
        outcome: &ProvisioningOutcome,
    ) -> Result<(), SendError> {
        self.write(|tx| self.client.target.record_memberships(tx, &self.groups, tasks, outcome)).await
    }

    pub(super) async fn remove_member(&mut self, task: MembershipTask) -> Result<(), SendError> {
        self.record_memberships(slice::from_ref(&task), &ProvisioningOutcome::Started).await?;
        let result = self.client.remove_member(&task).await;
        let outcome = self.settle(result).await?;
        if matches!(outcome, ProvisioningOutcome::Failed(_)) {
            self.state.record_result(task.user, true);
        }
        self.record_memberships(&[task], &outcome).await
    }

    pub(super) fn queue_addition(&mut self, task: MembershipTask) {
        let new =
            || PendingMembers { users: HashSet::new(), failures: 0, since: Instant::now(), batch_size: MAX_BATCH_SIZE };
        self.state.pending_members.entry(task.remote_group).or_insert_with(new).users.insert(task.user);
    }

    /// Lists a group as failed and drops its additions. The next pass checks that it exists, and finds them again.
    async fn postpone_group(&mut self, remote_id: &str, outcome: &ProvisioningOutcome) -> Result<(), SendError> {
        self.state.pending_members.remove(remote_id);
        let Some((group, sent)) = self.groups.iter().find(|(_, sent)| sent.remote_id == remote_id) else {
            return Ok(());
        };
        let task = GroupTask { group: *group, name: Some(sent.name.clone()), sent: Some(sent.clone()) };
        self.write(|tx| self.client.target.record_group(tx, &task, outcome)).await
    }

    /// Adds those of these users to a group who must still join it. Returns `false` if they must be sent in smaller batches.
    async fn add_members(&mut self, group: &str, users: &[UserId]) -> Result<bool, SendError> {
        let plan = |view: &View<'_>| {
            users
                .iter()
                .map(|user| self.client.target.plan_memberships(view, &self.groups, *user))
                .collect::<Result<Vec<_>, _>>()
        };
        let mut tasks = self.client.read(plan).await?.concat();
        tasks.retain(|task| task.is_addition && task.remote_group == group);
        if tasks.is_empty() {
            return Ok(true);
        }
        self.record_memberships(&tasks, &ProvisioningOutcome::Started).await?;
        let result = self.client.add_members(group, &tasks).await;
        let outcome = self.settle(result).await?;
        let failures = self.state.pending_members.get_mut(group).map_or(0, |pending| {
            pending.failures = if matches!(outcome, ProvisioningOutcome::Failed(_)) { pending.failures + 1 } else { 0 };
            pending.failures
        });
        if failures >= MAX_BATCH_FAILURES {
            return self.postpone_group(group, &outcome).await.map(|()| true);
        }
        match (&outcome, tasks.as_slice()) {
            (ProvisioningOutcome::Failed(_), [task]) => self.state.record_result(task.user, true),
            (ProvisioningOutcome::Failed(_) | ProvisioningOutcome::Rejected(_), [_, _, ..]) => return Ok(false),
            _ => {}
        }
        self.record_memberships(&tasks, &outcome).await.map(|()| true)
    }

    /// Sends one batch of additions, if it is full, has waited long enough, or no more users are about to be sent.
    pub(super) async fn flush_additions(&mut self, is_idle: bool) -> Result<(), SendError> {
        let is_due = |pending: &PendingMembers| {
            is_idle || pending.users.len() >= pending.batch_size || pending.since.elapsed() >= MAX_BATCH_DELAY
        };
        let Some((group, pending)) = self.state.pending_members.iter().find(|(_, pending)| is_due(pending)) else {
            return Ok(());
        };
        let group = group.clone();
        let users: Vec<UserId> = pending.users.iter().take(pending.batch_size).copied().collect();
        let is_sent = self.add_members(&group, &users).await?;
        if let Some(pending) = self.state.pending_members.get_mut(&group) {
            pending.batch_size = if is_sent { MAX_BATCH_SIZE.min(2 * pending.batch_size) } else { users.len() / 2 };
            pending.users.retain(|user| !is_sent || !users.contains(user));
        }
        self.state.pending_members.retain(|_, pending| !pending.users.is_empty());
        Ok(())
    }
}
