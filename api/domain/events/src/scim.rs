//! Determines the desired state of each user at a SCIM target. The target receives a user's current state, whatever the
//! event was.
//!
//! The users that a target has, or may have, are recorded before they are sent. A user who leaves the selection is
//! therefore deactivated there, and a target to which no user was ever assigned receives no request.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::events::subscription::{ProvisionedUser, ProvisionedUsers, provisioning_key};
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, RecordKey as _, UserId, text, unchecked};

use super::delivery::DeliveryTarget;
use super::published_event::{LOST_EVENT, PublishedEvent};

/// The number of users that one step of a reconciliation examines.
const USERS_PER_STEP: usize = 50;
/// Events after which any user may have entered or left the selection.
const FULL_SCAN_EVENTS: [&str; 12] = [
    LOST_EVENT,
    "app_role.define",
    "app_role.delete",
    "client.delete",
    "group.delete",
    "group.expire_app_role",
    "group.grant_app_role",
    "group.start_app_role",
    "group.withdraw_app_role",
    "receiver.set",
    "restore.repeat",
    "user.erase",
];

/// The desired state of a user at a SCIM target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DesiredScimUser {
    /// The user is active, with this SCIM resource.
    Active(Value),
    /// The user's existing resource is kept but deactivated.
    Inactive,
    /// The user was deleted, so the resource is removed.
    Deleted,
}

/// A change to make to one user at a SCIM target.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProvisioningTask {
    /// The user's `externalId` at the target.
    pub external_id: String,
    /// The desired state.
    pub desired: DesiredScimUser,
    /// The user's ID at the target: empty if it is unknown, and `None` if the user was never sent.
    pub remote_id: Option<String>,
    user: UserId,
}

/// The outcome of a provisioning task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProvisioningOutcome {
    /// A request is about to be sent. Until its outcome is recorded, the target may have the user in either state.
    Started,
    /// The target has the user in the desired state, under this ID.
    Accepted(String),
    /// The target does not have the user.
    Absent,
    /// The target rejected this user for the given reason. Provisioning continues with the other users.
    Rejected(String),
}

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
            "group.add_member" | "group.remove_member" | "group.start_member" | "group.expire_member" => {
                UserId::parse(self.detail("user")).ok()
            }
            name if name.starts_with("user.") => UserId::parse(&self.object).ok(),
            _ => None,
        }
    }

    /// Returns whether all users must be scanned to find those that the event affects.
    #[must_use]
    pub fn needs_full_scan(&self) -> bool {
        FULL_SCAN_EVENTS.contains(&self.name.as_str())
    }
}

fn hash_resource(resource: &Value) -> Vec<u8> {
    digest(&SHA256, resource.to_string().as_bytes()).as_ref().to_vec()
}

impl DeliveryTarget {
    fn provisioned_user_key(&self, user: UserId) -> (woad_identity::RealmId, String, UserId) {
        (self.realm.key.clone(), provisioning_key(&self.subscription), user)
    }

    /// Builds a user's SCIM resource. Returns `None` if the user is not selected or is blocked.
    fn build_resource(
        &self,
        read: &impl Read,
        user: &StoredRecord<Users>,
        external_id: &str,
    ) -> Result<Option<Value>, AbortError> {
        let (realm, id) = &user.key;
        let row = &user.row;
        let subscription = &self.subscription.row;
        let is_own = |application: &str| !application.is_empty() && application == subscription.application;
        let mut roles: Vec<String> = CatalogueCache::new(read, realm)
            .effective_roles(*id, &is_own)?
            .iter()
            .map(|effective| effective.role.name().to_owned())
            .collect();
        roles.dedup();
        let is_member = || {
            Ok::<_, AbortError>(
                unchecked::group::effective_groups(read, realm, *id)?
                    .iter()
                    .any(|group| subscription.groups.iter().any(|group_id| *group_id == group.id.0)),
            )
        };
        if (roles.is_empty() && !is_member()?) || !unchecked::user::can_act(read, user)? {
            return Ok(None);
        }
        let name = row.name.clone().unwrap_or_default();
        let mut resource = json!({
            "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
            "externalId": external_id,
            "userName": row.user_name,
            "active": true,
            "displayName": row.display_name,
            "name": { "givenName": name.given, "familyName": name.family },
            "emails": row.primary_email().map(|email| json!([{ "value": email.value, "type": "work", "primary": true }])),
            "roles": roles.iter().map(|role| json!({ "value": role })).collect::<Vec<_>>(),
        });
        if let Some(members) = resource.as_object_mut() {
            members.retain(|_, value| !value.is_null() && *value != "");
        }
        Ok(Some(resource))
    }

