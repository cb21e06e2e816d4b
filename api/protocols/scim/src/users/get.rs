//! Reads one user.

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_scim_resources::schema::USERS;

use super::access_from_path;
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::resource;

/// `GET /Users/{id}` (RFC 7644 §3.4.1).
pub(crate) async fn read_one(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let id = access_from_path(&path)?.id();
    resource::read(&services, &call, (&USERS, id.0), Permission::ReadUsers, |_| true).await
}
