//! `/Me`: the record of the token's user (RFC 7644 §3.11). A token can read the attributes that its scopes also release
//! at the userinfo endpoint, and all attributes with `scim:read` or `iam:self.write`. A client with only `openid`
//! therefore sees no email address here either. Changing the record requires `iam:self.write` or `scim:write`, and is
//! limited to the attributes that users may change themselves.

use axum::response::Response;
use woad_http::{BearerError, Services};
use woad_identity::access::Permission;
use woad_scim_resources::record_part;
use woad_scim_resources::schema::USERS;

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::resource;
use crate::users::{self, UserAccess};

/// `GET /Me`.
pub(crate) async fn read(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let id = self_service_access(&call)?.id();
    resource::read(&services, &call, (&USERS, id.0), Permission::ReadUser(id), |name| is_visible(&call, name)).await
}

/// Returns whether the token's scopes release an attribute.
pub(crate) fn is_visible(call: &ScimCall, name: &str) -> bool {
    record_part(name).is_none_or(|part| call.bearer().is_some_and(|bearer| part.is_visible_with(&bearer.scopes)))
}

/// `PUT /Me`.
pub(crate) async fn replace(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let access = self_service_access(&call)?;
    users::replace(&services, &call, access).await
}

/// `PATCH /Me`.
pub(crate) async fn patch(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let access = self_service_access(&call)?;
    users::patch(&services, &call, access).await
}

/// `DELETE /Me`.
pub(crate) async fn delete(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let access = self_service_access(&call)?;
    users::delete(&services, &call, access).await
}

fn self_service_access(call: &ScimCall) -> Result<UserAccess, BearerError> {
    Ok(UserAccess::SelfService(call.bearer().ok_or(BearerError::UserRequired)?.require_user()?.key.1))
}
