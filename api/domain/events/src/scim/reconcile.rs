//! Finds the users whose state at a SCIM target may be out of date: from events, or by scanning all of them.

use raft_store_core::{AbortError, Read, View};
use woad_identity::events::subscription::{ProvisionedUsers, provisioning_key};
use woad_identity::{RecordKey as _, UserId, unchecked};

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

/// The position of a full reconciliation, which scans first the realm's users and then the users that the target has.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReconcileCursor {
    in_provisioned_users: bool,
    after: Option<UserId>,
}

impl ReconcileCursor {
    /// Returns the cursor that follows this user of the current step.
    #[must_use]
    pub const fn advance_past(self, user: UserId) -> Self {
        Self { after: Some(user), ..self }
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

    /// Returns whether all users must be scanned to find those that the event affects.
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
        let mut users: Vec<UserId> = if cursor.in_provisioned_users {
            let prefix = (realm.clone(), provisioning_key(&self.subscription));
            let after = cursor.after.map(|user| self.provisioned_user_key(user));
            view.scan::<ProvisionedUsers>(&prefix, after.as_ref(), USERS_PER_STEP)?
                .into_iter()
                .map(|sent| sent.user_id())
                .collect()
        } else {
            unchecked::user::list(view, realm, cursor.after, USERS_PER_STEP)?
                .into_iter()
                .map(|user| user.id())
                .collect()
        };
        let next = match users.last() {
            Some(last) if users.len() == USERS_PER_STEP => Some(ReconcileCursor { after: Some(*last), ..cursor }),
            _ => (!cursor.in_provisioned_users).then_some(ReconcileCursor { in_provisioned_users: true, after: None }),
        };
        if cursor.in_provisioned_users {
            // Users that still exist were handled in the first phase.
            let keep_if_deleted =
                |user: UserId| unchecked::user::get(view, realm, user).map(|stored| stored.is_none().then_some(user));
            users = users.into_iter().filter_map(|user| keep_if_deleted(user).transpose()).collect::<Result<_, _>>()?;
        }
        Ok((users, next))
    }

    /// Returns whether a user was sent after a revision, so that a reconciliation that started then can skip them.
    pub fn was_sent_after(&self, read: &impl Read, user: UserId, revision: u64) -> Result<bool, AbortError> {
        Ok(read
            .get::<ProvisionedUsers>(&self.provisioned_user_key(user))?
            .is_some_and(|sent| sent.revision.0 > revision))
    }
}
