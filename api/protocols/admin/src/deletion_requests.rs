//! Handlers for users' requests to delete their own account.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::deletion_request::RejectDeletionRequest;
use woad_enrolment::deletion_request::{self, DeletionDecision};
use woad_http::Problem;
use woad_identity::RecordKey as _;
use woad_identity::transaction_step::TransactionStep as _;

use crate::call::{AdminCall, ClusterCall};
use crate::path::UserPath;
use crate::users::change_user;

/// A pending request to delete an account.
#[derive(Serialize, JsonSchema)]
pub(crate) struct DeletionRequestView {
    /// The user's ID.
    user: String,
    user_name: String,
    created_ms: u64,
}

/// The oldest pending deletion requests.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListDeletionRequestsResponse {
    requests: Vec<DeletionRequestView>,
    /// Whether more requests are pending. They are listed once these are decided.
    has_more: bool,
}

/// Handles `GET /v1/realms/{realm}/deletion-requests`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListDeletionRequestsResponse>, Problem> {
    let pending =
        call.read_in_realm(|view, realm| Ok(deletion_request::list_pending(view, realm, &call.caller)?)).await?;
    let requests = pending.requests.into_iter().map(|(user, request)| DeletionRequestView {
        user: user.id().to_string(),
        user_name: user.row.user_name,
        created_ms: request.created_ms,
    });
    Ok(Json(ListDeletionRequestsResponse { requests: requests.collect(), has_more: pending.has_more }))
}

/// Handles `POST /v1/realms/{realm}/deletion-requests/{user}/approve`.
pub(crate) async fn approve(call: AdminCall<EmptyBody, UserPath>) -> Result<(), Problem> {
    decide(&call, &call.path, DeletionDecision::Approve).await
}

/// Handles `POST /v1/realms/{realm}/deletion-requests/{user}/reject`.
pub(crate) async fn reject(call: AdminCall<RejectDeletionRequest, UserPath>) -> Result<(), Problem> {
    decide(&call, &call.path, DeletionDecision::Reject(&call.body.reason)).await
}

async fn decide(call: &ClusterCall, path: &UserPath, decision: DeletionDecision<'_>) -> Result<(), Problem> {
    let random = call.random_bytes()?;
    change_user(call, &path.user, |tx, realm, id| {
        Ok(deletion_request::decide(tx, realm, id, decision, random, &call.caller).into_result()?)
    })
    .await?;
    Ok(())
}
