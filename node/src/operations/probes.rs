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

use crate::metrics::NodeMetrics;
use crate::status::ProcessStatus;

/// A probe's response must not be cached.
const NO_STORE: (HeaderName, &str) = (CACHE_CONTROL, "no-store");

/// The state that the probe handlers share.
#[derive(Clone)]
pub struct ProbeState {
    /// The node's status.
    pub status: Arc<ProcessStatus>,
    /// The node's metrics.
    pub metrics: Arc<NodeMetrics>,
}

/// Routes `GET` and `OPTIONS` to the handler. Some load balancers probe with `OPTIONS` by default, and need only the
/// status.
fn probe_route<H, T>(handler: H) -> MethodRouter<ProbeState>
where
    H: Handler<T, ProbeState>,
    T: 'static,
{
    get(handler.clone()).options(handler)
}

/// Returns the routes for the operations listener: health with details, and metrics.
pub fn detailed_router(probes: ProbeState) -> Router {
    Router::new()
        .route("/livez", probe_route(livez))
        .route("/readyz", probe_route(readyz))
        .route("/metrics", get(scrape))
        .with_state(probes)
}

/// Returns the routes for the HTTPS listeners. They expose only the status, so that outsiders learn nothing but whether
/// to send requests here.
pub fn status_only_router(probes: ProbeState) -> Router {
    Router::new()
        .route("/livez", probe_route(livez_status_only))
        .route("/readyz", probe_route(readyz_status_only))
        .route("/actuator/health", probe_route(actuator_health))
        .with_state(probes)
}

const fn status_code(is_ok: bool) -> StatusCode {
    if is_ok { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE }
}

async fn livez(State(probes): State<ProbeState>) -> Response {
    let health = probes.status.assess();
    let body = json!({"live": health.live, "phase": health.phase.to_string(), "version": crate::VERSION});
    (status_code(health.live), [NO_STORE], Json(body)).into_response()
}

async fn readyz(State(probes): State<ProbeState>) -> Response {
    let health = probes.status.assess();
    (status_code(health.is_ready()), [NO_STORE], Json(health.details())).into_response()
}

async fn livez_status_only(State(probes): State<ProbeState>) -> Response {
    (status_code(probes.status.assess().live), [NO_STORE]).into_response()
}

async fn readyz_status_only(State(probes): State<ProbeState>) -> Response {
    (status_code(probes.status.assess().is_ready()), [NO_STORE]).into_response()
}

/// Responds in the format of INDIGO IAM's health endpoint (Spring Boot's, without details).
async fn actuator_health(State(probes): State<ProbeState>) -> Response {
    let ready = probes.status.assess().is_ready();
    let body = json!({"status": if ready { "UP" } else { "DOWN" }});
    (status_code(ready), [NO_STORE], Json(body)).into_response()
}

async fn scrape(State(probes): State<ProbeState>) -> Response {
    match probes.metrics.scrape(probes.status.assess().is_ready()) {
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
