//! Handlers for the administrative roles of a realm.

use axum::Json;
use raft_store_core::{AbortError, Freshness, Read, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::role::GrantRoleRequest;
use woad_http::{PermissionCheck, Problem, UnavailableError};
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::listing::RealmLists;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::admin_role::{self, EffectiveRole, Role, RoleHolder};
use woad_identity::users::user::Authority;
use woad_identity::{GroupId, RecordKey as _, UserId};

use crate::call::{AdminCall, ClusterCall, bad_request};
use crate::groups::GroupRef;
use crate::users::UserRef;

/// Maximum number of role assignments in one response.
const MAX_LISTED: usize = 10_000;
/// The number of records to read at a time.
const BATCH_SIZE: usize = 500;

/// A role and its holder: a user, all members of a group, or a user through a group.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RoleView")]
struct RoleAssignmentView {
    role: &'static str,
    /// The managed group, for the manager role.
    #[serde(rename = "of", skip_serializing_if = "Option::is_none")]
    managed_group: Option<String>,
    /// The full name of the managed group.
    #[serde(skip_serializing_if = "Option::is_none")]
    of_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    user: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    user_name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    group_name: Option<String>,
    /// The expiry time; absent if the assignment never expires.
    #[serde(rename = "ends_ms", skip_serializing_if = "Option::is_none")]
    expires_ms: Option<u64>,
}

impl RoleAssignmentView {
    fn new(
        access: ReadAccess<'_, impl Read>,
        assignment: EffectiveRole,
        user: Option<UserId>,
    ) -> Result<Self, AbortError> {
        let full_group_name = |group: Option<GroupId>| group.map_or(Ok(None), |group| access.full_name(group));
        let managed_group = assignment.role.group();
        Ok(Self {
            role: assignment.role.name(),
            managed_group: managed_group.map(|id| id.to_string()),
            of_name: full_group_name(managed_group)?,
            user: user.map(|id| id.to_string()),
            user_name: user.map_or(Ok(None), |id| access.user(id))?.map(|user| user.row.user_name),
            group: assignment.via_group.map(|id| id.to_string()),
            group_name: full_group_name(assignment.via_group)?,
            expires_ms: Some(assignment.expires_ms).filter(|end| *end != 0),
        })
    }
}

/// A list of role assignments.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "RoleList")]
pub(crate) struct ListRoleAssignmentsResponse {
    roles: Vec<RoleAssignmentView>,
}

/// Lists the roles of a group, or those of a user including roles held through a group.
fn list_holder_roles(
    access: ReadAccess<'_, impl Read>,
    holder: RoleHolder,
) -> Result<ListRoleAssignmentsResponse, AbortError> {
    let (assignment, user) = match holder {
        RoleHolder::User(id) => {
            (access.user(id)?.map_or_else(|| Ok(Vec::new()), |user| access.user_roles(&user))?, Some(id))
        }
        RoleHolder::Group(id) => {
            let mark_via_group = |assignment: EffectiveRole| EffectiveRole { via_group: Some(id), ..assignment };
            (access.group_roles(id)?.into_iter().map(mark_via_group).collect(), None)
        }
    };
    Ok(ListRoleAssignmentsResponse {
        roles: assignment
            .into_iter()
            .map(|assignment| RoleAssignmentView::new(access, assignment, user))
            .collect::<Result<_, _>>()?,
    })
}

/// Lists every role granted to a user or a group. Returns `None` if there are more than [`MAX_LISTED`].
fn list_realm_roles(
    access: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
) -> Result<Option<ListRoleAssignmentsResponse>, AbortError> {
    let permanent_role = |role| EffectiveRole { role, expires_ms: 0, via_group: None };
    let mut realm_roles: Vec<(EffectiveRole, Option<UserId>)> = Vec::new();
    for (authority, role) in [(Authority::Administrator, Role::Administrator), (Authority::Reader, Role::Reader)] {
        let user_ids = lists.users_with_authority(authority, 0..MAX_LISTED + 1).ids;
        realm_roles.extend(user_ids.into_iter().map(|id| (permanent_role(role), Some(UserId(id)))));
    }
    let mut after = None;
    while realm_roles.len() <= MAX_LISTED {
        let batch = access.role_assignments(after, BATCH_SIZE)?;
        let Some(last) = batch.last() else { break };
        after = Some((last.key.1, last.key.2));
        realm_roles.extend(batch.into_iter().map(|stored| {
            let assignment = EffectiveRole { expires_ms: stored.row.expires_ms, ..permanent_role(stored.key.2) };
            match stored.key.1 {
                RoleHolder::User(id) => (assignment, Some(id)),
                RoleHolder::Group(id) => (EffectiveRole { via_group: Some(id), ..assignment }, None),
            }
        }));
    }
    let mut after = None;
    while realm_roles.len() <= MAX_LISTED {
        let batch = access.all_managers(after, BATCH_SIZE)?;
        let Some(last) = batch.last() else { break };
        after = Some((last.group_id(), last.user_id()));
        realm_roles
            .extend(batch.into_iter().map(|stored| (permanent_role(Role::Manager(stored.key.1)), Some(stored.key.2))));
    }
    if realm_roles.len() > MAX_LISTED {
        return Ok(None);
    }
    let roles = realm_roles
        .into_iter()
        .map(|(assignment, user)| RoleAssignmentView::new(access, assignment, user))
        .collect::<Result<_, _>>()?;
    Ok(Some(ListRoleAssignmentsResponse { roles }))
}

fn invalid_role(detail: impl Into<String>) -> Problem {
    bad_request(detail).with_kind("invalid-role")
}

/// Resolves the user or group that a request specifies.
fn resolve_holder(
    access: ReadAccess<'_, impl Read>,
    user: Option<&str>,
    group: Option<&str>,
) -> Result<RoleHolder, HandlerError<Problem>> {
    Ok(match (user, group) {
        (Some(user), None) => RoleHolder::User(UserRef::parse_lenient(user).load(access)?.key.1),
        (None, Some(group)) => RoleHolder::Group(GroupRef::parse_lenient(group).load(access)?.key.1),
        _ => return Err(invalid_role("a role is granted to a user or to a group: specify exactly one").into()),
    })
}

/// Resolves the role that a request specifies. `managed_group` is the managed group, for the manager role.
fn resolve_role(
    access: ReadAccess<'_, impl Read>,
    role: &str,
    managed_group: Option<&str>,
) -> Result<Role, HandlerError<Problem>> {
    let managed_group =
        managed_group.map(|group| GroupRef::parse_lenient(group).load(access)).transpose()?.map(|group| group.id());
    Ok(Role::from_name(role, managed_group).map_err(|unknown| invalid_role(unknown.to_string()))?)
}

/// Handles `GET /v1/realms/{realm}/roles`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListRoleAssignmentsResponse>, Problem> {
    let user = call.query_param("user");
    let group = call.query_param("group");
    if user.is_none() && group.is_none() {
        return list_all(&call).await.map(Json);
    }
    let holder_roles = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let access = call.authorize_read(view, &realm)?;
        Ok(list_holder_roles(access, resolve_holder(access, user, group)?)?)
    });
    holder_roles.await.map(Json)
}

