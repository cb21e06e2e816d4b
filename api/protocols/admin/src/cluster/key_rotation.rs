//! Handlers that rotate the cluster key and the certificate authority.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::to_problem;
use crate::call::AdminCall;
use crate::responses::RecoveryBundleResponse;

/// Starts a rotation of the cluster key, which continues in the background after the response.
pub(crate) async fn rotate_key(call: AdminCall) -> Result<RecoveryBundleResponse<202>, Problem> {
    let bundle = call.node()?.control.rotate_key(&call.request).await.map_err(to_problem)?;
    tracing::info!(by = call.caller.name(), "cluster key rotation started; its recovery bundle was shown");
    Ok(RecoveryBundleResponse(bundle))
}

/// Starts a rotation of the certificate authority. As with [`rotate_key`], it continues in the background.
pub(crate) async fn rotate_ca(call: AdminCall) -> Result<RecoveryBundleResponse<202>, Problem> {
    let bundle = call.node()?.control.rotate_ca(&call.request).await.map_err(to_problem)?;
    tracing::info!(by = call.caller.name(), "certificate authority rotation started; its recovery bundle was shown");
    Ok(RecoveryBundleResponse(bundle))
}

/// The nodes that rotations no longer wait for.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "LeftBehind")]
pub(crate) struct FinishRotationResponse {
    #[serde(rename = "left_behind")]
    skipped_nodes: Vec<u64>,
}

/// Handles `POST /v1/cluster/finish-rotation`.
pub(crate) async fn finish_rotation(call: AdminCall) -> Result<Json<FinishRotationResponse>, Problem> {
    let skipped = call.node()?.control.finish_rotation(&call.request).await.map_err(to_problem)?;
    let left_behind: Vec<u64> = skipped.into_iter().map(|node| node.0).collect();
    tracing::warn!(?left_behind, by = call.caller.name(), "rotations no longer wait for unresponsive nodes");
    Ok(Json(FinishRotationResponse { skipped_nodes: left_behind }))
}
