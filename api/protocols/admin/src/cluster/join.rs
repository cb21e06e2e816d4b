//! Handlers that create a join token and join this node to a cluster.

use std::time::Duration;

use axum::Json;
use raft_store_core::cluster::JoinOptions;
use raft_store_core::{DAY_SECS, NodeId};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::cluster::{CreateJoinTokenRequest, JoinClusterRequest};
use woad_http::Problem;

use super::to_problem;
use crate::AdminState;
use crate::call::{AdminCall, NodeCall, bad_request};
use crate::node_lifecycle::ClusterInitError;
use crate::responses::CreatedResponse;

/// Default lifetime of a join token: long enough to copy it to a host and start a node there.
const DEFAULT_TOKEN_SECONDS: u64 = 3600;
/// Minimum lifetime of a join token: a node needs a few seconds to start and request to join.
const MIN_TOKEN_SECONDS: u64 = 10;
/// Maximum lifetime of a join token: anyone who holds the token can read the entire replicated state.
const MAX_TOKEN_SECONDS: u64 = 7 * DAY_SECS;

/// The ID of this node and of the cluster that it has joined.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Joined")]
pub(crate) struct JoinClusterResponse {
    node: u64,
    cluster_id: String,
}

/// Handles `POST /v1/cluster/join`.
pub(crate) async fn join(
    admin: AdminState,
    call: NodeCall,
    body: JoinClusterRequest,
) -> Result<Json<JoinClusterResponse>, Problem> {
    admin.lifecycle.join(body.token.0).await?;
    let running =
        admin.lifecycle.running().ok_or_else(|| ClusterInitError::Failed("the node is stopping".to_owned()))?;
    let status = running.control.status();
    tracing::info!(node = status.node.0, by = call.caller.name(), "cluster joined");
    Ok(Json(JoinClusterResponse { node: status.node.0, cluster_id: status.cluster_id }))
}

/// A token that allows one node to join. It is shown only once.
#[derive(Serialize, JsonSchema)]
pub(crate) struct JoinTokenView {
    token: String,
    expires_ms: u64,
}

/// Handles `POST /v1/cluster/join-tokens`.
pub(crate) async fn create_join_token(
    call: AdminCall<CreateJoinTokenRequest>,
) -> Result<CreatedResponse<JoinTokenView>, Problem> {
    let seconds = call.body.valid_seconds.unwrap_or(DEFAULT_TOKEN_SECONDS);
    if !(MIN_TOKEN_SECONDS..=MAX_TOKEN_SECONDS).contains(&seconds) {
        return Err(bad_request(format!("valid_seconds must be between {MIN_TOKEN_SECONDS} and {MAX_TOKEN_SECONDS}")));
    }
    let lifetime = Duration::from_secs(seconds);
    let new_node =
        JoinOptions { read_replica: call.body.reader.unwrap_or_default(), replaces: call.body.replaces.map(NodeId) };
    let created =
        call.node()?.control.create_join_token(&call.request, lifetime, new_node).await.map_err(to_problem)?;
    let body = JoinTokenView { token: created.token, expires_ms: created.expires_at.0 };
    Ok(CreatedResponse { location: None, replayed: false, body })
}
