//! The OpenID AuthZEN Authorization API 1.0, through which clients request access decisions, and the Shared Signals
//! metadata.
//!
//! A denial is a 200 response with `decision: false`. Any other status concerns the request itself.

mod call;
mod discovery;
mod engines;
mod evaluation;
mod request;
mod search;

use woad_http::{Route, Routes, Services, Shape};

/// Returns all routes, each with its access requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    Routes::new(Shape::Problem)
        .with(Route::get("/.well-known/authzen-configuration", discovery::decisions).with_cors())
        .with(Route::get("/.well-known/ssf-configuration", discovery::signals).with_cors())
        .with(Route::post(discovery::EVALUATION, evaluation::one))
        .with(Route::post(discovery::EVALUATIONS, evaluation::several))
        .with(Route::post(discovery::SEARCH_SUBJECT, search::subjects))
        .with(Route::post(discovery::SEARCH_ACTION, search::actions))
}
