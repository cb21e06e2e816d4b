//! `POST /Groups` (RFC 7644 §3.3). The group and its memberships are created in one transaction.

use axum::response::Response;
use serde_json::Value;
use woad_http::Services;
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group::{self, NewGroup};
use woad_scim_resources::schema::GROUPS;

use super::fields::{self, GroupFields};
use super::members::{self, MemberChange, MembershipWriter};
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::resource::{resolve_projection, respond_created};

pub(crate) async fn handle(services: Services, call: ScimCall) -> Result<Response, ScimApiError> {
    let projection = resolve_projection(&call, &GROUPS)?;
    let resource = call.parse_resource(&services, &GROUPS, Permission::ManageAnyGroup).await?;
    let key = call.idempotency_key(resource.clone())?;
    let GroupFields { patch, parent } = fields::from_resource(&resource)?;
    let users =
        members::parse_limited_ids(resource.get("members").and_then(Value::as_array).map_or(&[], Vec::as_slice))?;
    let add_members = MemberChange::Add(users);
    let id = GroupId::from_random(services.random()?);
    let new = NewGroup {
        id,
        name: patch.name.unwrap_or_default(),
        parent,
        description: patch.description.unwrap_or_default(),
        external_id: patch.external_id.unwrap_or_default(),
        ..NewGroup::default()
    };
    let creation = call.create(&services, Permission::ManageAnyGroup, key.as_ref(), id.0, |tx, write_access| {
        match call.scim_source(tx)? {
            Some(source) => source.create_group(tx, &new).into_result()?,
            None => group::create(tx, &call.realm, &new, &call.caller).into_result()?,
        };
        MembershipWriter::new(&call, write_access, id).apply(tx, &add_members)
    });
    respond_created(&services, &call, &GROUPS, &projection, creation.await?).await
}
