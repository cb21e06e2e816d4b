//! `POST /Groups` (RFC 7644 §3.3). The group and its memberships are created in one transaction.

use axum::response::Response;
use serde_json::Value;
use woad_http::Services;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::{self, NewGroup};
use woad_identity::step::Step;
use woad_scim_resources::schema::GROUPS;

use super::fields::{self, Fields};
use super::members::{self, MemberChange, Members};
use crate::call::Call;
use crate::fault::Fault;
use crate::one::{created, projection};

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let projection = projection(&call, &GROUPS)?;
    let resource = call.resource(&services, &GROUPS, Right::MakeSubgroups).await?;
    let key = call.idempotency_key(resource.clone())?;
    let Fields { patch, parent } = fields::of(&resource)?;
    let users = members::few_ids(resource.get("members").and_then(Value::as_array).map_or(&[], Vec::as_slice))?;
    let joining = MemberChange::Join(users);
    let id = GroupId::from_random(services.random()?);
    let new = NewGroup {
        id,
        name: patch.name.unwrap_or_default(),
        parent,
        description: patch.description.unwrap_or_default(),
        external_id: patch.external_id.unwrap_or_default(),
        ..NewGroup::default()
    };
    let made = call.create(&services, Right::MakeSubgroups, key.as_ref(), id.0, |tx, allowed| {
        match call.supplier(tx)? {
            Some(supplier) => supplier.create_group(tx, &new).step()?,
            None => group::create(tx, &call.realm, &new, &call.caller).step()?,
        };
        Members::new(&call, allowed, id).apply(tx, &joining)
    });
    created(&services, &call, &GROUPS, &projection, made.await?).await
}
