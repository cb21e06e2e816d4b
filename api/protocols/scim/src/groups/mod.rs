//! Group endpoints, with one file per operation.

mod change;
mod create;
mod delete;
mod fields;
mod members;
mod patch;
mod replace;

pub(crate) use create::handle as create;
pub(crate) use delete::handle as delete_one;
pub(crate) use patch::handle as patch_one;
pub(crate) use replace::handle as replace_one;

use axum::response::Response;
use woad_http::Services;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_scim_resources::schema::GROUPS;

use crate::call::Call;
use crate::fault::Fault;
use crate::one;

/// Returns the group ID in the path. If it is malformed, the response is 404, as for a group that does not exist.
fn named(call: &Call) -> Result<GroupId, Fault> {
    GroupId::parse(call.parameter()).map_err(|_| Fault::not_found())
}

/// Handles `GET /Groups/{id}` (RFC 7644 §3.4.1).
pub(crate) async fn read_one(services: Services, call: Call) -> Result<Response, Fault> {
    let id = named(&call)?;
    one::read(&services, &call, (&GROUPS, id.0), Right::ReadGroup(id), |_| true).await
}
