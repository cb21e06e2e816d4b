//! Samples of the nodes' metrics, and the differences between two samples.

use std::time::Instant;

use serde_json::Value;
use woad_admin_api::cluster::{STATS, STATUS};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::array_field;

pub(super) struct Sample {
    pub(super) taken_at: Instant,
    pub(super) status: Value,
    pub(super) stats: Value,
}

impl Sample {
    pub(super) async fn fetch(operator: &OperatorContext) -> Result<Self, CliError> {
        let (status, stats) =
            tokio::try_join!(operator.call(ApiCall::new(&STATUS, &[])), operator.call(ApiCall::new(&STATS, &[])))?;
        Ok(Self { taken_at: Instant::now(), status, stats })
    }

    /// Returns a node's metrics as pairs of name and value.
    fn node_metrics(&self, node: u64) -> impl Iterator<Item = (&str, f64)> {
        let node = array_field(&self.stats, "nodes")
            .iter()
            .find(move |entry| entry.get("node").and_then(Value::as_u64) == Some(node));
        let stats = node.and_then(|node| node.get("figures")?.as_object());
        stats.into_iter().flatten().filter_map(|(name, value)| Some((name.as_str(), value.as_f64()?)))
    }

    pub(super) fn metric(&self, node: u64, name: &str) -> Option<f64> {
        self.node_metrics(node).find(|(candidate, _)| *candidate == name).map(|(_, value)| value)
    }
}

/// Two consecutive samples.
#[derive(Clone, Copy)]
pub(super) struct SampleInterval<'a> {
    pub(super) previous: &'a Sample,
    pub(super) current: &'a Sample,
}

impl SampleInterval<'_> {
    /// Returns the increase of a node's counter, by labels. Counts from zero if the node restarted in between.
    fn increases<'b>(&'b self, node: u64, metric: &'b str) -> impl Iterator<Item = (&'b str, f64)> + 'b {
        self.current.node_metrics(node).filter_map(move |(name, value)| {
            let labels = name.strip_prefix(metric)?;
            let labels = labels.strip_prefix(' ').or_else(|| labels.is_empty().then_some(""))?;
            let previous = self.previous.metric(node, name).filter(|previous| *previous <= value).unwrap_or_default();
            Some((labels, value - previous))
        })
    }

    /// Returns the per-second rate of a node's counter, by labels.
    pub(super) fn rates<'b>(&'b self, node: u64, metric: &'b str) -> impl Iterator<Item = (&'b str, f64)> + 'b {
        let seconds = (self.current.taken_at - self.previous.taken_at).as_secs_f64().max(f64::EPSILON);
        self.increases(node, metric).map(move |(labels, increase)| (labels, increase / seconds))
    }

    /// Returns the upper bound of the bucket that holds the given quantile of a node's histogram. Returns `None` if
    /// nothing was observed, or if the quantile is above all finite bounds.
    pub(super) fn quantile(&self, node: u64, metric: &str, quantile: f64) -> Option<f64> {
        let buckets =
            self.increases(node, metric).filter_map(|(bound, count)| Some((bound.parse::<f64>().ok()?, count)));
        let mut buckets: Vec<(f64, f64)> = buckets.collect();
        buckets.sort_by(|entry, other| entry.0.total_cmp(&other.0));
        let total = buckets.last().map(|(_, count)| *count).filter(|count| *count > 0.0)?;
        let (bound, _) = buckets.into_iter().find(|(_, count)| *count >= total * quantile)?;
        bound.is_finite().then_some(bound)
    }
}
