//! The handler that shows the running and the installed binary of each node.

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::Problem;

use super::broadcast::query_all_members;
use crate::call::AdminCall;
use crate::node_query::NodeQuery;

/// The running and the installed binary of a node.
#[derive(Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Program")]
struct BinaryStatus {
    /// The running version.
    running: String,
    /// The version of the installed binary; null if it cannot be started.
    installed: Option<String>,
    /// Whether the installed binary differs from the one that was started.
    replaced: bool,
    /// The reason why the installed binary cannot be started.
    #[serde(rename = "fault")]
    error: Option<String>,
    /// Whether the node is ready, as reported by `/readyz`.
    ready: bool,
    /// The node's start time, by its own clock.
    started_ms: u64,
}

/// The binary status of one node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NodeProgram")]
struct NodeBinaryView {
    node: u64,
    /// Null if the node did not respond or its version does not support the query.
    #[serde(rename = "program")]
    binary: Option<BinaryStatus>,
}

/// The binary status of every node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Programs")]
pub(crate) struct ListNodeBinariesResponse {
    nodes: Vec<NodeBinaryView>,
}

/// Handles `GET /v1/cluster/programs`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<ListNodeBinariesResponse>, Problem> {
    let responses = query_all_members(&*call.node()?.control, NodeQuery::Binary).await.into_iter();
    Ok(Json(ListNodeBinariesResponse {
        nodes: responses.map(|(node, binary)| NodeBinaryView { node, binary }).collect(),
    }))
}
