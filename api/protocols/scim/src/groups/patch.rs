//! `PATCH /Groups/{id}` (RFC 7644 §3.5.2), applied atomically. Operations on members are applied after all others, and
//! otherwise in request order. This does not affect the result, because neither kind reads what the other changes.

use axum::response::Response;
use woad_http::{Services, WithPath};
use woad_identity::access::Permission;
use woad_scim_resources::render::render_group_fields;
use woad_scim_resources::schema::GROUPS;

use super::fields;
use super::members::MemberChange;
use super::update::{load_for_update, write_group};
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::patch;
use crate::path::ResourcePath;
use crate::resource::{resolve_projection, respond_updated};

pub(crate) async fn handle(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let id = super::group_id_from_path(&path)?;
    let conditions = call.conditions()?;
    let projection = resolve_projection(&call, &GROUPS)?;
    let operations = call.parse_operations(&services, &GROUPS, Permission::ManageGroup(id)).await?;
    let (members, operations): (Vec<_>, Vec<_>) =
        operations.into_iter().partition(|operation| operation.target.slot.is_core("members"));
    let members = members.into_iter().map(MemberChange::from_operation).collect::<Result<Vec<_>, _>>()?;
    let outcome = call.transact(&services, |tx| {
        let (write_access, stored) = load_for_update(tx, &call, id, &conditions)?;
        let mut resource = render_group_fields(&stored.row);
        patch::apply(operations.clone(), &mut resource).map_err(ScimApiError::from)?;
        write_group(tx, &call, write_access, &stored, &fields::from_resource(&resource)?, &members)?;
        Ok(write_access)
    });
    respond_updated(&services, &call, (&GROUPS, id.0), &projection, outcome.await?, |_| true).await
}
