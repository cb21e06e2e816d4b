//! `GET /stats`: how many people the realm has, for anybody, unless the realm keeps that to itself.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, PublicCall, RequestRejected, Services, Unavailable};
use woad_identity::Caller;
use woad_identity::access::{self, Right};

/// How many people there are. Releases of INDIGO IAM differ in the names.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "INDIGO IAM names them so")]
pub(crate) struct Statistics {
    /// With those who are suspended.
    number_of_users: usize,
    /// The same.
    total_users: usize,
    /// Without them.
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
    // A realm without people has no lists.
    let (total, active) = counted.await?.ok_or(Unavailable::STARTING)?.unwrap_or_default();
    Ok(Json(Statistics { number_of_users: total, total_users: total, active_users: active }))
}
