//! `PATCH /Groups/{id}` (RFC 7644 §3.5.2), applied atomically. Operations on members are applied after all others, and
//! otherwise in request order. This does not affect the result, because neither kind reads what the other changes.

use axum::response::Response;
use woad_http::Services;
use woad_identity::access::Right;
use woad_scim_resources::render::group_fields;
use woad_scim_resources::schema::GROUPS;

use super::change::{begin, write};
use super::fields;
use super::members::MemberChange;
use crate::call::Call;
use crate::fault::Fault;
use crate::one::{changed, projection};
use crate::patch;

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let id = super::named(&call)?;
    let conditions = call.conditions()?;
    let projection = projection(&call, &GROUPS)?;
    let operations = call.operations(&services, &GROUPS, Right::ManageGroup(id)).await?;
    let (members, operations): (Vec<_>, Vec<_>) =
        operations.into_iter().partition(|operation| operation.target.place.is("members"));
    let members = members.into_iter().map(MemberChange::of).collect::<Result<Vec<_>, _>>()?;
    let done = call.transact(&services, |tx| {
        let (allowed, stored) = begin(tx, &call, id, &conditions)?;
        let mut resource = group_fields(&stored.row);
        patch::apply(operations.clone(), &mut resource).map_err(Fault::from)?;
        write(tx, &call, (allowed, &stored), &fields::of(&resource)?, &members)?;
        Ok(allowed)
    });
    changed(&services, &call, (&GROUPS, id.0), &projection, done.await?, |_| true).await
}
