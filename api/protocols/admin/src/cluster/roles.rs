//! Which members vote.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::{flag, member, problem};
use crate::call::Call;

/// What a member is now.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Role {
    node: u64,
    /// False after a promotion: it has to catch up first, and then votes by itself.
    voter: bool,
}

pub(crate) async fn promote(call: Call) -> Result<Json<Role>, Problem> {
    let node = member(&call)?;
    let voter = call.running.control.promote(&call.request, node).await.map_err(problem)?;
    tracing::info!(node = node.0, by = call.caller.name(), "reader made a voter");
    Ok(Json(Role { node: node.0, voter }))
}

pub(crate) async fn demote(call: Call) -> Result<Json<Role>, Problem> {
    let (node, anyway) = (member(&call)?, flag(&call, "anyway")?);
    call.running.control.demote(&call.request, node, anyway).await.map_err(problem)?;
    tracing::info!(node = node.0, by = call.caller.name(), "voter made a reader");
    Ok(Json(Role { node: node.0, voter: false }))
}
