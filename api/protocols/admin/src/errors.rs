//! Explains a failed request by the reference that its error page shows.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::Problem;

use crate::call::Call;
use crate::question::Question;

/// What a node remembers of a request.
#[derive(Deserialize)]
struct Remembered {
    /// The request's whole id; nodes of release 0.2 don't tell it.
    #[serde(default)]
    id: Option<String>,
    at_ms: u64,
    method: String,
    route: String,
    status: u16,
    reasons: Vec<String>,
}

/// A failed request.
#[derive(Serialize, JsonSchema)]
pub(crate) struct FailedRequest {
    /// The whole one, also if its end was asked for.
    reference: String,
    /// The node that answered it.
    node: u64,
    at_ms: u64,
    method: String,
    route: String,
    status: u16,
    /// What the node's log says of it.
    reasons: Vec<String>,
}

pub(crate) async fn explain(call: Call) -> Result<Json<FailedRequest>, Problem> {
    let reference = call.parameter(0).trim().to_ascii_lowercase();
    let answers = Question::FailedRequest(&reference).ask(&*call.running.control).await;
    let remembered = |(node, text): (raft_store_core::NodeId, String)| {
        let Remembered { id, at_ms, method, route, status, reasons } = serde_json::from_str(&text).ok()?;
        let reference = id.unwrap_or_else(|| reference.clone());
        Some(FailedRequest { reference, node: node.0, at_ms, method, route, status, reasons })
    };
    let found = answers.into_iter().find_map(remembered);
    found.map(Json).ok_or_else(|| {
        let why = format!(
            "No node remembers a failed request {reference}. Each keeps the last 2000 since its start; older ones are in \
             the nodes' logs, whose request_id ends with it"
        );
        Problem::new(StatusCode::NOT_FOUND, why).of_kind("no-such-error")
    })
}
