//! Handlers for users' requests to link a certificate.

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_admin_api::EmptyBody;
use woad_admin_api::certificate_request::RejectCertificateRequest;
use woad_enrolment::certificate_request::{self, CertificateDecision, MAX_LISTED};
use woad_http::Problem;
use woad_identity::RequestId;
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::{AdminCall, ClusterCall, not_found};

/// The path parameter that specifies a request.
#[derive(Deserialize)]
pub(crate) struct CertificateRequestPath {
    id: String,
}

/// A pending request to link a certificate.
#[derive(Serialize, JsonSchema)]
pub(crate) struct CertificateRequestView {
    id: String,
    /// The user's ID.
    user: String,
    user_name: String,
    subject: String,
    issuer: String,
    label: String,
    notes: String,
    created_ms: u64,
}

/// The pending certificate link requests.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListCertificateRequestsResponse {
    requests: Vec<CertificateRequestView>,
    /// Whether more requests may be pending. They are listed once these are decided.
    has_more: bool,
}

/// Handles `GET /v1/realms/{realm}/certificate-requests`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListCertificateRequestsResponse>, Problem> {
    let pending =
        call.read_in_realm(|view, realm| Ok(certificate_request::list_all(view, realm, &call.caller)?)).await?;
    let has_more = pending.len() == MAX_LISTED;
    let requests = pending.into_iter().map(|request| CertificateRequestView {
        id: request.id.to_string(),
        user: request.user.key.1.to_string(),
        user_name: request.user.row.user_name,
        subject: request.row.subject,
        issuer: request.row.issuer,
        label: request.row.label,
        notes: request.row.notes,
        created_ms: request.row.created_ms,
    });
    Ok(Json(ListCertificateRequestsResponse { requests: requests.collect(), has_more }))
}

/// Handles `POST /v1/realms/{realm}/certificate-requests/{id}/approve`.
pub(crate) async fn approve(call: AdminCall<EmptyBody, CertificateRequestPath>) -> Result<(), Problem> {
    decide(&call, &call.path, CertificateDecision::Approve).await
}

/// Handles `POST /v1/realms/{realm}/certificate-requests/{id}/reject`.
pub(crate) async fn reject(call: AdminCall<RejectCertificateRequest, CertificateRequestPath>) -> Result<(), Problem> {
    decide(&call, &call.path, CertificateDecision::Reject(&call.body.reason)).await
}

async fn decide(
    call: &ClusterCall,
    path: &CertificateRequestPath,
    decision: CertificateDecision<'_>,
) -> Result<(), Problem> {
    let id = RequestId::parse(&path.id).map_err(|_| not_found("request", "no-such-request"))?;
    let random = call.random_bytes()?;
    let decided = call.transact(|tx| {
        let realm = call.load_realm(tx)?;
        Ok(certificate_request::decide(tx, &realm, id, decision, random, &call.caller).into_result()?)
    });
    decided.await.map(drop)
}
