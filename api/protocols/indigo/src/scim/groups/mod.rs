//! SCIM group endpoints, one operation per file.

mod create;
mod delete;
mod list;
mod members;
mod name;
mod replace;

use axum::Json;
use raft_store_core::{Read, StoredRecord};
use woad_http::IamError;
use woad_identity::DomainError;
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::transaction_step::HandlerError;
use woad_identity::users::group::Groups;

use super::PAGE_PARAMS;
use crate::objects::{GroupObject, ObjectRenderer};
use crate::operation::{AuthenticatedCall, IamCall, Operation, OperationTable, ScimResponse};
use crate::path::IdPath;

const PATH: &str = "/scim/Groups";
const ITEM_PATH: &str = "/scim/Groups/{id}";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let list = Operation::get(PATH, "Groups").query(&["count", "startIndex", "attributes"]);
    let members = Operation::get("/scim/Groups/{id}/members", "List a group's members").query(PAGE_PARAMS);
    let subgroups = Operation::get("/scim/Groups/{id}/subgroups", "List a group's direct subgroups").query(PAGE_PARAMS);
    table
        .with(&list.scim(), list::list_groups)
        .with(&Operation::post(PATH, "Create a group").scim(), create::handle)
        .with(&Operation::get(ITEM_PATH, "Get a group").scim(), show)
        .with(&Operation::put(ITEM_PATH, "Rename a group").scim(), replace::handle)
        .with(&Operation::patch(ITEM_PATH, "Change a group's members").scim(), members::handle)
        .with(&Operation::delete(ITEM_PATH, "Delete an empty group").scim(), delete::handle)
        .with(&members.scim(), list::list_members)
        .with(&subgroups.scim(), list::list_subgroups)
}

fn group_not_found(id: &str) -> IamError {
    IamError::not_found(format!("No group mapped to id '{id}'"))
}

/// Parses the group ID in the path. A malformed ID is reported as not found.
fn parse_group_id(path: &IdPath) -> Result<GroupId, IamError> {
    GroupId::parse(&path.id).map_err(|_| group_not_found(&path.id))
}

/// Loads a group, if the caller has this permission.
fn load_group(
    call: &AuthenticatedCall,
    read: &dyn Read,
    permission: Permission,
    id: GroupId,
) -> Result<StoredRecord<Groups>, HandlerError<IamError>> {
    Ok(call.authorize_read(read, permission)?.group(id)?.ok_or_else(|| group_not_found(&id.to_string()))?)
}

fn load_group_object<R: Read>(
    call: &AuthenticatedCall,
    read: &R,
    permission: Permission,
    id: GroupId,
) -> Result<GroupObject, HandlerError<IamError>> {
    let group = load_group(call, read, permission, id)?;
    Ok(ObjectRenderer::new(call.authorize_read(read, permission)?, &call.realm.row).render_group(&group)?)
}

async fn show(call: IamCall<(), IdPath>) -> Result<ScimResponse<Json<GroupObject>>, IamError> {
    let id = parse_group_id(&call.path);
    let permission = id.as_ref().map_or(Permission::ReadUsers, |id| Permission::ReadGroup(*id));
    let group = call.read(|view| {
        call.authorize(view, permission)?;
        load_group_object(&call, view, permission, id.clone()?)
    });
    group.await.map(|group| ScimResponse(Json(group)))
}

/// Converts any other error, keeping the domain's message.
fn map_domain_error(error: impl Into<DomainError>) -> HandlerError<IamError> {
    IamError::from(error.into()).into()
}
