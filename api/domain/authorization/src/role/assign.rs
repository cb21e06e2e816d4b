//! Grants, proposes and revokes role assignments.

use std::collections::BTreeSet;

use raft_store_core::{DAY_MS, Read, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;
use woad_identity::access::{self, Permission, WriteAccess};
use woad_identity::users::admin_role::{AnyRole, RoleHolder};
use woad_identity::users::app_role::{
    AssignmentKey, CatalogueCache, RoleAssignment, RoleAssignments, RoleName, RoleProposal, RoleProposals,
};
use woad_identity::users::group::MembershipPeriod;
use woad_identity::{Caller, RealmId, UserId, unchecked};

use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Maximum number of roles assigned to one user.
const MAX_ROLES_PER_USER: usize = 1_000;
/// Maximum number of roles assigned to one group. They are deleted with the group, in one transaction.
const MAX_ROLES_PER_GROUP: usize = 100;
/// Maximum number of applications in which one user has roles. A change to the user reads the roles of each.
const MAX_APPLICATIONS: usize = 200;
/// How long a proposal stays open.
const PROPOSAL_LIFETIME_MS: u64 = 7 * DAY_MS;

/// The outcome of granting a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "Granted")]
pub enum GrantOutcome {
    /// The holder has the role, or will have it from its start time.
    Given,
    /// The grant awaits approval by a second administrator.
    Proposed,
}

fn require_holder(tx: &Tx<'_>, realm: &RealmId, holder: RoleHolder) -> AuthorizationResult<()> {
    match (find::holder_name(tx, realm, holder)?, holder) {
        (Some(_), _) => Ok(()),
        (None, RoleHolder::User(id)) => AuthorizationError::UserNotFound(id.to_string()).into_result(),
        (None, RoleHolder::Group(id)) => AuthorizationError::GroupNotFound(id.to_string()).into_result(),
    }
}

pub(super) fn validate_assignment(
    tx: &Tx<'_>,
    (realm, holder, role): &AssignmentKey,
    validity: MembershipPeriod,
) -> AuthorizationResult<()> {
    require_holder(tx, realm, *holder)?;
    if validity.expires_ms != 0 && validity.expires_ms <= validity.starts_ms.max(tx.now().0) {
        return AuthorizationError::invalid_field(
            "ends_ms",
            "the role's end time must be in the future and after its start time",
        )
        .into_result();
    }
    let mut others = unchecked::app_role::list_assignments(tx, realm, *holder)?;
    others.retain(|other| other.key.2 != *role);
    let applications: BTreeSet<&str> =
        others.iter().map(|other| other.key.2.application()).chain([role.application()]).collect();
    match holder {
        RoleHolder::User(_) if others.len() >= MAX_ROLES_PER_USER => {
            AuthorizationError::LimitExceeded(MAX_ROLES_PER_USER, "roles per user").into_result()
        }
        RoleHolder::Group(_) if others.len() >= MAX_ROLES_PER_GROUP => {
            AuthorizationError::LimitExceeded(MAX_ROLES_PER_GROUP, "roles per group").into_result()
        }
        _ if applications.len() > MAX_APPLICATIONS => {
            AuthorizationError::LimitExceeded(MAX_APPLICATIONS, "applications in the roles of one user").into_result()
        }
        _ => Ok(()),
    }
}

pub(super) fn store_assignment(
    tx: &mut Tx<'_>,
    key: AssignmentKey,
    created_revision: u64,
    validity: MembershipPeriod,
    proposer: Option<UserId>,
    write_access: &WriteAccess<'_>,
) -> AuthorizationResult<()> {
    let MembershipPeriod { starts_ms, expires_ms } = validity;
    let mut changes = json!({ "role": key.2.to_string(), "starts_ms": starts_ms, "ends_ms": expires_ms });
    if let (Some(members), Some(proposer)) = (changes.as_object_mut(), proposer) {
        members.insert("proposed_by".to_owned(), proposer.to_string().into());
    }
    let event_name = match key.1 {
        RoleHolder::User(_) => "user.grant_app_role",
        RoleHolder::Group(_) => "group.grant_app_role",
    };
    unchecked::record_event(tx, write_access, event_name, &key.1.to_string(), changes)?;
    tx.delete::<RoleProposals>(&key)?;
    let since_ms = tx.now().0;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RoleAssignments>(key, RoleAssignment { created_revision, since_ms, starts_ms, expires_ms })?;
    Ok(())
}

/// Grants a role to a user or to all members of a group. An existing assignment gets the new validity period. A role
/// that needs approval is only proposed, unless an operator grants it.
pub fn grant(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: &RoleName,
    holder: RoleHolder,
    validity: MembershipPeriod,
    caller: &Caller,
) -> AuthorizationResult<GrantOutcome> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let definition = CatalogueCache::new(tx, realm)
        .find_role(role)?
        .cloned()
        .ok_or_else(|| AuthorizationError::RoleNotFound(role.to_string()))?;
    let key = (realm.clone(), holder, role.clone());
    let created_revision = definition.created_revision;
    validate_assignment(tx, &key, validity)?;
    let is_same = |old: &RoleAssignment| {
        (old.created_revision, old.starts_ms, old.expires_ms)
            == (created_revision, validity.starts_ms, validity.expires_ms)
    };
    if tx.get::<RoleAssignments>(&key)?.is_some_and(|old| is_same(&old.row)) {
        return Ok(GrantOutcome::Given);
    }
    if definition.needs_approval && matches!(holder, RoleHolder::Group(_)) {
        return AuthorizationError::ApprovalBypassedByGroup.into_result();
    }
    if !definition.needs_approval || access::can_skip_approval(tx, realm, caller)? {
        if access::extends_own_role(
            tx,
            realm,
            caller,
            &AnyRole::Application(role.clone()),
            holder,
            validity.expires_ms,
        )? {
            return AuthorizationError::ExtendsOwnRole.into_result();
        }
        store_assignment(tx, key, created_revision, validity, None, &write_access)?;
        return Ok(GrantOutcome::Given);
    }
    // Only a user can propose, because a client could belong to the approver.
    let proposer_id = caller.user_id().ok_or(AuthorizationError::SecondAdministratorRequired)?.0.to_vec();
    let expires_ms = tx.now().plus_ms(PROPOSAL_LIFETIME_MS).0;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RoleProposals>(
        key,
        RoleProposal {
            role_revision: created_revision,
            starts_ms: validity.starts_ms,
            assignment_expires_ms: validity.expires_ms,
            proposed_by: proposer_id,
            expires_ms,
        },
    )?;
    let changes = json!({ "role": role.to_string(), "starts_ms": validity.starts_ms, "ends_ms": validity.expires_ms });
    unchecked::record_event(tx, &write_access, "app_role.propose", &holder.to_string(), changes)?;
    Ok(GrantOutcome::Proposed)
}

/// Revokes a role. Decisions, introspection and userinfo omit it immediately on every node. Revocation needs no
/// approval.
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: &RoleName,
    holder: RoleHolder,
    caller: &Caller,
) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    if !tx.delete::<RoleAssignments>(&(realm.clone(), holder, role.clone()))? {
        return AuthorizationError::NotAssigned.into_result();
    }
    let event_name = match holder {
        RoleHolder::User(_) => "user.withdraw_app_role",
        RoleHolder::Group(_) => "group.withdraw_app_role",
    };
    Ok(unchecked::record_event(
        tx,
        &write_access,
        event_name,
        &holder.to_string(),
        json!({ "role": role.to_string() }),
    )?)
}
