//! Handlers that promote a read replica to a voter and demote a voter.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::Problem;

use super::{parse_flag, parse_node_id, to_problem};
use crate::call::AdminCall;
use crate::path::NodePath;

/// The current role of a member.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Role")]
pub(crate) struct MemberRoleView {
    node: u64,
    /// False right after a promotion: the node must catch up first, and then becomes a voter automatically.
    voter: bool,
}

/// Handles `POST /v1/cluster/members/{node}/promote`.
pub(crate) async fn promote(call: AdminCall<EmptyBody, NodePath>) -> Result<Json<MemberRoleView>, Problem> {
    let node = parse_node_id(&call.path)?;
    let voter = call.node()?.control.promote(&call.request, node).await.map_err(to_problem)?;
    tracing::info!(node = node.0, by = call.caller.name(), "read replica promoted to voter");
    Ok(Json(MemberRoleView { node: node.0, voter }))
}

/// Handles `POST /v1/cluster/members/{node}/demote`.
pub(crate) async fn demote(call: AdminCall<EmptyBody, NodePath>) -> Result<Json<MemberRoleView>, Problem> {
    let node = parse_node_id(&call.path)?;
    let force = parse_flag(&call, "anyway")?;
    call.node()?.control.demote(&call.request, node, force).await.map_err(to_problem)?;
    tracing::info!(node = node.0, by = call.caller.name(), "voter demoted to read replica");
    Ok(Json(MemberRoleView { node: node.0, voter: false }))
}
