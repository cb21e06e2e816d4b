//! Handlers for cluster membership, key rotation and upgrades.

pub(crate) mod binaries;
pub(crate) mod broadcast;
pub(crate) mod consistency;
pub(crate) mod promote_demote;
pub(crate) mod reverted_restrictions;
pub(crate) mod stats;
pub(crate) mod status;
pub(crate) mod support_bundle;

use std::time::Duration;

use axum::Json;
use http::StatusCode;
use raft_store_core::cluster::{ClusterError, JoinOptions};
use raft_store_core::{ClusterLevel, NodeId};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::cluster::{CreateJoinTokenRequest, JoinClusterRequest, TransferLeadershipRequest};
use woad_http::Problem;

use crate::AdminState;
use crate::call::{AdminCall, ClusterCall, NodeCall, bad_request, not_found};
use crate::node_lifecycle::ClusterInitError;
use crate::path::NodePath;
use crate::responses::{CreatedResponse, OptionalResponse, RecoveryBundleResponse};

/// Default lifetime of a join token: long enough to copy it to a host and start a node there.
const DEFAULT_TOKEN_SECONDS: u64 = 3600;
/// Minimum lifetime of a join token: a node needs a few seconds to start and request to join.
const MIN_TOKEN_SECONDS: u64 = 10;
/// Maximum lifetime of a join token: anyone who holds the token can read the entire replicated state.
const MAX_TOKEN_SECONDS: u64 = 7 * 24 * 3600;

fn to_problem(error: ClusterError) -> Problem {
    let text = error.to_string();
    match error {
        ClusterError::MemberNotFound(_) => Problem::new(StatusCode::NOT_FOUND, text).with_kind("no-such-member"),
        ClusterError::Unsafe(_) => Problem::new(StatusCode::CONFLICT, text).with_kind("unsafe"),
        ClusterError::ReducesFaultTolerance(_) => Problem::new(StatusCode::CONFLICT, text).with_kind("tolerates-less"),
        ClusterError::Busy => Problem::new(StatusCode::CONFLICT, text).with_kind("busy"),
        ClusterError::Store(error) => error.into(),
    }
}

impl From<ClusterInitError> for Problem {
    fn from(error: ClusterInitError) -> Self {
        let text = error.to_string();
        match error {
            ClusterInitError::AlreadyInitialised => Self::new(StatusCode::CONFLICT, text).with_kind("initialised"),
            ClusterInitError::Failed(_) => Self::new(StatusCode::UNPROCESSABLE_ENTITY, text).with_kind("init-failed"),
        }
    }
}

/// Handles `POST /v1/cluster/init`.
pub(crate) async fn init(admin: AdminState, call: NodeCall) -> Result<RecoveryBundleResponse<201>, Problem> {
    let bundle = admin.lifecycle.init().await?;
    tracing::info!(by = call.caller.name(), "cluster created; its recovery bundle was shown");
    Ok(RecoveryBundleResponse(bundle))
}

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

/// Whether an operator has confirmed that the recovery bundle is stored safely.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Custody")]
pub(crate) struct ConfirmCustodyResponse {
    custody_confirmed: bool,
}

/// Handles `POST /v1/cluster/custody`.
pub(crate) async fn confirm_custody(call: AdminCall) -> Result<Json<ConfirmCustodyResponse>, Problem> {
    let news = call.node.control.confirm_custody(&call.request).await.map_err(to_problem)?;
    tracing::info!(news, by = call.caller.name(), "custody of the recovery bundle confirmed");
    Ok(Json(ConfirmCustodyResponse { custody_confirmed: true }))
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
    let created = call.node.control.create_join_token(&call.request, lifetime, new_node).await.map_err(to_problem)?;
    let body = JoinTokenView { token: created.token, expires_ms: created.expires_at.0 };
    Ok(CreatedResponse { location: None, replayed: false, body })
}

/// Parses the member's node ID in the request path.
fn parse_node_id(path: &NodePath) -> Result<NodeId, Problem> {
    path.node.parse().map(NodeId).map_err(|_| not_found("member", "no-such-member"))
}

