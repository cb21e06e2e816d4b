//! The desired state of groups and memberships at a SCIM target. Members are added and removed individually, because
//! some targets neither list nor replace them, and so that members who were added at the target stay.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, Tx, TxDecision, View};
use woad_authorization::find;
use woad_identity::events::subscription::{
    ProvisionedGroup, ProvisionedGroups, ProvisionedMembership, ProvisionedUsers, provisioning_key,
};
use woad_identity::{GroupId, UserId, unchecked};

use super::users::ProvisioningOutcome;
use crate::delivery::DeliveryTarget;
use crate::delivery_log::shorten_response;

/// The groups that a target has, or may have.
pub type RemoteGroups = BTreeMap<GroupId, ProvisionedGroup>;

/// The desired state of one group at a SCIM target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupTask {
    /// The group, whose ID is its `externalId` at the target.
    pub group: GroupId,
    /// The group's `displayName`, or `None` if it is to be deleted.
    pub name: Option<String>,
    /// The group's last known state; `None` if it was never sent.
    pub sent: Option<ProvisionedGroup>,
}

impl GroupTask {
    /// Returns whether the target has the group in the desired state.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.sent.as_ref().is_some_and(|sent| sent.is_current && Some(&sent.name) == self.name.as_ref())
    }
}

/// A member to add to a group at a SCIM target, or to remove from it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MembershipTask {
    /// The member.
    pub user: UserId,
    /// The member's ID at the target.
    pub remote_user: String,
    /// The group's ID at the target.
    pub remote_group: String,
    /// Whether the member is added.
    pub is_addition: bool,
}

impl DeliveryTarget {
    fn groups_to_send(&self) -> BTreeSet<GroupId> {
        let selected = self.subscription.row.groups.iter().filter(|_| self.scim_options().send_groups);
        selected.filter_map(|id| find::id_from_bytes(id)).map(GroupId).collect()
    }

    /// Loads the groups that the target has, or may have.
    pub fn load_remote_groups(&self, view: &View<'_>) -> Result<RemoteGroups, AbortError> {
        if !self.is_upgraded {
            return Ok(RemoteGroups::new());
        }
        let prefix = (self.realm.key.clone(), provisioning_key(&self.subscription));
        Ok(view
            .scan::<ProvisionedGroups>(&prefix, None, usize::MAX)?
            .into_iter()
            .map(|sent| (sent.key.2, sent.row))
            .collect())
    }

    /// Returns the groups that the target must delete, followed by those that it must have.
    pub fn plan_groups(&self, read: &dyn Read, remote: &RemoteGroups) -> Result<Vec<GroupTask>, AbortError> {
        let selected = self.groups_to_send();
        let can_delete = self.scim_options().send_groups && !self.scim_options().keep_deleted;
        let mut tasks = Vec::new();
        for &group in remote.keys().filter(|group| !selected.contains(group)).chain(&selected) {
            let name = unchecked::group::full_name(read, &self.realm.key, group)?.filter(|_| selected.contains(&group));
            let sent = remote.get(&group).cloned();
            if name.is_some()
                || sent.as_ref().is_some_and(|sent| (can_delete && !sent.lost_in_restore) || sent.remote_id.is_empty())
            {
                tasks.push(GroupTask { group, name, sent });
            }
        }
        Ok(tasks)
    }

    /// Records the state of a group at the target.
    pub fn record_group(
        &self,
        tx: &mut Tx<'_>,
        task: &GroupTask,
        outcome: &ProvisioningOutcome,
    ) -> Result<TxDecision<()>, AbortError> {
        let key = (self.realm.key.clone(), provisioning_key(&self.subscription), task.group);
        let previous = tx.get::<ProvisionedGroups>(&key)?.map_or_default(|stored| stored.row);
        let row = ProvisionedGroup { name: task.name.clone().unwrap_or(previous.name), is_current: false, ..previous };
        let row = match outcome {
            ProvisioningOutcome::Started => row,
            ProvisioningOutcome::Accepted(id) => ProvisionedGroup {
                remote_id: id.clone(),
                is_current: true,
                lost_in_restore: false,
                rejection: String::new(),
                ..row
            },
            ProvisioningOutcome::Rejected(reason) | ProvisioningOutcome::Failed(reason) => {
                ProvisionedGroup { rejection: shorten_response(reason), ..row }
            }
            ProvisioningOutcome::Absent => {
                return Ok(if tx.delete::<ProvisionedGroups>(&key)? {
                    TxDecision::Commit(())
                } else {
                    TxDecision::NoWrite(())
                });
            }
        };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ProvisionedGroups>(key, row)?;
        Ok(TxDecision::Commit(()))
    }

    /// Returns the changes that a user's memberships need. A blocked user is in no group.
    pub fn plan_memberships(
        &self,
        read: &dyn Read,
        remote: &RemoteGroups,
        user: UserId,
    ) -> Result<Vec<MembershipTask>, AbortError> {
        let sent = read.get::<ProvisionedUsers>(&self.provisioned_user_key(user))?;
        let Some(sent) = sent.filter(|sent| !sent.row.remote_id.is_empty() && !remote.is_empty()) else {
            return Ok(Vec::new());
        };
        let effective = match unchecked::user::get(read, &self.realm.key, user)? {
            Some(stored) if unchecked::user::can_act(read, &stored)? => {
                unchecked::group::effective_groups(read, &self.realm.key, user)?
            }
            _ => Vec::new(),
        };
        let selected = self.groups_to_send();
        let to_task = |(id, group): (&GroupId, &ProvisionedGroup)| {
            let is_addition = selected.contains(id) && effective.iter().any(|effective| effective.id == *id);
            let membership = sent.row.groups.get(&group.remote_id);
            let is_due =
                if is_addition { membership.is_none_or(|sent| !sent.is_settled) } else { membership.is_some() };
            (is_due && !group.remote_id.is_empty()).then(|| MembershipTask {
                user,
                remote_user: sent.row.remote_id.clone(),
                remote_group: group.remote_id.clone(),
                is_addition,
            })
        };
        Ok(remote.iter().filter_map(to_task).collect())
    }

    /// Records the state of memberships at the target, and forgets their users' memberships in groups that are gone.
    pub fn record_memberships(
        &self,
        tx: &mut Tx<'_>,
        remote: &RemoteGroups,
        tasks: &[MembershipTask],
        outcome: &ProvisioningOutcome,
    ) -> Result<TxDecision<()>, AbortError> {
        for task in tasks {
            let Some(mut sent) = tx.get::<ProvisionedUsers>(&self.provisioned_user_key(task.user))? else { continue };
            let state = match outcome {
                ProvisioningOutcome::Started => Some((false, "")),
                ProvisioningOutcome::Accepted(_) => Some((true, "")),
                ProvisioningOutcome::Rejected(reason) => Some((task.is_addition, reason.as_str())),
                ProvisioningOutcome::Failed(reason) => Some((false, reason.as_str())),
                ProvisioningOutcome::Absent => None,
            };
            sent.row
                .groups
                .retain(|id, _| *id != task.remote_group && remote.values().any(|group| group.remote_id == *id));
            sent.row.groups.extend(state.map(|(is_settled, reason)| {
                (task.remote_group.clone(), ProvisionedMembership { is_settled, rejection: shorten_response(reason) })
            }));
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<ProvisionedUsers>(sent.key, sent.row)?;
        }
        Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
    }
}
