//! The desired state of each user at a SCIM target, and the record of what the target has.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision, View};
use serde_json::{Value, json};
use woad_identity::clients::client::Clients;
use woad_identity::events::subscription::{ProvisionedUser, ProvisionedUsers, ScimOptions, provisioning_key};
use woad_identity::users::app_role::CatalogueCache;
use woad_identity::users::user::{User, Users};
use woad_identity::{ClientId, UserId, unchecked};

use crate::delivery::DeliveryTarget;
use crate::delivery_log::shorten_response;

const REMOTE_IDS_PER_PAGE: usize = 1_000;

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
    /// The user's `userName` at the target; `None` for a deleted user.
    pub user_name: Option<String>,
    /// Whether the previous attempt for this user failed too.
    pub has_failed_before: bool,
    user: UserId,
    /// Whether the user is sent regardless of what the target last accepted.
    is_forced: bool,
}

/// The outcome of sending a user, a group or a membership.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProvisioningOutcome {
    /// A request is about to be sent. Until its outcome is recorded, the target may have the item in either state.
    Started,
    /// The target has the item in the desired state, under this ID.
    Accepted(String),
    /// The target does not have the item.
    Absent,
    /// The target rejected the item's content for the given reason. Provisioning continues with the other items.
    Rejected(String),
    /// The target works, but failed for this item. Provisioning continues, and the item is retried.
    Failed(String),
}

/// Returns a user's display name, which some targets require.
fn display_name(user: &User) -> String {
    let full_name = user.name.as_ref().map_or_default(|name| format!("{} {}", name.given, name.family));
    [&user.display_name, full_name.trim()]
        .into_iter()
        .find(|name| !name.is_empty())
        .unwrap_or(&user.user_name)
        .to_owned()
}

fn hash_resource(resource: &Value) -> Vec<u8> {
    digest(&SHA256, resource.to_string().as_bytes()).as_ref().to_vec()
}

impl DeliveryTarget {
    /// Returns the options of a SCIM target.
    #[must_use]
    pub fn scim_options(&self) -> ScimOptions {
        self.subscription.row.scim.unwrap_or_default()
    }

    fn remote_user_name(&self, user: &User) -> String {
        let email = user.primary_email().filter(|email| email.verified && self.scim_options().email_as_user_name);
        email.map_or(&user.user_name, |email| &email.value).clone()
    }

    fn load_client(&self, read: &dyn Read) -> Result<Option<StoredRecord<Clients>>, AbortError> {
        ClientId::parse(&self.subscription.row.application)
            .map_or(Ok(None), |id| unchecked::client::get(read, &self.realm.key, &id))
    }

    /// Returns the next page of provisioned users after `after`, each with their ID at the target.
    pub fn list_remote_ids(&self, view: &View<'_>, after: Option<UserId>) -> Result<Vec<(UserId, String)>, AbortError> {
        let prefix = (self.realm.key.clone(), provisioning_key(&self.subscription));
        let after = after.map(|user| self.provisioned_user_key(user));
        let page = view.scan::<ProvisionedUsers>(&prefix, after.as_ref(), REMOTE_IDS_PER_PAGE)?;
        Ok(page.into_iter().map(|sent| (sent.key.2, sent.row.remote_id)).collect())
    }

    pub(super) fn provisioned_user_key(&self, user: UserId) -> (woad_identity::RealmId, String, UserId) {
        (self.realm.key.clone(), provisioning_key(&self.subscription), user)
    }

    /// Builds a user's SCIM resource. Returns `None` if the user is not selected or is blocked.
    fn build_resource(
        &self,
        read: &dyn Read,
        user: &StoredRecord<Users>,
        external_id: &str,
        had_roles: bool,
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
        // Without a client, the roles at the target are its own.
        let sends_roles = had_roles || !subscription.application.is_empty();
        let name = row.name.clone().unwrap_or_default();
        let mut resource = json!({
            "schemas": ["urn:ietf:params:scim:schemas:core:2.0:User"],
            "externalId": external_id,
            "userName": self.remote_user_name(row),
            "active": true,
            "displayName": display_name(row),
            "name": { "givenName": name.given, "familyName": name.family },
            "emails": row.primary_email().map(|email| json!([{ "value": email.value, "type": "work", "primary": true }])),
            "roles": sends_roles.then(|| roles.iter().map(|role| json!({ "value": role })).collect::<Vec<_>>()),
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
        read: &dyn Read,
        user_id: UserId,
        force: bool,
    ) -> Result<Option<ProvisioningTask>, AbortError> {
        let realm = &self.realm.key;
        let external_id = self
            .load_client(read)?
            .map_or(Ok(user_id), |client| unchecked::client::pairwise_subject(read, &client, user_id))?
            .to_string();
        let sent = read.get::<ProvisionedUsers>(&self.provisioned_user_key(user_id))?.map(|stored| stored.row);
        let user = unchecked::user::get(read, realm, user_id)?;
        let desired = match &user {
            Some(user) => self
                .build_resource(read, user, &external_id, sent.as_ref().is_some_and(|sent| sent.has_roles))?
                .map_or(DesiredScimUser::Inactive, DesiredScimUser::Active),
            // This user was lost in a restore, not deleted, so their data at the target is kept.
            None if sent.as_ref().is_some_and(|sent| sent.lost_in_restore) => DesiredScimUser::Inactive,
            None if self.scim_options().keep_deleted => DesiredScimUser::Inactive,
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
            user_name: user.map(|user| self.remote_user_name(&user.row)),
            has_failed_before: sent.as_ref().is_some_and(|sent| !sent.rejection.is_empty()),
            is_forced: force,
            remote_id: sent.map(|sent| sent.remote_id),
            user: user_id,
        }))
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
        let has_roles = self.is_upgraded
            && matches!(&task.desired, DesiredScimUser::Active(resource) if resource.pointer("/roles/0").is_some());
        let new = match outcome {
            // Without a digest, the user is sent again as soon as their desired state is active.
            ProvisioningOutcome::Started => Some(ProvisionedUser {
                active: true,
                digest: Vec::new(),
                has_roles: has_roles || previous.has_roles,
                ..previous
            }),
            ProvisioningOutcome::Accepted(id) => {
                let active = !digest.is_empty();
                let rejection = String::new();
                let lost_in_restore = previous.lost_in_restore && !active;
                let has_roles = if active { has_roles } else { previous.has_roles };
                let mut groups = previous.groups;
                if task.is_forced || *id != previous.remote_id {
                    for membership in groups.values_mut() {
                        membership.is_settled = false;
                    }
                }
                Some(ProvisionedUser {
                    remote_id: id.clone(),
                    digest,
                    active,
                    rejection,
                    lost_in_restore,
                    groups,
                    has_roles,
                })
            }
            ProvisioningOutcome::Rejected(reason) => {
                Some(ProvisionedUser { digest, rejection: shorten_response(reason), ..previous })
            }
            ProvisioningOutcome::Failed(reason) => {
                Some(ProvisionedUser { rejection: shorten_response(reason), ..previous })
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
