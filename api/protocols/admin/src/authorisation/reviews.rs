//! Handlers for access reviews.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::authorisation::{ExtendReviewRequest, ReviewAnswer};
use woad_authorization::review::{self, NewReview, ReviewView};
use woad_authorization::{holder, role};
use woad_http::Problem;

use crate::answer::Created;
use crate::call::{Call, ClusterCall, not_found};

/// The access reviews of a realm, newest first.
#[derive(Serialize, JsonSchema)]
pub(super) struct Reviews {
    reviews: Vec<ReviewView>,
}

/// The ID of a new access review.
#[derive(Serialize, JsonSchema)]
pub(super) struct ReviewId {
    id: u64,
}

pub(super) async fn list(call: Call) -> Result<Json<Reviews>, Problem> {
    Ok(Json(Reviews { reviews: call.ask(|view, realm| review::list(view, realm, &call.caller)).await? }))
}

pub(super) async fn create(call: Call<NewReview>) -> Result<Created<ReviewId>, Problem> {
    let id = call.change(|tx, realm| review::create(tx, realm, &call.body, &call.caller)).await?;
    Ok(Created { location: None, replayed: false, body: ReviewId { id } })
}

/// Parses the access review's ID in the request path.
fn number(call: &ClusterCall) -> Result<u64, Problem> {
    call.parameter(1).parse().map_err(|_| not_found("campaign", "no-such-review"))
}

pub(super) async fn extend(call: Call<ExtendReviewRequest>) -> Result<(), Problem> {
    let number = number(&call)?;
    call.change(|tx, realm| review::extend(tx, realm, number, call.body.ends_ms, &call.caller)).await
}

pub(super) async fn cancel(call: Call) -> Result<(), Problem> {
    let number = number(&call)?;
    call.change(|tx, realm| review::cancel(tx, realm, number, &call.caller)).await
}

pub(super) async fn approve(call: Call) -> Result<(), Problem> {
    let number = number(&call)?;
    call.change(|tx, realm| review::approve(tx, realm, number, &call.caller)).await
}

pub(super) async fn answer(call: Call<ReviewAnswer>) -> Result<(), Problem> {
    let number = number(&call)?;
    let ReviewAnswer { user, group, role, keep } = &call.body;
    let answered = call.change(|tx, realm| {
        let holder = holder(tx, realm, (user.as_deref(), group.as_deref()), &call.caller)?;
        let role = role.as_deref().map(role::named).transpose()?.map(|role| role.to_string()).unwrap_or_default();
        review::answer(tx, realm, (number, holder, &role), *keep, &call.caller)
    });
    answered.await
}
