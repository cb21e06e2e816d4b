//! Some metrics of every node, for a view of the whole cluster.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::Problem;

use super::everybody::everybody;
use crate::call::Call;
use crate::question::Question;

/// Those of a node.
#[derive(Serialize, JsonSchema)]
struct NodeFigures {
    node: u64,
    /// By the metric's name, the values of labels that are told apart, and the bound of a histogram's bucket, with spaces
    /// between them. Null: it did not answer.
    figures: Option<BTreeMap<String, f64>>,
}

/// Some metrics of every node.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ClusterFigures {
    nodes: Vec<NodeFigures>,
}

pub(crate) async fn show(call: Call) -> Result<Json<ClusterFigures>, Problem> {
    let answers = everybody(&*call.running.control, Question::Figures).await.into_iter();
    Ok(Json(ClusterFigures { nodes: answers.map(|(node, figures)| NodeFigures { node, figures }).collect() }))
}
