//! Collects each node's part of a support bundle.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_http::Problem;

use super::everybody::everybody;
use crate::call::Call;
use crate::question::Question;

/// Maximum number of metrics chunks to request from a node. Each chunk is at most 64 KiB.
const PIECES: usize = 8;

/// The host on which a node runs.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct Machine {
    /// Distribution, kernel and architecture.
    pub system: String,
    /// The number of processors available to the node.
    pub processors: usize,
    /// The system load.
    pub load: String,
    /// The memory available to the node.
    pub memory_bytes: u64,
    /// The memory that the node uses.
    pub memory_used_bytes: u64,
    /// The size of the disk that holds the node's data.
    pub disk_bytes: u64,
    /// The free space on that disk.
    pub disk_free_bytes: u64,
}

/// A node's report for a support bundle.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct NodeReport {
    /// The node's version.
    pub version: String,
    /// The node's host.
    pub machine: Machine,
    /// The node's configuration in TOML, including defaults. Secrets are redacted.
    pub configuration: String,
    /// The most recent failed requests, newest first, with the reasons from the log.
    pub failed_requests: Vec<Value>,
}

/// A node's report and metrics.
#[derive(Serialize, JsonSchema)]
struct Told {
    node: u64,
    /// Null if the node did not respond or runs an older version.
    report: Option<NodeReport>,
    /// The node's non-zero metrics, in Prometheus format.
    metrics: String,
}

/// The reports and metrics of all nodes.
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
