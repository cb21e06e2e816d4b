//! `PATCH /Users/{id}` (RFC 7644 §3.5.2). The operations are applied atomically.

use axum::response::Response;
use serde_json::Value;
use woad_http::Services;
use woad_scim_resources::render::user_fields;
use woad_scim_resources::schema::USERS;

use super::change::{begin, write};
use super::password::NewPassword;
use super::{Access, fields};
use crate::call::Call;
use crate::fault::Fault;
use crate::one::{changed, projection};
use crate::patch::{self, Change, Operation, PatchError};

pub(crate) async fn handle(services: Services, call: Call) -> Result<Response, Fault> {
    let access = super::named(&call)?;
    patch(&services, &call, access).await
}

/// Patches a user. Attributes that users may not change in their own record are rejected as if they were read-only.
pub(crate) async fn patch(services: &Services, call: &Call, access: Access) -> Result<Response, Fault> {
    let conditions = call.conditions()?;
    let projection = projection(call, &USERS)?;
    let operations = call.operations(services, &USERS, access.right()).await?;
    for Operation { target, .. } in &operations {
        let name = target.place.attribute.name;
        if !fields::may_change(access, target.place.extension.is_none().then_some(name)) {
            return Err(PatchError::Mutability(name).into());
        }
    }
    let (secret, operations): (Vec<_>, Vec<_>) =
        operations.into_iter().partition(|operation| operation.target.place.is("password"));
    let password = NewPassword::of(services, call, access.right(), last(secret)).await?;
    let done = call.transact(services, |tx| {
        let (allowed, stored) = begin(tx, call, access, &conditions)?;
        let mut resource = user_fields(&stored.row)?;
        patch::apply(operations.clone(), &mut resource).map_err(Fault::from)?;
        write(tx, call, (access, &stored), fields::of(access, &resource), &password)?;
        Ok(allowed)
    });
    let is_told = |name: &str| access.tells(call, name);
    changed(services, call, (&USERS, access.id().0), &projection, done.await?, is_told).await
}

/// Returns the password that the last of these operations sets, or `Null` if it removes the password. The target need
/// not be checked, because a password has no parts that a path could select.
fn last(operations: Vec<Operation>) -> Option<Value> {
    let Operation { change, value, .. } = operations.into_iter().next_back()?;
    Some(if change == Change::Remove { Value::Null } else { value })
}
