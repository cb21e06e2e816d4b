//! Admits fewer requests while memory is short.

use std::sync::Arc;
use std::time::Duration;

use prometheus::IntGauge;
use prometheus::core::Collector;
use woad_http::LoadShedder;

use super::memory_used;

/// The interval at which memory use is sampled.
pub const SAMPLE_INTERVAL: Duration = Duration::from_millis(200);
/// Up to this percentage of the memory limit, the full configured load is admitted.
pub const SOFT_PERCENT: u64 = 70;
/// From this percentage of the memory limit upwards, only the minimum load is admitted.
pub const HARD_PERCENT: u64 = 90;

/// Gauges for this process's memory limit and usage.
#[derive(Clone, Debug)]
pub struct MemoryMetrics {
    limit: IntGauge,
    used: IntGauge,
}

impl MemoryMetrics {
    /// Creates the metrics with zero values.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let limit = IntGauge::new("woad_memory_limit_bytes", "Memory that this process may use.")?;
        let used = IntGauge::new("woad_memory_used_bytes", "Anonymous resident memory that this process uses.")?;
        Ok(Self { limit, used })
    }

    /// Returns the collectors to register.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![Box::new(self.limit.clone()), Box::new(self.used.clone())]
    }
}

/// Returns the share of the configured load to admit, in thousandths.
fn admitted_per_mille(used: u64, limit: u64) -> u64 {
    let soft = limit / 100 * SOFT_PERCENT;
    let hard = limit / 100 * HARD_PERCENT;
    (hard.saturating_sub(used)).saturating_mul(1000) / (hard - soft).max(1)
}

/// Samples memory use and adjusts the admitted load, until the future is dropped.
pub async fn watch(load: Arc<LoadShedder>, limit: u64, metrics: MemoryMetrics) {
    metrics.limit.set(i64::try_from(limit).unwrap_or(i64::MAX));
    let mut ticks = tokio::time::interval(SAMPLE_INTERVAL);
    let mut is_short = false;
    loop {
        ticks.tick().await;
        let Some(used) = memory_used() else { return };
        metrics.used.set(i64::try_from(used).unwrap_or(i64::MAX));
        let admitted = admitted_per_mille(used, limit);
        load.set_capacity(usize::try_from(admitted).unwrap_or(usize::MAX));
        if is_short != (admitted < 1000) {
            is_short = !is_short;
            if is_short {
                tracing::warn!(used, limit, "memory is low: admitting fewer requests");
            } else {
                tracing::info!(used, limit, "memory is no longer low");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::admitted_per_mille;

    #[test]
    fn fewer_requests_are_admitted_as_memory_runs_short() {
        for (used, expected) in [(0, 2000..=u64::MAX), (70, 1000..=1000), (80, 500..=500), (90, 0..=0), (200, 0..=0)] {
            let admitted = admitted_per_mille(used * 1_000_000, 100_000_000);
            assert!(expected.contains(&admitted), "{used}: {admitted}");
        }
    }
}
