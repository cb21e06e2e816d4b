//! `/Me`: the record of the token's user (RFC 7644 §3.11). A token can read the attributes that its scopes also release
//! at the userinfo endpoint, and all attributes with `scim:read` or `iam:self.write`. A client with only `openid`
//! therefore sees no email address here either. Changing the record requires `iam:self.write` or `scim:write`, and is
//! limited to the attributes that users may change themselves.

use axum::response::Response;
use woad_http::{BearerError, Services};
use woad_identity::access::Right;
use woad_scim_resources::part;
use woad_scim_resources::schema::USERS;

use crate::call::Call;
use crate::fault::Fault;
use crate::one;
use crate::users::{self, Access};

/// `GET /Me`.
pub(crate) async fn read(services: Services, call: Call) -> Result<Response, Fault> {
    let id = own(&call)?.id();
    one::read(&services, &call, (&USERS, id.0), Right::ReadPerson(id), |name| is_told(&call, name)).await
}

/// Returns whether the token's scopes release an attribute.
pub(crate) fn is_told(call: &Call, name: &str) -> bool {
    part(name).is_none_or(|part| call.bearer().is_some_and(|bearer| part.is_shown_by(&bearer.scopes)))
}

/// `PUT /Me`.
pub(crate) async fn replace(services: Services, call: Call) -> Result<Response, Fault> {
    let access = own(&call)?;
    users::replace(&services, &call, access).await
}

/// `PATCH /Me`.
pub(crate) async fn patch(services: Services, call: Call) -> Result<Response, Fault> {
    let access = own(&call)?;
    users::patch(&services, &call, access).await
}

/// `DELETE /Me`.
pub(crate) async fn delete(services: Services, call: Call) -> Result<Response, Fault> {
    let access = own(&call)?;
    users::delete(&services, &call, access).await
}

fn own(call: &Call) -> Result<Access, BearerError> {
    Ok(Access::SelfService(call.bearer().ok_or(BearerError::NoUser)?.person()?.key.1))
}
