//! Handlers that show the running and the installed binary of each node, and restart a node.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_admin_api::EmptyBody;
use woad_http::Problem;

use super::broadcast::query_all_members;
use super::parse_node_id;
use crate::call::{AdminCall, not_found};
use crate::node_query::NodeQuery;
use crate::path::NodePath;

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
    let responses = query_all_members(&*call.node.control, NodeQuery::Binary).await.into_iter();
    Ok(Json(ListNodeBinariesResponse {
        nodes: responses.map(|(node, binary)| NodeBinaryView { node, binary }).collect(),
    }))
}

/// A node's reply to a restart request.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum RestartReply {
    Restarts(bool),
    /// The reason why the installed binary would not start.
    #[serde(rename = "refused")]
    Rejected(String),
}

/// The node that is restarting.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Restarts")]
pub(crate) struct RestartNodeResponse {
    node: u64,
}

/// Tells a node to shut down gracefully and restart with the binary installed on its host. Responds before the node
/// stops.
pub(crate) async fn restart(call: AdminCall<EmptyBody, NodePath>) -> Result<Json<RestartNodeResponse>, Problem> {
    let node = parse_node_id(&call.path)?.0;
    tracing::info!(node, by = call.caller.name(), "node restart requested");
    let responses = query_all_members(&*call.node.control, NodeQuery::Restart(node)).await;
    let response = responses.into_iter().find(|(from, _)| *from == node);
    let (_, reply) = response.ok_or_else(|| not_found("member", "no-such-member"))?;
    match reply {
        Some(RestartReply::Restarts(true)) => Ok(Json(RestartNodeResponse { node })),
        Some(RestartReply::Rejected(reason)) => {
            let reason =
                format!("node {node} was not restarted, because the installed binary would not start: {reason}");
            Err(Problem::new(StatusCode::CONFLICT, reason).with_kind("would-not-start"))
        }
        _ => {
            let reason =
                format!("node {node} cannot be restarted remotely: it does not respond, or its version is too old");
            Err(Problem::new(StatusCode::CONFLICT, reason).with_kind("restart-it-there"))
        }
    }
}