/// Parses a boolean query parameter, which defaults to false.
fn parse_flag(call: &ClusterCall, name: &str) -> Result<bool, Problem> {
    match call.query_param(name) {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(bad_request(format!("{name} must be true or false"))),
    }
}

/// Removes a member. Unless the request states that the member was destroyed, the cluster key and the certificate
/// authority are rotated, and the response contains the new recovery bundle.
pub(crate) async fn remove(
    call: AdminCall<EmptyBody, NodePath>,
) -> Result<OptionalResponse<RecoveryBundleResponse<200>>, Problem> {
    let node = parse_node_id(&call.path)?;
    let destroyed = parse_flag(&call, "destroyed")?;
    let bundle = call.node.control.remove(&call.request, node, destroyed).await.map_err(to_problem)?;
    tracing::info!(node = node.0, destroyed, by = call.caller.name(), "member removed");
    Ok(OptionalResponse(bundle.map(RecoveryBundleResponse)))
}

/// Starts a rotation of the cluster key, which continues in the background after the response.
pub(crate) async fn rotate_key(call: AdminCall) -> Result<RecoveryBundleResponse<202>, Problem> {
    let bundle = call.node.control.rotate_key(&call.request).await.map_err(to_problem)?;
    tracing::info!(by = call.caller.name(), "cluster key rotation started; its recovery bundle was shown");
    Ok(RecoveryBundleResponse(bundle))
}

/// Starts a rotation of the certificate authority. As with [`rotate_key`], it continues in the background.
pub(crate) async fn rotate_ca(call: AdminCall) -> Result<RecoveryBundleResponse<202>, Problem> {
    let bundle = call.node.control.rotate_ca(&call.request).await.map_err(to_problem)?;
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
    let skipped = call.node.control.finish_rotation(&call.request).await.map_err(to_problem)?;
    let left_behind: Vec<u64> = skipped.into_iter().map(|node| node.0).collect();
    tracing::warn!(?left_behind, by = call.caller.name(), "rotations no longer wait for unresponsive nodes");
    Ok(Json(FinishRotationResponse { skipped_nodes: left_behind }))
}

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
    let leader = call.node.control.transfer_leadership(&call.request, to).await.map_err(to_problem)?;
    tracing::info!(leader = leader.0, by = call.caller.name(), "leadership transferred");
    Ok(Json(TransferLeadershipResponse { leader: leader.0 }))
}

/// A cluster level and the features that it enables.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "LevelView")]
struct ClusterLevelView {
    level: u32,
    #[serde(rename = "brings")]
    feature_summary: &'static str,
}

/// The plan for raising the cluster level.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "UpgradePlan")]
pub(crate) struct UpgradePlanView {
    level: u32,
    /// The highest level to which the cluster can be raised now.
    #[serde(rename = "possible")]
    highest_possible_level: u32,
    #[serde(rename = "newest")]
    newest_level: u32,
    /// The levels above the current one.
    next: Vec<ClusterLevelView>,
    #[serde(rename = "hindrances")]
    blockers: Vec<String>,
}

/// Handles `GET /v1/cluster/upgrade`.
pub(crate) async fn plan_upgrade(call: AdminCall) -> Result<Json<UpgradePlanView>, Problem> {
    let plan = call.node.control.upgrade_plan();
    let next = (plan.level + 1..=plan.supported_level)
        .map(|level| ClusterLevelView { level, feature_summary: ClusterLevel(level).feature_summary() });
    Ok(Json(UpgradePlanView {
        level: plan.level,
        highest_possible_level: plan.reachable_level,
        newest_level: plan.supported_level,
        next: next.collect(),
        blockers: plan.blockers,
    }))
}

/// The current cluster level.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Raised")]
pub(crate) struct FinaliseUpgradeResponse {
    level: u32,
}

/// Handles `POST /v1/cluster/upgrade/finalise`.
pub(crate) async fn finalise_upgrade(call: AdminCall) -> Result<Json<FinaliseUpgradeResponse>, Problem> {
    let level = call.node.control.raise_level(&call.request).await.map_err(to_problem)?;
    tracing::info!(cluster_level = level, by = call.caller.name(), "upgrade finalised");
    Ok(Json(FinaliseUpgradeResponse { level }))
}
