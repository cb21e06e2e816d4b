//! Lists the calling user's authorities: `GET /iam/me/authorities`.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;

use super::authorities::{AuthoritiesView, load_authorities};
use super::load_user;
use crate::operation::IamCall;

pub(super) async fn list_authorities(call: IamCall) -> Result<Json<AuthoritiesView>, IamError> {
    let id = call.require_user()?;
    let permission = Permission::ReadAccount(id);
    call.read(|view| {
        Ok(Json(load_authorities(call.authorize_read(view, permission)?, &load_user(&call, view, permission, id)?)?))
    })
    .await
}
