//! Samples of the nodes' metrics, and the differences between two samples.

use std::time::Instant;

use serde_json::Value;
use woad_admin_api::cluster::{FIGURES, STATUS};

use super::Operator;
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::list;

pub(super) struct Look {
    pub(super) at: Instant,
    pub(super) status: Value,
    pub(super) figures: Value,
}

impl Look {
    pub(super) async fn take(operator: &Operator) -> Result<Self, Failure> {
        let (status, figures) =
            tokio::try_join!(operator.call(Call::ask(&STATUS, &[])), operator.call(Call::ask(&FIGURES, &[])))?;
        Ok(Self { at: Instant::now(), status, figures })
    }

    /// Returns a node's metrics as pairs of name and value.
    fn of(&self, node: u64) -> impl Iterator<Item = (&str, f64)> {
        let node =
            list(&self.figures, "nodes").iter().find(move |one| one.get("node").and_then(Value::as_u64) == Some(node));
        let figures = node.and_then(|node| node.get("figures")?.as_object());
        figures.into_iter().flatten().filter_map(|(name, value)| Some((name.as_str(), value.as_f64()?)))
    }

    pub(super) fn figure(&self, node: u64, name: &str) -> Option<f64> {
        self.of(node).find(|(known, _)| *known == name).map(|(_, value)| value)
    }
}

/// Two consecutive samples.
#[derive(Clone, Copy)]
pub(super) struct Between<'a> {
    pub(super) before: &'a Look,
    pub(super) now: &'a Look,
}

impl Between<'_> {
    /// Returns the increase of a node's counter, by labels. Counts from zero if the node restarted in between.
    fn grown<'b>(&'b self, node: u64, metric: &'b str) -> impl Iterator<Item = (&'b str, f64)> + 'b {
        self.now.of(node).filter_map(move |(name, value)| {
            let labels = name.strip_prefix(metric)?;
            let labels = labels.strip_prefix(' ').or_else(|| labels.is_empty().then_some(""))?;
            let before = self.before.figure(node, name).filter(|before| *before <= value).unwrap_or_default();
            Some((labels, value - before))
        })
    }

    /// Returns the per-second rate of a node's counter, by labels.
    pub(super) fn rates<'b>(&'b self, node: u64, metric: &'b str) -> impl Iterator<Item = (&'b str, f64)> + 'b {
        let seconds = (self.now.at - self.before.at).as_secs_f64().max(f64::EPSILON);
        self.grown(node, metric).map(move |(labels, grown)| (labels, grown / seconds))
    }

    /// Returns the upper bound of the bucket that holds the given quantile of a node's histogram. Returns `None` if
    /// nothing was observed, or if the quantile is above all finite bounds.
    pub(super) fn quantile(&self, node: u64, metric: &str, share: f64) -> Option<f64> {
        let buckets = self.grown(node, metric).filter_map(|(bound, count)| Some((bound.parse::<f64>().ok()?, count)));
        let mut buckets: Vec<(f64, f64)> = buckets.collect();
        buckets.sort_by(|one, other| one.0.total_cmp(&other.0));
        let all = buckets.last().map(|(_, count)| *count).filter(|count| *count > 0.0)?;
        let (bound, _) = buckets.into_iter().find(|(_, count)| *count >= all * share)?;
        bound.is_finite().then_some(bound)
    }
}
