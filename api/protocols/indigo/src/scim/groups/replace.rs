//! `PUT /scim/Groups/{id}`: renames a group, and sets its description if one is sent. The full names of all its
//! subgroups change accordingly.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::users::group::{self, GroupPatch, UpdateGroupError};

use super::create::GroupInput;
use super::{load_group, load_group_object, map_domain_error, name, parse_group_id};
use crate::objects::GroupObject;
use crate::operation::{IamCall, ScimResponse};
use crate::path::IdPath;

pub(super) async fn handle(call: IamCall<GroupInput, IdPath>) -> Result<ScimResponse<Json<GroupObject>>, IamError> {
    let input = call.body(Permission::Provision).await?;
    let id = parse_group_id(&call.path);
    let result = call.transact(|tx| {
        let access = call.authorize_read(tx, Permission::Provision)?;
        let id = id.clone()?;
        load_group(&call, tx, Permission::Provision, id)?;
        let full_name = access.full_name(id)?.unwrap_or_default();
        let name = name::parse_new_name(&input.display_name, &full_name)?.to_owned();
        let description = input.indigo.as_ref().and_then(|extension| extension.description.clone());
        let patch = GroupPatch { name: Some(name), description, ..GroupPatch::default() };
        match group::update(tx, call.realm_id(), id, &patch, None, &call.caller)?.into_inner() {
            Ok(_) => Ok(id),
            Err(UpdateGroupError::NameTaken) => {
                let text = format!("{} is already mapped to another group", input.display_name.trim());
                Err(IamError::conflict(text).into())
            }
            Err(other) => Err(map_domain_error(other)),
        }
    });
    let result = result.await?;
    let group =
        call.read_at(result.revision, |view| load_group_object(&call, view, Permission::Provision, result.value));
    group.await.map(|group| ScimResponse(Json(group)))
}
