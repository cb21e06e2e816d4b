//! The nodes' figures at one moment, and the differences to an earlier one.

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

    /// A node's figures by name.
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

/// Two looks, one after the other.
#[derive(Clone, Copy)]
pub(super) struct Between<'a> {
    pub(super) before: &'a Look,
    pub(super) now: &'a Look,
}

impl Between<'_> {
    /// How much a counter of a node has grown: from zero, if the node has started meanwhile.
    fn grown<'b>(&'b self, node: u64, metric: &'b str) -> impl Iterator<Item = (&'b str, f64)> + 'b {
        self.now.of(node).filter_map(move |(name, value)| {
            let labels = name.strip_prefix(metric)?;
            let labels = labels.strip_prefix(' ').or_else(|| labels.is_empty().then_some(""))?;
            let before = self.before.figure(node, name).filter(|before| *before <= value).unwrap_or_default();
            Some((labels, value - before))
        })
    }

    /// The same a second, by labels.
    pub(super) fn rates<'b>(&'b self, node: u64, metric: &'b str) -> impl Iterator<Item = (&'b str, f64)> + 'b {
        let seconds = (self.now.at - self.before.at).as_secs_f64().max(f64::EPSILON);
        self.grown(node, metric).map(move |(labels, grown)| (labels, grown / seconds))
    }

    /// The bound below which this share of what a histogram of a node counted lies; `None`: it counted nothing, or it lies
    /// above all bounds.
    pub(super) fn quantile(&self, node: u64, metric: &str, share: f64) -> Option<f64> {
        let buckets = self.grown(node, metric).filter_map(|(bound, count)| Some((bound.parse::<f64>().ok()?, count)));
        let mut buckets: Vec<(f64, f64)> = buckets.collect();
        buckets.sort_by(|one, other| one.0.total_cmp(&other.0));
        let all = buckets.last().map(|(_, count)| *count).filter(|count| *count > 0.0)?;
        let (bound, _) = buckets.into_iter().find(|(_, count)| *count >= all * share)?;
        bound.is_finite().then_some(bound)
    }
}
