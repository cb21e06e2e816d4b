//! Metrics of a connection limiter.

use prometheus::core::Collector;
use prometheus::{IntCounterVec, IntGauge, Opts};

/// Connection metrics for one kind of listener.
#[derive(Clone, Debug)]
pub struct DoorMetrics {
    pub(crate) open: IntGauge,
    pub(crate) accepted: prometheus::IntCounter,
    pub(crate) refused: IntCounterVec,
    pub(crate) closed: IntCounterVec,
}

/// Values of the `reason` label for rejected connections.
pub(crate) const REFUSALS: [&str; 3] = ["source", "full", "system"];
/// Values of the `reason` label for connections closed by this node.
pub(crate) const CLOSURES: [&str; 6] = ["fresh", "idle", "slow", "handshake", "flood", "proxy_protocol"];

impl DoorMetrics {
    /// Creates the metrics for the listeners with the given name, all set to zero.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new(listener: &str) -> prometheus::Result<Self> {
        let named = |name: &str, help: &str| Opts::new(name, help).const_label("listener", listener);
        let open = IntGauge::with_opts(named("woad_connections_open", "Open connections, by listener."))?;
        let accepted = prometheus::IntCounter::with_opts(named(
            "woad_connections_accepted_total",
            "Accepted connections, by listener.",
        ))?;
        let help = "Rejected connections, by listener and reason: `source`, the client's address reached its limit; \
            `full`, all connection slots are busy; `system`, out of file descriptors or memory.";
        let refused = IntCounterVec::new(named("woad_connections_refused_total", help), &["reason"])?;
        let help = "Connections closed by this node, by listener and reason: `fresh` or `idle`, evicted for a new \
            connection; `slow`, a request head, request body or response timed out; `handshake`, the TLS handshake \
            timed out; `flood`, too many frames without data; `proxy_protocol`, a trusted proxy sent no valid \
            header.";
        let closed = IntCounterVec::new(named("woad_connections_closed_total", help), &["reason"])?;
        for reason in REFUSALS {
            refused.with_label_values(&[reason]);
        }
        for reason in CLOSURES {
            closed.with_label_values(&[reason]);
        }
        Ok(Self { open, accepted, refused, closed })
    }

    /// Counts a connection that was rejected because the system ran out of file descriptors or memory.
    pub fn system_refused(&self) {
        self.refused.with_label_values(&["system"]).inc();
    }

    /// Counts a connection that was closed because a request head, request body or response took too long.
    pub fn slow(&self) {
        self.closed.with_label_values(&["slow"]).inc();
    }

    /// Counts a connection that was closed because its handshake took too long.
    pub fn slow_handshake(&self) {
        self.closed.with_label_values(&["handshake"]).inc();
    }

    /// Counts a connection that was closed for sending frames that cause work but carry no data.
    pub fn flooded(&self) {
        self.closed.with_label_values(&["flood"]).inc();
    }

    /// Counts a connection that was closed because a trusted proxy did not report the client's address in time.
    pub fn unannounced(&self) {
        self.closed.with_label_values(&["proxy_protocol"]).inc();
    }

    /// Returns the collectors to add to a registry.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.open.clone()),
            Box::new(self.accepted.clone()),
            Box::new(self.refused.clone()),
            Box::new(self.closed.clone()),
        ]
    }
}