    /// Returns the change needed for a user, or `None` if the target is up to date. With `force`, the user is sent
    /// regardless of what the target last accepted.
    pub fn plan_task(
        &self,
        read: &impl Read,
        user_id: UserId,
        force: bool,
    ) -> Result<Option<ProvisioningTask>, AbortError> {
        let realm = &self.realm.key;
        let client = ClientId::parse(&self.subscription.row.application)
            .ok()
            .map(|id| unchecked::client::get(read, realm, &id))
            .transpose()?;
        let external_id = client
            .flatten()
            .map_or(Ok(user_id), |client| unchecked::client::pairwise_subject(read, &client, user_id))?
            .to_string();
        let sent = read.get::<ProvisionedUsers>(&self.provisioned_user_key(user_id))?.map(|stored| stored.row);
        let desired = match unchecked::user::get(read, realm, user_id)? {
            Some(user) => self
                .build_resource(read, &user, &external_id)?
                .map_or(DesiredScimUser::Inactive, DesiredScimUser::Active),
            // This user was lost in a restore, not deleted, so their data at the target is kept.
            None if sent.as_ref().is_some_and(|sent| sent.lost_in_restore) => DesiredScimUser::Inactive,
            None => DesiredScimUser::Deleted,
        };
        let is_due = match (&desired, &sent) {
            (DesiredScimUser::Active(_), None) | (DesiredScimUser::Deleted, Some(_)) => true,
            (DesiredScimUser::Inactive | DesiredScimUser::Deleted, None) => false,
            (DesiredScimUser::Active(resource), Some(sent)) => force || sent.digest != hash_resource(resource),
            (DesiredScimUser::Inactive, Some(sent)) => force || sent.active,
        };
        Ok(is_due.then(|| ProvisioningTask {
            external_id,
            desired,
            remote_id: sent.map(|sent| sent.remote_id),
            user: user_id,
        }))
    }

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

    /// Records the state of a user at the target.
    pub fn record_outcome(
        &self,
        tx: &mut Tx<'_>,
        task: &ProvisioningTask,
        outcome: &ProvisioningOutcome,
    ) -> Result<TxDecision<()>, AbortError> {
        let key = self.provisioned_user_key(task.user);
        let old = tx.get::<ProvisionedUsers>(&key)?.map(|stored| stored.row);
        let digest =
            if let DesiredScimUser::Active(resource) = &task.desired { hash_resource(resource) } else { Vec::new() };
        let previous = old.clone().unwrap_or_default();
        let new = match outcome {
            // Without a digest, the user is sent again as soon as their desired state is active.
            ProvisioningOutcome::Started => {
                Some(ProvisionedUser { active: previous.active || !digest.is_empty(), digest: Vec::new(), ..previous })
            }
            ProvisioningOutcome::Accepted(id) => {
                let active = !digest.is_empty();
                let rejection = String::new();
                let lost_in_restore = previous.lost_in_restore && !active;
                Some(ProvisionedUser { remote_id: id.clone(), active, digest, rejection, lost_in_restore })
            }
            ProvisioningOutcome::Rejected(reason) => {
                Some(ProvisionedUser { digest, rejection: text::to_single_line(reason, 200), ..previous })
            }
            ProvisioningOutcome::Absent => None,
        };
        match new {
            new if new == old => return Ok(TxDecision::NoWrite(())),
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            Some(row) => drop(tx.put::<ProvisionedUsers>(key, row)?),
            None => drop(tx.delete::<ProvisionedUsers>(&key)?),
        }
        Ok(TxDecision::Commit(()))
    }
}
