//! Handlers for application roles.

use axum::Json;
use raft_store_core::Tx;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::app_role::AssignRoleRequest;
use woad_authorization::role::{self, ApplicationRoleView, GrantOutcome, RoleName, RoleProposalView, RoleSettings};
use woad_authorization::{AuthorizationResult, resolve_holder};
use woad_http::Problem;
use woad_identity::RealmId;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::group::MembershipPeriod;

use crate::call::AdminCall;

/// A list of application roles.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ApplicationRoles")]
pub(super) struct ListApplicationRolesResponse {
    roles: Vec<ApplicationRoleView>,
}

/// The role assignments that await approval by a second administrator.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Proposals")]
pub(super) struct ListRoleProposalsResponse {
    proposals: Vec<RoleProposalView>,
}

/// The outcome of granting a role.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "GrantOutcome")]
pub(super) struct GrantApplicationRoleResponse {
    outcome: GrantOutcome,
}

/// Handles `GET /v1/realms/{realm}/application-roles`.
pub(super) async fn list(call: AdminCall) -> Result<Json<ListApplicationRolesResponse>, Problem> {
    let roles = call
        .read_in_realm(|view, realm| role::list(view, realm, call.query_param("application"), &call.caller))
        .await?;
    Ok(Json(ListApplicationRolesResponse { roles }))
}

/// Handles `PUT /v1/realms/{realm}/application-roles`.
pub(super) async fn define(call: AdminCall<RoleSettings>) -> Result<(), Problem> {
    let name = call.required_query_param("role")?;
    call.write_in_realm(|tx, realm| role::define(tx, realm, &role::parse_name(name)?, &call.body, &call.caller)).await
}

/// Handles `DELETE /v1/realms/{realm}/application-roles`.
pub(super) async fn delete(call: AdminCall) -> Result<(), Problem> {
    let name = call.required_query_param("role")?;
    call.write_in_realm(|tx, realm| role::delete(tx, realm, &role::parse_name(name)?, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/application-roles/assignments`.
pub(super) async fn grant(call: AdminCall<AssignRoleRequest>) -> Result<Json<GrantApplicationRoleResponse>, Problem> {
    let AssignRoleRequest { role, user, group, starts_ms, expires_ms } = &call.body;
    // Zero means "never" in stored records, so an end time in the past must not become zero.
    let validity = MembershipPeriod {
        starts_ms: starts_ms.unwrap_or_default(),
        expires_ms: expires_ms.map_or(0, |end| end.max(1)),
    };
    let outcome = call.write_in_realm(|tx, realm| {
        let holder = resolve_holder(tx, realm, user.as_deref(), group.as_deref(), &call.caller)?;
        role::grant(tx, realm, &role::parse_name(role)?, holder, validity, &call.caller)
    });
    Ok(Json(GrantApplicationRoleResponse { outcome: outcome.await? }))
}

/// Runs `action` on the role and the holder that the query specifies.
async fn change_assignment(
    call: &AdminCall,
    action: impl Fn(&mut Tx<'_>, &RealmId, &RoleName, RoleHolder) -> AuthorizationResult<()> + Send + Sync,
) -> Result<(), Problem> {
    let name = call.required_query_param("role")?;
    let result = call.write_in_realm(|tx, realm| {
        let holder = resolve_holder(tx, realm, call.query_param("user"), call.query_param("group"), &call.caller)?;
        action(tx, realm, &role::parse_name(name)?, holder)
    });
    result.await
}

/// Handles `DELETE /v1/realms/{realm}/application-roles/assignments`.
pub(super) async fn revoke(call: AdminCall) -> Result<(), Problem> {
    change_assignment(&call, |tx, realm, name, holder| role::revoke(tx, realm, name, holder, &call.caller)).await
}

/// Handles `GET /v1/realms/{realm}/application-roles/proposals`.
pub(super) async fn list_proposals(call: AdminCall) -> Result<Json<ListRoleProposalsResponse>, Problem> {
    Ok(Json(ListRoleProposalsResponse {
        proposals: call.read_in_realm(|view, realm| role::list_proposals(view, realm, &call.caller)).await?,
    }))
}

/// Handles `POST /v1/realms/{realm}/application-roles/proposals`.
pub(super) async fn approve(call: AdminCall) -> Result<(), Problem> {
    change_assignment(&call, |tx, realm, name, holder| role::approve(tx, realm, name, holder, None, &call.caller)).await
}

/// Handles `DELETE /v1/realms/{realm}/application-roles/proposals`.
pub(super) async fn reject(call: AdminCall) -> Result<(), Problem> {
    change_assignment(&call, |tx, realm, name, holder| role::reject(tx, realm, name, holder, &call.caller)).await
}
