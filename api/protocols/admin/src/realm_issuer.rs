//! Handlers that change a realm's issuer.

use axum::Json;
use raft_store_core::Freshness;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::realm::SetIssuerRequest;
use woad_http::Problem;
use woad_identity::DomainError;
use woad_identity::realms::realm::{self, Issuer, IssuerChange};
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::AdminCall;
use crate::realms::{RealmView, invalid_realm, load_view};

/// One consequence of changing the issuer.
#[derive(Serialize, JsonSchema)]
struct IssuerImpactView {
    /// A stable identifier for the affected feature.
    topic: &'static str,
    /// A description of the consequence and the recommended action.
    message: String,
}

/// The effects that a change of the issuer would have.
#[derive(Serialize, JsonSchema)]
pub(crate) struct PreviewIssuerResponse {
    current_issuer: String,
    /// The time until which the current issuer would be accepted.
    accepted_until_ms: u64,
    impacts: Vec<IssuerImpactView>,
}

fn parse_change(body: &SetIssuerRequest) -> Result<IssuerChange, Problem> {
    let issuer = Issuer::parse(&body.issuer).map_err(|error| invalid_realm(error.to_string()))?;
    Ok(IssuerChange { issuer, accept_seconds: body.accept_for_seconds })
}

/// Handles `POST /v1/realms/{realm}/issuer/preview`.
pub(crate) async fn preview(call: AdminCall<SetIssuerRequest>) -> Result<Json<PreviewIssuerResponse>, Problem> {
    let (id, change) = (call.realm_id()?, parse_change(&call.body)?);
    let preview = call.read(|view| Ok(realm::preview_issuer(view, &id, &change, &call.caller)?)).await?;
    let preview = preview.map_err(DomainError::from)?;
    let impacts =
        preview.impacts.into_iter().map(|impact| IssuerImpactView { topic: impact.topic, message: impact.message });
    Ok(Json(PreviewIssuerResponse {
        current_issuer: preview.current_issuer,
        accepted_until_ms: preview.accepted_until_ms,
        impacts: impacts.collect(),
    }))
}

/// Handles `PUT /v1/realms/{realm}/issuer`.
pub(crate) async fn set(call: AdminCall<SetIssuerRequest>) -> Result<Json<RealmView>, Problem> {
    let (id, change) = (call.realm_id()?, parse_change(&call.body)?);
    let result = call.transact(|tx| Ok(realm::set_issuer(tx, &id, &change, &call.caller).into_result()?)).await?;
    load_view(&call, &id, Freshness::AtLeast(result.revision)).await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/previous-issuers`.
pub(crate) async fn retire(call: AdminCall) -> Result<Json<RealmView>, Problem> {
    let (id, issuer) = (call.realm_id()?, call.required_query_param("issuer")?);
    let result = call.transact(|tx| Ok(realm::retire_issuer(tx, &id, issuer, &call.caller).into_result()?)).await?;
    load_view(&call, &id, Freshness::AtLeast(result.revision)).await.map(Json)
}
