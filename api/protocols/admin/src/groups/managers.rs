//! Handlers for the managers of a group.

use axum::Json;
use raft_store_core::{AbortError, Freshness, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::Problem;
use woad_identity::access::ReadAccess;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group;
use woad_identity::{GroupId, RecordKey as _};

use super::{change_group, read_group};
use crate::call::AdminCall;
use crate::path::{GroupPath, GroupUserPath};
use crate::users::UserRef;

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ManagerView")]
struct GroupManagerView {
    user: String,
    user_name: String,
}

/// The managers of a group.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ManagerList")]
pub(crate) struct GroupManagersResponse {
    managers: Vec<GroupManagerView>,
    /// Only in the response to adding a manager: whether the user was not a manager before.
    #[serde(skip_serializing_if = "Option::is_none")]
    added: Option<bool>,
}

fn load_managers(access: ReadAccess<'_, impl Read>, group: GroupId) -> Result<Vec<GroupManagerView>, AbortError> {
    let mut managers = Vec::new();
    for manager in access.managers(group)? {
        if let Some(user) = access.user(manager.user_id())? {
            managers.push(GroupManagerView { user: user.id().to_string(), user_name: user.row.user_name });
        }
    }
    Ok(managers)
}

/// Handles `GET /v1/realms/{realm}/groups/{group}/managers`.
pub(crate) async fn list_managers(
    call: AdminCall<EmptyBody, GroupPath>,
) -> Result<Json<GroupManagersResponse>, Problem> {
    let managers = read_group(&call, &call.path, |access, group| load_managers(access, group.id()));
    Ok(Json(GroupManagersResponse { managers: managers.await?, added: None }))
}

/// Handles `PUT /v1/realms/{realm}/groups/{group}/managers/{user}`.
pub(crate) async fn add_manager(
    call: AdminCall<EmptyBody, GroupUserPath>,
) -> Result<Json<GroupManagersResponse>, Problem> {
    let user_ref = UserRef::parse(&call.path.user)?;
    let result = change_group(&call, &call.path.group, |tx, realm, group| {
        let access = call.authorize_read(tx, realm)?;
        let user = user_ref.load(access)?.key.1;
        let added = access.managers(group)?.iter().all(|manager| manager.user_id() != user);
        group::add_manager(tx, realm, group, user, &call.caller).into_result()?;
        Ok(added)
    });
    let result = result.await?;
    let (group, added) = result.value;
    let realm = call.realm_id()?;
    let managers = call.read_at(Freshness::AtLeast(result.revision), |view| {
        Ok(load_managers(call.authorize_read(view, &realm)?, group)?)
    });
    Ok(Json(GroupManagersResponse { managers: managers.await?, added: Some(added) }))
}

/// Handles `DELETE /v1/realms/{realm}/groups/{group}/managers/{user}`.
pub(crate) async fn remove_manager(call: AdminCall<EmptyBody, GroupUserPath>) -> Result<(), Problem> {
    let user_ref = UserRef::parse(&call.path.user)?;
    let removed = change_group(&call, &call.path.group, |tx, realm, group| {
        let user = user_ref.load(call.authorize_read(tx, realm)?)?.key.1;
        Ok(group::remove_manager(tx, realm, group, user, &call.caller).into_result()?)
    });
    removed.await?;
    Ok(())
}
