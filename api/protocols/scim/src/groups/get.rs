//! Reads one group.

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_scim_resources::schema::GROUPS;

use super::group_id_from_path;
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::resource;

/// Handles `GET /Groups/{id}` (RFC 7644 §3.4.1).
pub(crate) async fn read_one(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let id = group_id_from_path(&path)?;
    resource::read(&services, &call, (&GROUPS, id.0), Permission::ReadGroup(id), |_| true).await
}
