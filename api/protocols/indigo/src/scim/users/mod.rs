//! SCIM user endpoints, one operation per file.

mod bulk;
mod create;
mod delete;
mod identities;
mod input;
mod list;
mod password;
pub(super) mod patch;
mod replace;

use axum::Json;
use raft_store_core::{AbortError, Freshness, Read};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::transaction_step::HandlerError;
use woad_scim_resources::record_part;

use crate::objects::{ObjectRenderer, UserObject};
use crate::operation::{AuthenticatedCall, IamCall, Operation, OperationTable, ScimResponse};
use crate::path::IdPath;
use patch::PatchUserRequest;
pub(super) use patch::{PatchTarget, patch_user};

const PATH: &str = "/scim/Users";
const ITEM_PATH: &str = "/scim/Users/{id}";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let list = Operation::get(PATH, "List users").query(&["count", "startIndex", "attributes", "filters", "filter"]);
    table
        .with(&list.scim(), list::handle)
        .with(&Operation::post(PATH, "Create a user").scim(), create::handle)
        .with(&Operation::post("/scim/Users/Bulk", "Create and update users in bulk").scim(), bulk::handle)
        .with(&Operation::get(ITEM_PATH, "Get a user").scim(), show)
        .with(&Operation::put(ITEM_PATH, "Replace a user").scim(), replace::handle)
        .with(&Operation::patch(ITEM_PATH, "Update a user").scim(), handle_patch)
        .with(&Operation::delete(ITEM_PATH, "Delete a user").scim(), delete::handle)
}

fn user_not_found(id: &str) -> IamError {
    IamError::not_found(format!("No user mapped to id '{id}'"))
}

/// Parses the user ID in the path. A malformed ID is reported as not found.
fn parse_user_id(path: &IdPath) -> Result<UserId, IamError> {
    UserId::parse(&path.id).map_err(|_| user_not_found(&path.id))
}

/// Loads and renders a user, if the caller has this permission.
pub(super) fn load_user_object<R: Read>(
    call: &AuthenticatedCall,
    read: &R,
    permission: Permission,
    id: UserId,
) -> Result<UserObject, HandlerError<IamError>> {
    let access = call.authorize_read(read, permission)?;
    let user = access.user(id)?.ok_or_else(|| user_not_found(&id.to_string()))?;
    Ok(ObjectRenderer::new(access, &call.realm.row).render_user(&user)?)
}

/// A user, without the attributes that the caller may not see or did not request.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(transparent)]
#[schemars(rename = "PersonPart")]
pub(super) struct PartialUser(#[schemars(with = "UserObject")] Value);

/// Returns a user as the caller may see them. A client sees only the parts of its own user that its scopes cover.
pub(super) async fn show_user(
    call: &AuthenticatedCall,
    id: UserId,
) -> Result<ScimResponse<Json<PartialUser>>, IamError> {
    let user = call.read(|view| {
        let user = load_user_object(call, view, Permission::ReadUser(id), id)?;
        let mut user = serde_json::to_value(user).map_err(|_| AbortError::corrupt("SCIM resource"))?;
        if let Some(members) = user.as_object_mut() {
            members.retain(|name, _| record_part(name).is_none_or(|part| call.can_see_part(id, part)));
        }
        Ok(PartialUser(user))
    });
    user.await.map(|user| ScimResponse(Json(user)))
}

async fn show(call: IamCall<(), IdPath>) -> Result<ScimResponse<Json<PartialUser>>, IamError> {
    show_user(&call, parse_user_id(&call.path)?).await
}

/// Patches a user. Users can change their own record here as at `/scim/Me`, because INDIGO IAM's dashboard does so.
async fn handle_patch(call: IamCall<PatchUserRequest, IdPath>) -> Result<(), IamError> {
    let id = parse_user_id(&call.path);
    if let Ok(id) = id
        && call.caller.user_id() == Some(id)
        && !call.view(Freshness::Local, |view| Ok(call.authorize(view, Permission::Provision).is_ok())).await?
    {
        let body = call.body(Permission::UpdateProfile(id)).await?;
        return patch_user(&call, PatchTarget::OwnRecord(id), body).await;
    }
    let body = call.body(Permission::Provision).await?;
    patch_user(&call, PatchTarget::AnyUser(id?), body).await
}
