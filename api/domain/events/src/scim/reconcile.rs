//! Finds the users whose state at a SCIM target may be out of date: from events, or by scanning the selection.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, View};
use woad_authorization::find;
use woad_authorization::report::HolderCandidates;
use woad_identity::events::subscription::{ProvisionedUsers, provisioning_key};
use woad_identity::{GroupId, UserId, unchecked};

use crate::delivery::DeliveryTarget;
use crate::published_event::{LOST_EVENT, PublishedEvent};

/// The number of users that one step of a reconciliation examines.
const USERS_PER_STEP: usize = 50;
/// Events after which any user may have entered or left the selection.
const FULL_SCAN_EVENTS: [&str; 15] = [
    LOST_EVENT,
    "app_role.define",
    "app_role.delete",
    "client.delete",
    "group.delete",
    "group.expire_app_role",
    "group.grant_app_role",
    "group.move",
    "group.start_app_role",
    "group.withdraw_app_role",
    "idm.delete",
    "idm.update",
    "receiver.set",
    "restore.repeat",
    "user.erase",
];

/// The position of a reconciliation, which examines the selected users and those that the target has, in the order of
/// their IDs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReconcileCursor {
    after: Option<UserId>,
}

impl ReconcileCursor {
    /// Returns the cursor that follows a user of the current step.
    #[must_use]
    pub const fn after(user: UserId) -> Self {
        Self { after: Some(user) }
    }
}

impl PublishedEvent {
    /// Returns the user that the event may have changed.
    #[must_use]
    pub fn affected_user(&self) -> Option<UserId> {
        match self.name.as_str() {
            "group.add_member"
            | "group.remove_member"
            | "group.start_member"
            | "group.expire_member"
            | "idm.user_missing"
            | "idm.user_found" => UserId::parse(self.detail("user")).ok(),
            // A sign-in at a provider renews access that had expired.
            name if name.starts_with("user.") || name == "session.start" => UserId::parse(&self.object).ok(),
            _ => None,
        }
    }

    /// Returns whether the event may have taken an application role from its user.
    #[must_use]
    pub fn can_revoke_role(&self) -> bool {
        ["user.withdraw_app_role", "user.expire_app_role", "group.remove_member", "group.expire_member"]
            .contains(&&*self.name)
    }

    /// Returns whether the whole selection must be scanned to find those that the event affects.
    #[must_use]
    pub fn needs_full_scan(&self) -> bool {
        FULL_SCAN_EVENTS.contains(&self.name.as_str())
    }
}

impl DeliveryTarget {
    /// Returns the users for the next step of a reconciliation, and the next cursor unless the scan is complete.
    pub fn next_users(
        &self,
        view: &View<'_>,
        cursor: ReconcileCursor,
    ) -> Result<(Vec<UserId>, Option<ReconcileCursor>), AbortError> {
        let realm = &self.realm.key;
        let subscription = &self.subscription.row;
        let groups: Vec<GroupId> =
            subscription.groups.iter().filter_map(|id| find::id_from_bytes(id)).map(GroupId).collect();
        let client_id = Some(subscription.application.as_str()).filter(|id| !id.is_empty());
        let selected = match HolderCandidates::for_selection(view, realm, client_id, &groups)? {
            Some(mut candidates) => candidates.list(view, realm, cursor.after, USERS_PER_STEP)?,
            None => unchecked::user::list(view, realm, cursor.after, USERS_PER_STEP)?,
        };
        let prefix = (realm.clone(), provisioning_key(&self.subscription));
        let after = cursor.after.map(|user| self.provisioned_user_key(user));
        let provisioned = view.scan::<ProvisionedUsers>(&prefix, after.as_ref(), USERS_PER_STEP)?;
        let merged: BTreeSet<UserId> =
            selected.iter().map(|user| user.key.1).chain(provisioned.iter().map(|sent| sent.key.2)).collect();
        let users: Vec<UserId> = merged.into_iter().take(USERS_PER_STEP).collect();
        let next = users.last().filter(|_| users.len() == USERS_PER_STEP).copied().map(ReconcileCursor::after);
        Ok((users, next))
    }

    /// Returns whether a user was sent after a revision, so that a reconciliation that started then can skip them.
    pub fn was_sent_after(&self, read: &dyn Read, user: UserId, revision: u64) -> Result<bool, AbortError> {
        Ok(read
            .get::<ProvisionedUsers>(&self.provisioned_user_key(user))?
            .is_some_and(|sent| sent.revision.0 > revision))
    }
}
