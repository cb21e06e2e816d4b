//! The handler that removes a node from the cluster.

use raft_store_core::cluster::MemberData;
use woad_admin_api::EmptyBody;
use woad_http::Problem;

use super::{parse_flag, parse_node_id, to_problem};
use crate::call::AdminCall;
use crate::path::NodePath;
use crate::responses::{OptionalResponse, RecoveryBundleResponse};

/// Removes a member. Unless the request states that the member was destroyed, the cluster key and the certificate
/// authority are rotated, and the response contains the new recovery bundle.
pub(crate) async fn remove(
    call: AdminCall<EmptyBody, NodePath>,
) -> Result<OptionalResponse<RecoveryBundleResponse<200>>, Problem> {
    let node = parse_node_id(&call.path)?;
    let destroyed = parse_flag(&call, "destroyed")?;
    let member_data = if destroyed { MemberData::Destroyed } else { MemberData::MayExist };
    let bundle = call.node()?.control.remove(&call.request, node, member_data).await.map_err(to_problem)?;
    tracing::info!(node = node.0, destroyed, by = call.caller.name(), "member removed");
    Ok(OptionalResponse(bundle.map(RecoveryBundleResponse)))
}
