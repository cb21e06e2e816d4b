//! Looks up a failed request by the reference shown on its error page.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::Problem;

use crate::call::Call;
use crate::question::Question;

/// A node's record of a failed request.
#[derive(Deserialize)]
struct Remembered {
    /// The full request ID. Nodes of release 0.2 do not report it.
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
    /// The full reference, even if only its suffix was requested.
    reference: String,
    /// The node that handled the request.
    node: u64,
    at_ms: u64,
    method: String,
    route: String,
    status: u16,
    /// The reasons recorded in the node's log.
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
            "No node has a record of the failed request {reference}. Each node keeps the last 2000 since it \
             started; for older ones, search the nodes' logs for a request_id that ends with this reference"
        );
        Problem::new(StatusCode::NOT_FOUND, why).of_kind("no-such-error")
    })
}
