//! `/livez`, `/readyz`, `/actuator/health` and `/metrics`.

use std::sync::Arc;

use axum::extract::State;
use axum::handler::Handler;
use axum::http::header::{CACHE_CONTROL, CONTENT_TYPE};
use axum::http::{HeaderName, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::{MethodRouter, get};
use axum::{Json, Router};
use serde_json::json;

use crate::metrics::Metrics;
use crate::status::Status;

/// A probe's response must not be cached.
const NO_STORE: (HeaderName, &str) = (CACHE_CONTROL, "no-store");

/// The state that the probe handlers share.
#[derive(Clone)]
pub struct Probes {
    /// The node's status.
    pub status: Arc<Status>,
    /// The node's metrics.
    pub metrics: Arc<Metrics>,
}

/// Routes `GET` and `OPTIONS` to the handler. Some load balancers probe with `OPTIONS` by default, and need only the
/// status.
fn probe<H, T>(handler: H) -> MethodRouter<Probes>
where
    H: Handler<T, Probes>,
    T: 'static,
{
    get(handler.clone()).options(handler)
}

/// Returns the routes for the operations listener: health with details, and metrics.
pub fn detailed(probes: Probes) -> Router {
    Router::new()
        .route("/livez", probe(live))
        .route("/readyz", probe(ready))
        .route("/metrics", get(scrape))
        .with_state(probes)
}

/// Returns the routes for the HTTPS listeners. They expose only the status, so that outsiders learn nothing but whether
/// to send requests here.
pub fn bare(probes: Probes) -> Router {
    Router::new()
        .route("/livez", probe(bare_live))
        .route("/readyz", probe(bare_ready))
        .route("/actuator/health", probe(actuator))
        .with_state(probes)
}

const fn code(good: bool) -> StatusCode {
    if good { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }
}

async fn live(State(probes): State<Probes>) -> Response {
    let seen = probes.status.assess();
    let body = json!({"live": seen.live, "phase": seen.phase.to_string(), "version": crate::VERSION});
    (code(seen.live), [NO_STORE], Json(body)).into_response()
}

async fn ready(State(probes): State<Probes>) -> Response {
    let seen = probes.status.assess();
    (code(seen.ready()), [NO_STORE], Json(seen.details())).into_response()
}

async fn bare_live(State(probes): State<Probes>) -> Response {
    (code(probes.status.assess().live), [NO_STORE]).into_response()
}

async fn bare_ready(State(probes): State<Probes>) -> Response {
    (code(probes.status.assess().ready()), [NO_STORE]).into_response()
}

/// Responds in the format of INDIGO IAM's health endpoint (Spring Boot's, without details).
async fn actuator(State(probes): State<Probes>) -> Response {
    let ready = probes.status.assess().ready();
    let body = json!({"status": if ready { "UP" } else { "DOWN" }});
    (code(ready), [NO_STORE], Json(body)).into_response()
}

async fn scrape(State(probes): State<Probes>) -> Response {
    match probes.metrics.scrape(probes.status.assess().ready()) {
        Ok(text) => {
            let kind = (CONTENT_TYPE, prometheus::TEXT_FORMAT);
            ([NO_STORE, kind], text).into_response()
        }
        Err(error) => {
            tracing::error!(%error, "failed to encode the metrics");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}
