//! The store's metrics.

mod collector;
mod store_metrics;

pub(crate) use collector::CollectorSource;
pub use collector::StoreCollector;
pub use store_metrics::{StoreMetrics, describe_metrics};

use prometheus::{IntCounterVec, Opts};

/// Counts failed RPCs by peer and kind.
pub struct PeerFailureCounter(IntCounterVec);

impl PeerFailureCounter {
    pub(crate) fn new() -> prometheus::Result<Self> {
        let opts = Opts::new("woad_rpc_failures_total", "Failed RPCs to peers, by peer and kind.");
        IntCounterVec::new(opts, &["peer", "kind"]).map(Self)
    }

    pub(crate) fn record(&self, peer: u64, kind: &str) {
        self.0.with_label_values(&[&peer.to_string(), kind]).inc();
    }

    pub(crate) fn collector(&self) -> Box<dyn prometheus::core::Collector> {
        Box::new(self.0.clone())
    }
}
