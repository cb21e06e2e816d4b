//! The handler that transfers Raft leadership to another node.

use axum::Json;
use raft_store_core::NodeId;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::cluster::TransferLeadershipRequest;
use woad_http::Problem;

use super::to_problem;
use crate::call::AdminCall;

/// The current leader.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Leader")]
pub(crate) struct TransferLeadershipResponse {
    leader: u64,
}

/// Handles `POST /v1/cluster/transfer`.
pub(crate) async fn transfer_leadership(
    call: AdminCall<TransferLeadershipRequest>,
) -> Result<Json<TransferLeadershipResponse>, Problem> {
    let to = call.body.to.map(NodeId);
    let leader = call.node()?.control.transfer_leadership(&call.request, to).await.map_err(to_problem)?;
    tracing::info!(leader = leader.0, by = call.caller.name(), "leadership transferred");
    Ok(Json(TransferLeadershipResponse { leader: leader.0 }))
}
