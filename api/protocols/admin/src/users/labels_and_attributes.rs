//! Handlers that set and remove a user's labels and attributes.

use axum::Json;
use woad_admin_api::EmptyBody;
use woad_admin_api::user::SetValueRequest;
use woad_http::Problem;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::user::{self, Attribute, Label, Provenance};

use super::{UserView, change_and_show};
use crate::call::AdminCall;
use crate::path::{UserAttributePath, UserLabelPath};

/// Handles `PUT /v1/realms/{realm}/users/{user}/attributes/{name}`.
pub(crate) async fn set_attribute(
    call: AdminCall<SetValueRequest, UserAttributePath>,
) -> Result<Json<UserView>, Problem> {
    let name = call.path.attribute.clone();
    let value = call.body.value.clone();
    let attribute = Attribute { name, value, ..Attribute::default() };
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::set_attribute(tx, realm, id, &attribute, Provenance::Administrator, &call.caller).into_result()?)
    });
    changed.await
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/attributes/{name}`.
pub(crate) async fn remove_attribute(call: AdminCall<EmptyBody, UserAttributePath>) -> Result<Json<UserView>, Problem> {
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::remove_attribute(tx, realm, id, &call.path.attribute, &call.caller).into_result()?)
    });
    changed.await
}

/// Returns the prefix and name of the label in the request path. The prefix may be empty.
fn parse_label_name(path: &UserLabelPath) -> (&str, &str) {
    let text = path.label.as_str();
    text.rsplit_once('/').unwrap_or(("", text))
}

/// Handles `PUT /v1/realms/{realm}/users/{user}/labels/{label}`.
pub(crate) async fn set_label(call: AdminCall<SetValueRequest, UserLabelPath>) -> Result<Json<UserView>, Problem> {
    let (prefix, name) = parse_label_name(&call.path);
    let label = Label { prefix: prefix.to_owned(), name: name.to_owned(), value: call.body.value.clone() };
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::set_label(tx, realm, id, &label, &call.caller).into_result()?)
    });
    changed.await
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/labels/{label}`.
pub(crate) async fn remove_label(call: AdminCall<EmptyBody, UserLabelPath>) -> Result<Json<UserView>, Problem> {
    let (prefix, name) = parse_label_name(&call.path);
    let changed = change_and_show(&call, &call.path.user, |tx, realm, id| {
        Ok(user::remove_label(tx, realm, id, prefix, name, &call.caller).into_result()?)
    });
    changed.await
}
