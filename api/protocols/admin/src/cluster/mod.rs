//! Handlers for cluster membership, key rotation and upgrades.

pub(crate) mod agreement;
pub(crate) mod everybody;
pub(crate) mod figures;
pub(crate) mod programs;
pub(crate) mod reverted;
pub(crate) mod roles;
pub(crate) mod status;
pub(crate) mod support;

use std::time::Duration;

use axum::Json;
use http::StatusCode;
use raft_store_core::cluster::{ClusterError, Newcomer};
use raft_store_core::{Level, NodeId};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::cluster::{JoinCluster, JoinToken, Transfer};
use woad_http::Problem;

use crate::Admin;
use crate::answer::{Bundle, Created, Perhaps};
use crate::call::{Call, NodeCall, bad, not_found};
use crate::lifecycle::InitError;

/// Default lifetime of a join token: long enough to copy it to a host and start a node there.
const DEFAULT_SECONDS: u64 = 3600;
/// Minimum lifetime of a join token: a node needs a few seconds to start and request to join.
const MIN_SECONDS: u64 = 10;
/// Maximum lifetime of a join token: anyone who holds the token can read the entire replicated state.
const MAX_SECONDS: u64 = 7 * 24 * 3600;

fn problem(error: ClusterError) -> Problem {
    let text = error.to_string();
    match error {
        ClusterError::NoSuchMember(_) => Problem::new(StatusCode::NOT_FOUND, text).of_kind("no-such-member"),
        ClusterError::Unsafe(_) => Problem::new(StatusCode::CONFLICT, text).of_kind("unsafe"),
        ClusterError::TolerateLess(_) => Problem::new(StatusCode::CONFLICT, text).of_kind("tolerates-less"),
        ClusterError::Busy => Problem::new(StatusCode::CONFLICT, text).of_kind("busy"),
        ClusterError::Store(error) => error.into(),
    }
}

impl From<InitError> for Problem {
    fn from(error: InitError) -> Self {
        let text = error.to_string();
        match error {
            InitError::Initialised => Self::new(StatusCode::CONFLICT, text).of_kind("initialised"),
            InitError::Failed(_) => Self::new(StatusCode::UNPROCESSABLE_ENTITY, text).of_kind("init-failed"),
        }
    }
}

pub(crate) async fn init(admin: Admin, call: NodeCall) -> Result<Bundle<201>, Problem> {
    let bundle = admin.lifecycle.init().await?;
    tracing::info!(by = call.caller.name(), "cluster created; its recovery bundle was shown");
    Ok(Bundle(bundle))
}

/// The ID of this node and of the cluster that it has joined.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Joined {
    node: u64,
    cluster_id: String,
}

pub(crate) async fn join(admin: Admin, call: NodeCall, body: JoinCluster) -> Result<Json<Joined>, Problem> {
    admin.lifecycle.join(body.token.0).await?;
    let running = admin.lifecycle.running().ok_or_else(|| InitError::Failed("the node is stopping".to_owned()))?;
    let status = running.control.status();
    tracing::info!(node = status.node.0, by = call.caller.name(), "cluster joined");
    Ok(Json(Joined { node: status.node.0, cluster_id: status.cluster_id }))
}

/// Whether an operator has confirmed that the recovery bundle is stored safely.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Custody {
    custody_confirmed: bool,
}

pub(crate) async fn confirm_custody(call: Call) -> Result<Json<Custody>, Problem> {
    let news = call.running.control.confirm_custody(&call.request).await.map_err(problem)?;
    tracing::info!(news, by = call.caller.name(), "custody of the recovery bundle confirmed");
    Ok(Json(Custody { custody_confirmed: true }))
}

/// A token that allows one node to join. It is shown only once.
#[derive(Serialize, JsonSchema)]
pub(crate) struct JoinTokenView {
    token: String,
    expires_ms: u64,
}

pub(crate) async fn create_join_token(call: Call<JoinToken>) -> Result<Created<JoinTokenView>, Problem> {
    let seconds = call.body.valid_seconds.unwrap_or(DEFAULT_SECONDS);
    if !(MIN_SECONDS..=MAX_SECONDS).contains(&seconds) {
        return Err(bad(format!("valid_seconds must be between {MIN_SECONDS} and {MAX_SECONDS}")));
    }
    let valid = Duration::from_secs(seconds);
    let newcomer = Newcomer { reader: call.body.reader.unwrap_or_default(), replaces: call.body.replaces.map(NodeId) };
    let made = call.running.control.create_join_token(&call.request, valid, newcomer).await.map_err(problem)?;
    let body = JoinTokenView { token: made.token, expires_ms: made.expires.0 };
    Ok(Created { location: None, replayed: false, body })
}

