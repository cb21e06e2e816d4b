//! Collects each node's part of a support bundle.

use std::collections::BTreeMap;

use axum::Json;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use woad_http::Problem;

use super::broadcast::query_all_members;
use crate::call::AdminCall;
use crate::node_query::NodeQuery;

/// Maximum number of metrics chunks to request from a node. Each chunk is at most 64 KiB.
const MAX_METRICS_CHUNKS: usize = 8;

/// The host on which a node runs.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Machine")]
pub struct HostInfo {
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
#[schemars(rename = "NodeReport")]
pub struct NodeSupportReport {
    /// The node's version.
    pub version: String,
    /// The node's host.
    #[serde(rename = "machine")]
    pub host: HostInfo,
    /// The node's configuration in TOML, including defaults. Secrets are redacted.
    pub configuration: String,
    /// The most recent failed requests, newest first, with the reasons from the log.
    pub failed_requests: Vec<Value>,
}

/// A node's report and metrics.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Told")]
struct NodeSupportView {
    node: u64,
    /// Null if the node did not respond or runs an older version.
    report: Option<NodeSupportReport>,
    /// The node's non-zero metrics, in Prometheus format.
    metrics: String,
}

/// The reports and metrics of all nodes.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Support")]
pub(crate) struct SupportBundleResponse {
    nodes: Vec<NodeSupportView>,
}

/// Handles `GET /v1/cluster/support`.
pub(crate) async fn show(call: AdminCall) -> Result<Json<SupportBundleResponse>, Problem> {
    let control = &call.node()?.control;
    let reports = query_all_members(&**control, NodeQuery::SupportReport).await.into_iter();
    let mut metrics: BTreeMap<u64, String> = BTreeMap::new();
    for chunk in 0..MAX_METRICS_CHUNKS {
        let responses = NodeQuery::SupportMetrics(chunk).broadcast(&**control).await;
        if responses.is_empty() {
            break;
        }
        for (node, text) in responses {
            *metrics.entry(node.0).or_default() += &text;
        }
    }
    let nodes = reports.map(|(node, report)| NodeSupportView {
        node,
        report,
        metrics: metrics.remove(&node).unwrap_or_default(),
    });
    Ok(Json(SupportBundleResponse { nodes: nodes.collect() }))
}
