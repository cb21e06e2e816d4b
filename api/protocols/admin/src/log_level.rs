//! Handlers that show and change the nodes' log levels at runtime.

use axum::Json;
use raft_store_core::DAY_SECS;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_admin_api::cluster::SetLogLevelRequest;
use woad_http::Problem;

use crate::call::{AdminCall, bad_request};
use crate::cluster::broadcast::query_all_members;
use crate::node_query::NodeQuery;

/// Default duration of a log level change: long enough to reproduce a problem, too short to fill a disk.
const DEFAULT_SECONDS: u64 = 900;
const MAX_SECONDS: u64 = 7 * DAY_SECS;

/// A node's reply to a log level query.
#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum LogLevelReply {
    Level {
        level: String,
        until_ms: Option<u64>,
    },
    /// The reason why the level is invalid.
    #[serde(rename = "refused")]
    Rejected(String),
}

/// The log level of one node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NodeLevel")]
pub(crate) struct NodeLogLevelView {
    node: u64,
    /// Null if the node did not respond.
    level: Option<String>,
    /// The time at which the configured level applies again; null if it applies now.
    until_ms: Option<u64>,
}

/// The log level of every node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "LogLevels")]
pub(crate) struct LogLevelsResponse {
    nodes: Vec<NodeLogLevelView>,
}

async fn query_log_levels<B>(call: &AdminCall<B>, query: NodeQuery<'_>) -> Result<Json<LogLevelsResponse>, Problem> {
    let mut nodes = Vec::new();
    for (node, reply) in query_all_members(&*call.node()?.control, query).await {
        let (level, until_ms) = match reply {
            Some(LogLevelReply::Rejected(reason)) => return Err(bad_request(reason)),
            Some(LogLevelReply::Level { level, until_ms }) => (Some(level), until_ms),
            None => (None, None),
        };
        nodes.push(NodeLogLevelView { node, level, until_ms });
    }
    Ok(Json(LogLevelsResponse { nodes }))
}

/// Handles `GET /v1/cluster/log-level`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<LogLevelsResponse>, Problem> {
    query_log_levels(&call, NodeQuery::LogLevel).await
}

/// Handles `PUT /v1/cluster/log-level`.
pub(crate) async fn set(call: AdminCall<SetLogLevelRequest>) -> Result<Json<LogLevelsResponse>, Problem> {
    let seconds = call.body.seconds.unwrap_or(DEFAULT_SECONDS);
    if !(1..=MAX_SECONDS).contains(&seconds) {
        return Err(bad_request(format!("seconds must be between 1 and {MAX_SECONDS}")));
    }
    let requested = SetLogLevelRequest { seconds: Some(seconds), ..call.body.clone() };
    let levels = query_log_levels(&call, NodeQuery::SetLogLevel(&serde_json::json!(requested).to_string())).await?;
    tracing::info!(log_level = requested.level, seconds, by = call.caller.name(), "log level set");
    Ok(levels)
}