/// Parses the member's node ID in the request path.
fn member(call: &Call) -> Result<NodeId, Problem> {
    call.parameter(0).parse().map(NodeId).map_err(|_| not_found("member", "no-such-member"))
}

/// Parses a boolean query parameter, which defaults to false.
fn flag(call: &Call, name: &str) -> Result<bool, Problem> {
    match call.text(name) {
        None | Some("false") => Ok(false),
        Some("true") => Ok(true),
        Some(_) => Err(bad(format!("{name} must be true or false"))),
    }
}

/// Removes a member. Unless the request states that the member was destroyed, the cluster key and the certificate
/// authority are rotated, and the response contains the new recovery bundle.
pub(crate) async fn remove(call: Call) -> Result<Perhaps<Bundle<200>>, Problem> {
    let node = member(&call)?;
    let destroyed = flag(&call, "destroyed")?;
    let bundle = call.running.control.remove(&call.request, node, destroyed).await.map_err(problem)?;
    tracing::info!(node = node.0, destroyed, by = call.caller.name(), "member removed");
    Ok(Perhaps(bundle.map(Bundle)))
}

/// Starts a rotation of the cluster key, which continues in the background after the response.
pub(crate) async fn rotate_key(call: Call) -> Result<Bundle<202>, Problem> {
    let bundle = call.running.control.rotate_key(&call.request).await.map_err(problem)?;
    tracing::info!(by = call.caller.name(), "cluster key rotation started; its recovery bundle was shown");
    Ok(Bundle(bundle))
}

/// Starts a rotation of the certificate authority. As with [`rotate_key`], it continues in the background.
pub(crate) async fn rotate_ca(call: Call) -> Result<Bundle<202>, Problem> {
    let bundle = call.running.control.rotate_authority(&call.request).await.map_err(problem)?;
    tracing::info!(by = call.caller.name(), "certificate authority rotation started; its recovery bundle was shown");
    Ok(Bundle(bundle))
}

/// The nodes that rotations no longer wait for.
#[derive(Serialize, JsonSchema)]
pub(crate) struct LeftBehind {
    left_behind: Vec<u64>,
}

pub(crate) async fn finish_rotation(call: Call) -> Result<Json<LeftBehind>, Problem> {
    let left = call.running.control.finish_rotation(&call.request).await.map_err(problem)?;
    let left_behind: Vec<u64> = left.into_iter().map(|node| node.0).collect();
    tracing::warn!(?left_behind, by = call.caller.name(), "rotations no longer wait for unresponsive nodes");
    Ok(Json(LeftBehind { left_behind }))
}

/// The current leader.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Leader {
    leader: u64,
}

pub(crate) async fn transfer(call: Call<Transfer>) -> Result<Json<Leader>, Problem> {
    let to = call.body.to.map(NodeId);
    let leader = call.running.control.transfer(&call.request, to).await.map_err(problem)?;
    tracing::info!(leader = leader.0, by = call.caller.name(), "leadership transferred");
    Ok(Json(Leader { leader: leader.0 }))
}

/// A cluster level and the features that it enables.
#[derive(Serialize, JsonSchema)]
struct LevelView {
    level: u32,
    brings: &'static str,
}

/// The plan for raising the cluster level.
#[derive(Serialize, JsonSchema)]
pub(crate) struct UpgradePlan {
    level: u32,
    /// The highest level to which the cluster can be raised now.
    possible: u32,
    newest: u32,
    /// The levels above the current one.
    next: Vec<LevelView>,
    hindrances: Vec<String>,
}

pub(crate) async fn plan_upgrade(call: Call) -> Result<Json<UpgradePlan>, Problem> {
    let plan = call.running.control.upgrade_plan();
    let next = (plan.level + 1..=plan.newest).map(|level| LevelView { level, brings: Level(level).brings() });
    Ok(Json(UpgradePlan {
        level: plan.level,
        possible: plan.possible,
        newest: plan.newest,
        next: next.collect(),
        hindrances: plan.hindrances,
    }))
}

/// The current cluster level.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Raised {
    level: u32,
}

pub(crate) async fn finalise_upgrade(call: Call) -> Result<Json<Raised>, Problem> {
    let level = call.running.control.raise_level(&call.request).await.map_err(problem)?;
    tracing::info!(cluster_level = level, by = call.caller.name(), "upgrade finalised");
    Ok(Json(Raised { level }))
}
