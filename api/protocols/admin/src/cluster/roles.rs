//! Handlers that promote a read replica to a voter and demote a voter.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::{flag, member, problem};
use crate::call::Call;

/// The current role of a member.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Role {
    node: u64,
    /// False right after a promotion: the node must catch up first, and then becomes a voter automatically.
    voter: bool,
}

pub(crate) async fn promote(call: Call) -> Result<Json<Role>, Problem> {
    let node = member(&call)?;
    let voter = call.running.control.promote(&call.request, node).await.map_err(problem)?;
    tracing::info!(node = node.0, by = call.caller.name(), "read replica promoted to voter");
    Ok(Json(Role { node: node.0, voter }))
}

pub(crate) async fn demote(call: Call) -> Result<Json<Role>, Problem> {
    let (node, anyway) = (member(&call)?, flag(&call, "anyway")?);
    call.running.control.demote(&call.request, node, anyway).await.map_err(problem)?;
    tracing::info!(node = node.0, by = call.caller.name(), "voter demoted to read replica");
    Ok(Json(Role { node: node.0, voter: false }))
}
