//! `GET /stats`: the number of users in the realm. It is public unless the realm hides it.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, PublicCall, RequestRejected, Services, Unavailable};
use woad_identity::Caller;
use woad_identity::access::{self, Right};

/// The number of users. The field names differ between INDIGO IAM releases.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "the field names are INDIGO IAM's")]
pub(crate) struct Statistics {
    /// The number of users, including suspended ones.
    number_of_users: usize,
    /// The same as `numberOfUsers`.
    total_users: usize,
    /// The number of users who are not suspended.
    active_users: usize,
}

pub(crate) async fn show(services: Services, call: PublicCall) -> Result<Json<Statistics>, IamError> {
    if !access::shows_statistics(&call.realm.row) {
        return Err(RequestRejected::NotFound.into());
    }
    let (request, system) = (call.context.request(), Caller::system());
    let who = (&call.realm.key, &system, Right::ReadPeople);
    let counted = services.listings.whole(&services.store, &request, who, |_, lists| {
        Ok(lists.users.suspended().map(|suspended| (lists.users.len(), lists.users.len() - suspended)))
    });
    // A realm without users has no listings.
    let (total, active) = counted.await?.ok_or(Unavailable::STARTING)?.unwrap_or_default();
    Ok(Json(Statistics { number_of_users: total, total_users: total, active_users: active }))
}
