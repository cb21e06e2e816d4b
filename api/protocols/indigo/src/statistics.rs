//! `GET /stats`: the number of users in the realm. It is public unless the realm hides it.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{HttpRequestError, IamError, PermissionCheck, PublicCall, Services, UnavailableError};
use woad_identity::Caller;
use woad_identity::access::{self, Permission};

/// The number of users. The field names differ between INDIGO IAM releases.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "the field names are INDIGO IAM's")]
#[schemars(rename = "Statistics")]
pub(crate) struct UserStatistics {
    /// The number of users, including suspended ones.
    number_of_users: usize,
    /// The same as `numberOfUsers`.
    total_users: usize,
    /// The number of users who are not suspended.
    active_users: usize,
}

pub(crate) async fn show(services: Services, call: PublicCall) -> Result<Json<UserStatistics>, IamError> {
    if !access::has_public_statistics(&call.realm.row) {
        return Err(HttpRequestError::NotFound.into());
    }
    let request = call.context.store_request();
    let system = Caller::system();
    let check = PermissionCheck { realm: &call.realm.key, caller: &system, permission: Permission::ReadUsers };
    let counts = services.listings.view_complete(&services.store, &request, check, |_, lists| {
        Ok(lists.users.count_suspended().map(|suspended| (lists.users.len(), lists.users.len() - suspended)))
    });
    // A realm without users has no listings.
    let (total, active) = counts.await?.ok_or(UnavailableError::STARTING)?.unwrap_or_default();
    Ok(Json(UserStatistics { number_of_users: total, total_users: total, active_users: active }))
}
