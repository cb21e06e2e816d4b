//! `PATCH /Users/{id}` (RFC 7644 §3.5.2). The operations are applied atomically.

use axum::response::Response;
use serde_json::Value;
use woad_http::{Services, WithPath};
use woad_scim_resources::render::render_user_fields;
use woad_scim_resources::schema::USERS;

use super::password::PasswordChange;
use super::update::{load_for_update, write_user};
use super::{UserAccess, fields};
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::patch::{self, PatchError, PatchOpKind, PatchOperation};
use crate::path::ResourcePath;
use crate::resource::{resolve_projection, respond_updated};

pub(crate) async fn handle(
    services: Services,
    WithPath(call, path): WithPath<ScimCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let access = super::access_from_path(&path)?;
    patch(&services, &call, access).await
}

/// Patches a user. Attributes that users may not change in their own record are rejected as if they were read-only.
pub(crate) async fn patch(services: &Services, call: &ScimCall, access: UserAccess) -> Result<Response, ScimApiError> {
    let conditions = call.conditions()?;
    let projection = resolve_projection(call, &USERS)?;
    let operations = call.parse_operations(services, &USERS, access.permission()).await?;
    for PatchOperation { target, .. } in &operations {
        let name = target.slot.attribute.name;
        if !fields::can_change(access, target.slot.extension.is_none().then_some(name)) {
            return Err(PatchError::Mutability(name).into());
        }
    }
    let (password_operations, operations): (Vec<_>, Vec<_>) =
        operations.into_iter().partition(|operation| operation.target.slot.is_core("password"));
    let password =
        PasswordChange::from_attribute(services, call, access.permission(), last_password_value(password_operations))
            .await?;
    let committed = call.transact(services, |tx| {
        let (write_access, stored) = load_for_update(tx, call, access, &conditions)?;
        let mut resource = render_user_fields(&stored.row)?;
        patch::apply(operations.clone(), &mut resource).map_err(ScimApiError::from)?;
        write_user(tx, call, access, &stored, fields::to_patch(access, &resource), &password)?;
        Ok(write_access)
    });
    let is_visible = |name: &str| access.is_visible(call, name);
    respond_updated(services, call, (&USERS, access.id().0), &projection, committed.await?, is_visible).await
}

/// Returns the password that the last of these operations sets, or `Null` if it removes the password. The target need
/// not be checked, because a password has no parts that a path could select.
fn last_password_value(operations: Vec<PatchOperation>) -> Option<Value> {
    let PatchOperation { op: change, value, .. } = operations.into_iter().next_back()?;
    Some(if change == PatchOpKind::Remove { Value::Null } else { value })
}