async fn list_all(call: &ClusterCall) -> Result<ListRoleAssignmentsResponse, Problem> {
    let realm = call.read(|view| call.load_realm(view)).await?.key;
    let services = &call.services;
    let check = PermissionCheck { realm: &realm, caller: &call.caller, permission: Permission::ReadRealm };
    let realm_roles =
        services.listings.view_complete_at(&services.store, &call.request, check, call.freshness(), list_realm_roles);
    let realm_roles = realm_roles.await.map_err(Problem::from)?.ok_or(UnavailableError::STARTING)?.value;
    realm_roles.ok_or_else(|| bad_request(format!("There are more than {MAX_LISTED} roles: specify a user or a group")))
}

/// Handles `POST /v1/realms/{realm}/roles`.
pub(crate) async fn grant(call: AdminCall<GrantRoleRequest>) -> Result<Json<ListRoleAssignmentsResponse>, Problem> {
    let GrantRoleRequest { role, managed_group, user, group, expires_ms } = &call.body;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let access = call.authorize_read(tx, &realm)?;
        let holder = resolve_holder(access, user.as_deref(), group.as_deref())?;
        let role = resolve_role(access, role, managed_group.as_deref())?;
        admin_role::grant(tx, &realm, role, holder, *expires_ms, &call.caller).into_result()?;
        Ok(holder)
    });
    let result = result.await?;
    let assignments = call.read_at(Freshness::AtLeast(result.revision), |view| {
        let realm = call.load_realm(view)?.key;
        Ok(list_holder_roles(call.authorize_read(view, &realm)?, result.value)?)
    });
    assignments.await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/roles`.
pub(crate) async fn revoke(call: AdminCall) -> Result<(), Problem> {
    let role = call.query_param("role").ok_or_else(|| invalid_role("the parameter `role` is missing"))?;
    let revoked = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let access = call.authorize_read(tx, &realm)?;
        let holder = resolve_holder(access, call.query_param("user"), call.query_param("group"))?;
        let role = resolve_role(access, role, call.query_param("of"))?;
        Ok(admin_role::revoke(tx, &realm, role, holder, &call.caller).into_result()?)
    });
    revoked.await?;
    Ok(())
}
