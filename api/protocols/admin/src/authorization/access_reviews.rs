//! Handlers for access reviews.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::access_review::{DecideReviewRequest, ExtendReviewRequest};
use woad_authorization::review::{self, AccessReviewView, CreateAccessReviewRequest, ReviewDecision};
use woad_authorization::{resolve_holder, role};
use woad_http::Problem;

use crate::call::{AdminCall, not_found};
use crate::path::ReviewPath;
use crate::responses::CreatedResponse;

/// The access reviews of a realm, newest first.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Reviews")]
pub(super) struct ListAccessReviewsResponse {
    reviews: Vec<AccessReviewView>,
}

/// The ID of a new access review.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ReviewId")]
pub(super) struct CreateAccessReviewResponse {
    id: u64,
}

/// Handles `GET /v1/realms/{realm}/reviews`.
pub(super) async fn list(call: AdminCall) -> Result<Json<ListAccessReviewsResponse>, Problem> {
    Ok(Json(ListAccessReviewsResponse {
        reviews: call.read_in_realm(|view, realm| review::list(view, realm, &call.caller)).await?,
    }))
}

/// Handles `POST /v1/realms/{realm}/reviews`.
pub(super) async fn create(
    call: AdminCall<CreateAccessReviewRequest>,
) -> Result<CreatedResponse<CreateAccessReviewResponse>, Problem> {
    let id = call.write_in_realm(|tx, realm| review::create(tx, realm, &call.body, &call.caller)).await?;
    Ok(CreatedResponse { location: None, replayed: false, body: CreateAccessReviewResponse { id } })
}

/// Parses the access review's ID in the request path.
fn parse_review_id(path: &ReviewPath) -> Result<u64, Problem> {
    path.review.parse().map_err(|_| not_found("campaign", "no-such-review"))
}

/// Handles `POST /v1/realms/{realm}/reviews/{review}/extend`.
pub(super) async fn extend(call: AdminCall<ExtendReviewRequest, ReviewPath>) -> Result<(), Problem> {
    let review_id = parse_review_id(&call.path)?;
    call.write_in_realm(|tx, realm| review::extend(tx, realm, review_id, call.body.ends_ms, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/reviews/{review}/cancel`.
pub(super) async fn cancel(call: AdminCall<EmptyBody, ReviewPath>) -> Result<(), Problem> {
    let review_id = parse_review_id(&call.path)?;
    call.write_in_realm(|tx, realm| review::cancel(tx, realm, review_id, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/reviews/{review}/approve`.
pub(super) async fn approve(call: AdminCall<EmptyBody, ReviewPath>) -> Result<(), Problem> {
    let review_id = parse_review_id(&call.path)?;
    call.write_in_realm(|tx, realm| review::approve(tx, realm, review_id, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/reviews/{review}/answers`.
pub(super) async fn submit_decision(call: AdminCall<DecideReviewRequest, ReviewPath>) -> Result<(), Problem> {
    let review_id = parse_review_id(&call.path)?;
    let DecideReviewRequest { user, group, role, keep } = &call.body;
    let decision = if *keep { ReviewDecision::Keep } else { ReviewDecision::Revoke };
    let result = call.write_in_realm(|tx, realm| {
        let holder = resolve_holder(tx, realm, user.as_deref(), group.as_deref(), &call.caller)?;
        let role = role.as_deref().map(role::parse_name).transpose()?.map_or_default(|role| role.to_string());
        review::submit_decision(tx, realm, review_id, holder, &role, decision, &call.caller)
    });
    result.await
}
