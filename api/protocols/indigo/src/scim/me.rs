//! Reads and updates the calling user's own record: `/scim/Me`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;

use super::users::patch::PatchUserRequest;
use super::users::{PartialUser, PatchTarget, patch_user, show_user};
use crate::operation::{IamCall, ScimResponse};

pub(super) async fn show(call: IamCall) -> Result<ScimResponse<Json<PartialUser>>, IamError> {
    show_user(&call, call.require_user()?).await
}

pub(super) async fn patch(call: IamCall<PatchUserRequest>) -> Result<(), IamError> {
    let id = call.require_user()?;
    let body = call.body(Permission::UpdateProfile(id)).await?;
    patch_user(&call, PatchTarget::OwnRecord(id), body).await
}
