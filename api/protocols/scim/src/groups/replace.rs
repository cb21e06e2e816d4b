//! `PUT /Groups/{id}` (RFC 7644 §3.5.1). Omitted attributes are unset, including members. Only the parent is kept if it
//! is omitted: moving the group would change its full name, which appears in tokens.

use axum::response::Response;
use serde_json::Value;
use woad_http::Services;
use woad_identity::access::Right;
use woad_scim_resources::schema::GROUPS;

use super::change::{begin, write};
use super::fields::{self, Fields};
use super::members::{self, MemberChange};
use crate::call::Call;
use crate::fault::Fault;
use crate::one::{changed, projection};

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let id = super::named(&call)?;
    let conditions = call.conditions()?;
    let projection = projection(&call, &GROUPS)?;
    let resource = call.resource(&services, &GROUPS, Right::ManageGroup(id)).await?;
    let fields = fields::of(&resource)?;
    let users = members::ids(resource.get("members").and_then(Value::as_array).map_or(&[], Vec::as_slice))?;
    let members = [MemberChange::Become(users)];
    let done = call.transact(&services, |tx| {
        let (allowed, stored) = begin(tx, &call, id, &conditions)?;
        let parent = fields.parent.or_else(|| stored.row.parent());
        write(tx, &call, (allowed, &stored), &Fields { parent, ..fields.clone() }, &members)?;
        Ok(allowed)
    });
    changed(&services, &call, (&GROUPS, id.0), &projection, done.await?, |_| true).await
}
