//! Metrics of agreement rounds.

use prometheus::core::Collector;
use prometheus::{Gauge, IntGauge};

/// Agreement metrics, as seen by this node.
#[derive(Clone)]
pub(crate) struct AgreementMetrics {
    pub(super) mismatch: IntGauge,
    pub(super) seconds: Gauge,
    pub(super) verified_index: IntGauge,
    pub(super) verified_time: Gauge,
    pub(super) quarantined: IntGauge,
}

impl AgreementMetrics {
    pub(crate) fn new() -> prometheus::Result<Self> {
        Ok(Self {
            mismatch: IntGauge::new(
                "woad_state_hash_mismatch",
                "Whether the latest comparison found that replicas differ, or that a replica could not read its state.",
            )?,
            seconds: Gauge::new("woad_state_hash_seconds", "How long this node last took to read and hash its state.")?,
            verified_index: IntGauge::new(
                "woad_state_hash_verified_index",
                "The latest log index at which the replicas were found equal; 0 if none yet.",
            )?,
            verified_time: Gauge::new(
                "woad_state_hash_verified_timestamp_seconds",
                "Cluster time at which the latest successful comparison started, in Unix seconds; 0 if none yet.",
            )?,
            quarantined: IntGauge::new(
                "woad_quarantined",
                "Whether this node is permanently out of service (quarantined) because its state differs from the \
                 majority's or cannot be read.",
            )?,
        })
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.mismatch.clone()),
            Box::new(self.seconds.clone()),
            Box::new(self.verified_index.clone()),
            Box::new(self.verified_time.clone()),
            Box::new(self.quarantined.clone()),
        ]
    }
}
