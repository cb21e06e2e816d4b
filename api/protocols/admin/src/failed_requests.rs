//! Looks up a failed request by the reference shown on its error page.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_admin_api::EmptyBody;
use woad_http::Problem;

use crate::call::AdminCall;
use crate::node_query::NodeQuery;
use crate::path::FailedRequestPath;

/// A node's record of a failed request.
#[derive(Deserialize)]
struct FailedRequestRecord {
    /// The full request ID. Nodes of release 0.2 do not report it.
    #[serde(default)]
    id: Option<String>,
    at_ms: u64,
    method: String,
    route: String,
    status: u16,
    reasons: Vec<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "FailedRequest")]
pub(crate) struct FailedRequestView {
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

/// Handles `GET /v1/errors/{reference}`.
pub(crate) async fn explain(call: AdminCall<EmptyBody, FailedRequestPath>) -> Result<Json<FailedRequestView>, Problem> {
    let reference = call.path.reference.trim().to_ascii_lowercase();
    let responses = NodeQuery::FailedRequest(&reference).broadcast(&*call.node()?.control).await;
    let parse_record = |(node, text): (raft_store_core::NodeId, String)| {
        let FailedRequestRecord { id, at_ms, method, route, status, reasons } = serde_json::from_str(&text).ok()?;
        let reference = id.unwrap_or_else(|| reference.clone());
        Some(FailedRequestView { reference, node: node.0, at_ms, method, route, status, reasons })
    };
    let record = responses.into_iter().find_map(parse_record);
    record.map(Json).ok_or_else(|| {
        let detail = format!(
            "No node has a record of the failed request {reference}. Each node keeps the last 2000 since it \
             started; for older ones, search the nodes' logs for a request_id that ends with this reference"
        );
        Problem::new(StatusCode::NOT_FOUND, detail).with_kind("no-such-error")
    })
}
