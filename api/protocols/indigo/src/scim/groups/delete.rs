//! `DELETE /scim/Groups/{id}`: deletes an empty group.

use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::users::group::{self, DeleteGroupError};

use super::{group_not_found, parse_group_id};
use crate::operation::IamCall;
use crate::path::IdPath;

pub(super) async fn handle(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = parse_group_id(&call.path);
    let permission = id.as_ref().map_or(Permission::Provision, |id| Permission::ManageGroup(*id));
    let result = call.transact(|tx| {
        call.authorize(tx, permission)?;
        let id = id.clone()?;
        match group::delete(tx, call.realm_id(), id, &call.caller)?.into_inner() {
            Ok(()) => Ok(()),
            Err(DeleteGroupError::NotFound) => Err(group_not_found(&id.to_string()).into()),
            Err(DeleteGroupError::NotEmpty) => Err(IamError::bad_request("Group is not empty").into()),
            Err(error @ DeleteGroupError::InUse(_)) => Err(IamError::bad_request(error.to_string()).into()),
        }
    });
    result.await.map(drop)
}
