//! Selected metrics from every node, for a cluster-wide overview.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::broadcast::query_all_members;
use crate::call::AdminCall;
use crate::node_query::NodeQuery;

/// Selected metrics of one node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "NodeFigures")]
struct NodeStatsView {
    node: u64,
    /// The metric values. Each key consists of the metric name, the values of its distinguishing labels and, for a
    /// histogram, the bucket bound, separated by spaces. Null if the node did not respond.
    #[serde(rename = "figures")]
    stats: Option<BTreeMap<String, f64>>,
}

/// Selected metrics of every node.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ClusterFigures")]
pub(crate) struct ClusterStatsView {
    nodes: Vec<NodeStatsView>,
}

/// Handles `GET /v1/cluster/figures`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<ClusterStatsView>, Problem> {
    let responses = query_all_members(&*call.node()?.control, NodeQuery::Stats).await.into_iter();
    Ok(Json(ClusterStatsView { nodes: responses.map(|(node, stats)| NodeStatsView { node, stats }).collect() }))
}
