//! Selected metrics from every node, for a cluster-wide overview.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::everybody::everybody;
use crate::call::Call;
use crate::question::Question;

/// Selected metrics of one node.
#[derive(Serialize, JsonSchema)]
struct NodeFigures {
    node: u64,
    /// The metric values. Each key consists of the metric name, the values of its distinguishing labels and, for a
    /// histogram, the bucket bound, separated by spaces. Null if the node did not respond.
    figures: Option<BTreeMap<String, f64>>,
}

/// Selected metrics of every node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClusterFigures {
    nodes: Vec<NodeFigures>,
}

pub(crate) async fn show(call: Call) -> Result<Json<ClusterFigures>, Problem> {
    let answers = everybody(&*call.running.control, Question::Figures).await.into_iter();
    Ok(Json(ClusterFigures { nodes: answers.map(|(node, figures)| NodeFigures { node, figures }).collect() }))
}
