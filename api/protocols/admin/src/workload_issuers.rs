//! Handlers for the workload issuers of a realm.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::workload_issuer::SetWorkloadIssuerRequest;
use woad_http::Problem;
use woad_identity::clients::workload::{self, WorkloadIssuer};
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::AdminCall;
use crate::path::WorkloadIssuerPath;

/// A workload issuer.
#[derive(Serialize, JsonSchema)]
pub(crate) struct WorkloadIssuerView {
    name: String,
    #[serde(flatten)]
    settings: SetWorkloadIssuerRequest,
}

/// The workload issuers of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListWorkloadIssuersResponse {
    workload_issuers: Vec<WorkloadIssuerView>,
}

pub(crate) fn to_record(request: SetWorkloadIssuerRequest) -> WorkloadIssuer {
    WorkloadIssuer {
        issuer: request.issuer,
        jwks: request.jwks,
        max_lifetime_seconds: request.max_lifetime_seconds,
        ..WorkloadIssuer::default()
    }
}

pub(crate) fn to_request(row: WorkloadIssuer) -> SetWorkloadIssuerRequest {
    SetWorkloadIssuerRequest { issuer: row.issuer, jwks: row.jwks, max_lifetime_seconds: row.max_lifetime_seconds }
}

/// Handles `GET /v1/realms/{realm}/workload-issuers`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListWorkloadIssuersResponse>, Problem> {
    let issuers = call.read(|view| Ok(workload::list(view, &call.load_realm(view)?.key, &call.caller)?)).await?;
    let views = issuers.into_iter().map(|(name, row)| WorkloadIssuerView { name, settings: to_request(row) });
    Ok(Json(ListWorkloadIssuersResponse { workload_issuers: views.collect() }))
}

/// Handles `PUT /v1/realms/{realm}/workload-issuers/{name}`.
pub(crate) async fn set(
    call: AdminCall<SetWorkloadIssuerRequest, WorkloadIssuerPath>,
) -> Result<Json<WorkloadIssuerView>, Problem> {
    let fields = to_record(call.body.clone());
    let saved = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(workload::set(tx, &realm, &call.path.name, &fields, &call.caller).into_result()?)
    });
    Ok(Json(WorkloadIssuerView { settings: to_request(saved.await?.value), name: call.path.name.clone() }))
}

/// Handles `DELETE /v1/realms/{realm}/workload-issuers/{name}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, WorkloadIssuerPath>) -> Result<(), Problem> {
    let deleted = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(workload::delete(tx, &realm, &call.path.name, &call.caller).into_result()?)
    });
    deleted.await.map(drop)
}
