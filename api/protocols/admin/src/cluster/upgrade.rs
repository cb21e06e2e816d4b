//! Handlers that plan and finalise an upgrade, which raises the cluster level.

use axum::Json;
use raft_store_core::ClusterLevel;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::to_problem;
use crate::call::AdminCall;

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
    let plan = call.node()?.control.upgrade_plan();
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
    let level = call.node()?.control.raise_level(&call.request).await.map_err(to_problem)?;
    tracing::info!(cluster_level = level, by = call.caller.name(), "upgrade finalised");
    Ok(Json(FinaliseUpgradeResponse { level }))
}
