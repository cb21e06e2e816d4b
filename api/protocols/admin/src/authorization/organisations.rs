//! Handlers for organisations.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_authorization::organisation::{self, OrganisationView, SetOrganisationRequest};
use woad_http::Problem;

use crate::call::{AdminCall, bad_request};

/// The organisations of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Organisations")]
pub(super) struct ListOrganisationsResponse {
    organisations: Vec<OrganisationView>,
}

/// Handles `GET /v1/realms/{realm}/organisations`.
pub(super) async fn list(call: AdminCall) -> Result<Json<ListOrganisationsResponse>, Problem> {
    Ok(Json(ListOrganisationsResponse {
        organisations: call.read_in_realm(|view, realm| organisation::list(view, realm, &call.caller)).await?,
    }))
}

/// Handles `PUT /v1/realms/{realm}/organisations`.
pub(super) async fn set(call: AdminCall<SetOrganisationRequest>) -> Result<(), Problem> {
    let group = call.required_query_param("group")?;
    call.write_in_realm(|tx, realm| organisation::set(tx, realm, group, &call.body, &call.caller)).await
}

/// Handles `DELETE /v1/realms/{realm}/organisations`.
pub(super) async fn delete(call: AdminCall) -> Result<(), Problem> {
    let keep_source = call
        .query_param("keep_identity_manager")
        .map_or(Ok(false), str::parse)
        .map_err(|_| bad_request("keep_identity_manager must be true or false"))?;
    let group = call.required_query_param("group")?;
    call.write_in_realm(|tx, realm| organisation::delete(tx, realm, group, keep_source, &call.caller)).await
}
