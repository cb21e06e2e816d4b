//! The OpenID AuthZEN Authorization API 1.0, through which clients request access decisions.
//!
//! A denial is a 200 response with `decision: false`. Any other status concerns the request itself.

mod call;
mod discovery;
mod engine_cache;
mod evaluation;
mod request;
mod search;

use woad_http::{ErrorFormat, Route, Routes, Services};

/// Returns all routes, each with its access requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    Routes::new(ErrorFormat::Problem)
        .with(Route::get("/.well-known/authzen-configuration", discovery::authzen_configuration).with_cors())
        .with(Route::post(discovery::EVALUATION, evaluation::evaluate))
        .with(Route::post(discovery::EVALUATIONS, evaluation::evaluate_batch))
        .with(Route::post(discovery::SEARCH_SUBJECT, search::search_subjects))
        .with(Route::post(discovery::SEARCH_ACTION, search::search_actions))
}
