//! Handlers for application roles.

use axum::Json;
use raft_store_core::Tx;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::authorisation::Assignment;
use woad_authorization::role::{self, Granted, ProposalView, RoleFields, RoleName, RoleView};
use woad_authorization::{Done, holder};
use woad_http::Problem;
use woad_identity::RealmId;
use woad_identity::group::Span;
use woad_identity::role::Holder;

use crate::call::Call;

/// A list of application roles.
#[derive(Serialize, JsonSchema)]
pub(super) struct ApplicationRoles {
    roles: Vec<RoleView>,
}

/// The role assignments that await approval by a second administrator.
#[derive(Serialize, JsonSchema)]
pub(super) struct Proposals {
    proposals: Vec<ProposalView>,
}

/// The outcome of granting a role.
#[derive(Serialize, JsonSchema)]
pub(super) struct GrantOutcome {
    outcome: Granted,
}

pub(super) async fn list(call: Call) -> Result<Json<ApplicationRoles>, Problem> {
    let roles = call.ask(|view, realm| role::list(view, realm, call.text("application"), &call.caller)).await?;
    Ok(Json(ApplicationRoles { roles }))
}

pub(super) async fn define(call: Call<RoleFields>) -> Result<(), Problem> {
    let name = call.required("role")?;
    call.change(|tx, realm| role::define(tx, realm, &role::named(name)?, &call.body, &call.caller)).await
}

pub(super) async fn delete(call: Call) -> Result<(), Problem> {
    let name = call.required("role")?;
    call.change(|tx, realm| role::delete(tx, realm, &role::named(name)?, &call.caller)).await
}

pub(super) async fn grant(call: Call<Assignment>) -> Result<Json<GrantOutcome>, Problem> {
    let Assignment { role, user, group, starts_ms, ends_ms } = &call.body;
    // Zero means "never" in stored records, so an end time in the past must not become zero.
    let span = Span { starts_ms: starts_ms.unwrap_or_default(), ends_ms: ends_ms.map_or(0, |end| end.max(1)) };
    let outcome = call.change(|tx, realm| {
        let holder = holder(tx, realm, (user.as_deref(), group.as_deref()), &call.caller)?;
        role::grant(tx, realm, (&role::named(role)?, holder), span, &call.caller)
    });
    Ok(Json(GrantOutcome { outcome: outcome.await? }))
}

/// Runs `act` on the role and the holder that the query specifies.
async fn about(
    call: &Call,
    act: impl Fn(&mut Tx<'_>, &RealmId, (&RoleName, Holder)) -> Done<()> + Send + Sync,
) -> Result<(), Problem> {
    let name = call.required("role")?;
    let done = call.change(|tx, realm| {
        let holder = holder(tx, realm, (call.text("user"), call.text("group")), &call.caller)?;
        act(tx, realm, (&role::named(name)?, holder))
    });
    done.await
}

pub(super) async fn withdraw(call: Call) -> Result<(), Problem> {
    about(&call, |tx, realm, named| role::withdraw(tx, realm, named, &call.caller)).await
}

pub(super) async fn proposals(call: Call) -> Result<Json<Proposals>, Problem> {
    Ok(Json(Proposals { proposals: call.ask(|view, realm| role::proposals(view, realm, &call.caller)).await? }))
}

pub(super) async fn approve(call: Call) -> Result<(), Problem> {
    about(&call, |tx, realm, named| role::approve(tx, realm, named, None, &call.caller)).await
}

pub(super) async fn turn_down(call: Call) -> Result<(), Problem> {
    about(&call, |tx, realm, named| role::turn_down(tx, realm, named, &call.caller)).await
}
