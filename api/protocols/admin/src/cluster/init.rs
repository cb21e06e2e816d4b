//! Handlers that create a cluster and confirm that its recovery bundle is stored safely.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::to_problem;
use crate::AdminState;
use crate::call::{AdminCall, NodeCall};
use crate::responses::RecoveryBundleResponse;

/// Handles `POST /v1/cluster/init`.
pub(crate) async fn init(admin: AdminState, call: NodeCall) -> Result<RecoveryBundleResponse<201>, Problem> {
    let bundle = admin.lifecycle.init().await?;
    tracing::info!(by = call.caller.name(), "cluster created; its recovery bundle was shown");
    Ok(RecoveryBundleResponse(bundle))
}

/// Whether an operator has confirmed that the recovery bundle is stored safely.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Custody")]
pub(crate) struct ConfirmCustodyResponse {
    custody_confirmed: bool,
}

/// Handles `POST /v1/cluster/custody`.
pub(crate) async fn confirm_custody(call: AdminCall) -> Result<Json<ConfirmCustodyResponse>, Problem> {
    let news = call.node()?.control.confirm_custody(&call.request).await.map_err(to_problem)?;
    tracing::info!(news, by = call.caller.name(), "custody of the recovery bundle confirmed");
    Ok(Json(ConfirmCustodyResponse { custody_confirmed: true }))
}
