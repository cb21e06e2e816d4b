//! Samples of a node's `/metrics`, for comparing before and after a run.

use std::collections::HashMap;

use woad_tests::Node;

/// Metric values by name, summed over all labels.
#[derive(Clone, Debug, Default)]
pub(crate) struct MetricsSample(HashMap<String, f64>);

impl MetricsSample {
    /// Fetches a node's metrics.
    pub(crate) async fn scrape(node: &Node) -> anyhow::Result<Self> {
        Ok(Self::parse(&node.admin.get("/metrics").await?.expect_status(200)?.body))
    }

    fn parse(text: &str) -> Self {
        let mut values: HashMap<String, f64> = HashMap::new();
        for line in text.lines().filter(|line| !line.starts_with('#')) {
            let Some((name, value)) = line.rsplit_once(' ') else { continue };
            let (Some(name), Ok(value)) = (name.split('{').next(), value.parse::<f64>()) else { continue };
            *values.entry(name.to_owned()).or_default() += value;
        }
        Self(values)
    }

    /// Returns a metric's value, if it is present.
    pub(crate) fn get(&self, name: &str) -> Option<f64> {
        self.0.get(name).copied()
    }

    /// Returns the increase of a value since an earlier sample, or `NaN` if it is missing.
    pub(crate) fn delta_since(&self, before: &Self, name: &str) -> f64 {
        match (self.0.get(name), before.0.get(name)) {
            (Some(now), Some(then)) => now - then,
            _ => f64::NAN,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_with_labels_are_summed() {
        let before = MetricsSample::parse("# HELP a b\na{x=\"1\"} 1\na{x=\"2\"} 2\nb_sum 0.5\n");
        let after = MetricsSample::parse("a{x=\"1\"} 5\na{x=\"2\"} 2\nb_sum 2\n");
        assert!((after.delta_since(&before, "a") - 4.0).abs() < 1e-9);
        assert!((after.delta_since(&before, "b_sum") - 1.5).abs() < 1e-9);
        assert!(after.delta_since(&before, "c").is_nan());
    }
}
