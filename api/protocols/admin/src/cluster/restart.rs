//! The handler that restarts a node.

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
    let responses = query_all_members(&*call.node()?.control, NodeQuery::Restart(node)).await;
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
