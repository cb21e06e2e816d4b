//! Group endpoints, with one file per operation.

mod create;
mod delete;
mod fields;
mod members;
mod patch;
mod replace;
mod update;

pub(crate) use create::handle as create;
pub(crate) use delete::handle as handle_delete;
pub(crate) use patch::handle as handle_patch;
pub(crate) use replace::handle as handle_replace;

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_scim_resources::schema::GROUPS;

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::resource;

/// Returns the group ID in the path. If it is malformed, the response is 404, as for a group that does not exist.
fn group_id_from_path(path: &ResourcePath) -> Result<GroupId, ScimApiError> {
    GroupId::parse(&path.id).map_err(|_| ScimApiError::not_found())
}

/// Handles `GET /Groups/{id}` (RFC 7644 §3.4.1).
pub(crate) async fn read_one(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let id = group_id_from_path(&path)?;
    resource::read(&services, &call, (&GROUPS, id.0), Permission::ReadGroup(id), |_| true).await
}
