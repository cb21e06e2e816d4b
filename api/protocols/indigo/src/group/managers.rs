//! Lists a group's managers: `GET /iam/group/{id}/group-managers`.

use axum::Json;
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;

use crate::objects::{ObjectRenderer, UserObject};
use crate::operation::{IamCall, Operation, OperationTable, load_each};
use crate::path::IdPath;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table.with(&Operation::get("/iam/group/{id}/group-managers", "List a group's managers"), list)
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<Vec<UserObject>>, IamError> {
    let text = call.path.id.as_str();
    let id = GroupId::parse(text).ok();
    let permission = id.map_or(Permission::ReadUsers, Permission::ReadGroup);
    let managers = call.read(|view| {
        let access = call.authorize_read(view, permission)?;
        let group_not_found = || IamError::bad_request(format!("Group '{text}' not found"));
        let id = id.ok_or_else(group_not_found)?;
        access.group(id)?.ok_or_else(group_not_found)?;
        let renderer = ObjectRenderer::new(access, &call.realm.row);
        let load = |manager| access.user(manager)?.map(|user| renderer.render_user(&user)).transpose();
        Ok(load_each(access.managers(id)?.into_iter().map(|manager| manager.user_id()).collect(), load)?)
    });
    managers.await.map(Json)
}
