//! Each node's part of a support bundle.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_http::Problem;

use super::everybody::everybody;
use crate::call::Call;
use crate::question::Question;

/// Pieces of a node's metrics that are asked for, each of at most 64 KiB.
const PIECES: usize = 8;

/// The machine of a node.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct Machine {
    /// Distribution, kernel and architecture.
    pub system: String,
    /// Processors that the node may use.
    pub processors: usize,
    /// The system's load.
    pub load: String,
    /// Memory that the node may use.
    pub memory_bytes: u64,
    /// Memory that it uses.
    pub memory_used_bytes: u64,
    /// Size of the disk that holds its data.
    pub disk_bytes: u64,
    /// What is free of it.
    pub disk_free_bytes: u64,
}

/// What a node tells of itself.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct NodeReport {
    /// Its version.
    pub version: String,
    /// Where it runs.
    pub machine: Machine,
    /// Its configuration with all defaults, in TOML. Secrets are hidden.
    pub configuration: String,
    /// The last requests that failed, the newest first, with the reasons that the log gives.
    pub failed_requests: Vec<Value>,
}

/// The same with its metrics.
#[derive(Serialize, JsonSchema)]
struct Told {
    node: u64,
    /// Null: it did not answer, or is of an older version.
    report: Option<NodeReport>,
    /// Those that are not zero, as Prometheus reads them.
    metrics: String,
}

/// What all nodes tell.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Support {
    nodes: Vec<Told>,
}

pub(crate) async fn show(call: Call) -> Result<Json<Support>, Problem> {
    let control = &call.running.control;
    let reports = everybody(&**control, Question::Report).await.into_iter();
    let mut metrics: BTreeMap<u64, String> = BTreeMap::new();
    for piece in 0..PIECES {
        let answers = Question::ReportedMetrics(piece).ask(&**control).await;
        if answers.is_empty() {
            break;
        }
        for (node, text) in answers {
            *metrics.entry(node.0).or_default() += &text;
        }
    }
    let nodes = reports.map(|(node, report)| Told { node, report, metrics: metrics.remove(&node).unwrap_or_default() });
    Ok(Json(Support { nodes: nodes.collect() }))
}
