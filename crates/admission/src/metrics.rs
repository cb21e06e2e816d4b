//! Metrics of a connection limiter.

use prometheus::core::Collector;
use prometheus::{IntCounterVec, IntGauge, Opts};

/// Connection metrics for one kind of listener.
#[derive(Clone, Debug)]
pub struct ConnectionMetrics {
    pub(crate) open: IntGauge,
    pub(crate) accepted: prometheus::IntCounter,
    pub(crate) rejected: IntCounterVec,
    pub(crate) closed: IntCounterVec,
}

/// Values of the `reason` label for rejected connections.
pub(crate) const REJECTION_REASONS: [&str; 3] = ["source", "full", "system"];
/// Values of the `reason` label for connections closed by this node.
pub(crate) const CLOSE_REASONS: [&str; 6] = ["fresh", "idle", "slow", "handshake", "flood", "proxy_protocol"];

impl ConnectionMetrics {
    /// Creates the metrics for the listeners with the given name, all set to zero.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new(listener: &str) -> prometheus::Result<Self> {
        let opts = |name: &str, help: &str| Opts::new(name, help).const_label("listener", listener);
        let open = IntGauge::with_opts(opts("woad_connections_open", "Open connections, by listener."))?;
        let accepted = prometheus::IntCounter::with_opts(opts(
            "woad_connections_accepted_total",
            "Accepted connections, by listener.",
        ))?;
        let help = "Rejected connections, by listener and reason: `source`, the client's IP address reached its limit; \
            `full`, all connection slots are busy; `system`, out of file descriptors or memory.";
        let rejected = IntCounterVec::new(opts("woad_connections_refused_total", help), &["reason"])?;
        let help = "Connections closed by this node, by listener and reason: `fresh` or `idle`, evicted for a new \
            connection; `slow`, a request head, request body or response timed out; `handshake`, the TLS handshake \
            timed out; `flood`, too many frames without data; `proxy_protocol`, a trusted proxy sent no valid \
            header.";
        let closed = IntCounterVec::new(opts("woad_connections_closed_total", help), &["reason"])?;
        for reason in REJECTION_REASONS {
            rejected.with_label_values(&[reason]);
        }
        for reason in CLOSE_REASONS {
            closed.with_label_values(&[reason]);
        }
        Ok(Self { open, accepted, rejected, closed })
    }

    /// Counts a connection that was rejected because the system ran out of file descriptors or memory.
    pub fn record_system_rejection(&self) {
        self.rejected.with_label_values(&["system"]).inc();
    }

    /// Counts a connection that was closed because a request head, request body or response took too long.
    pub fn record_timeout(&self) {
        self.closed.with_label_values(&["slow"]).inc();
    }

    /// Counts a connection that was closed because its handshake took too long.
    pub fn record_handshake_timeout(&self) {
        self.closed.with_label_values(&["handshake"]).inc();
    }

    /// Counts a connection that was closed for sending frames that cause work but carry no data.
    pub fn record_frame_flood(&self) {
        self.closed.with_label_values(&["flood"]).inc();
    }

    /// Counts a connection that was closed because a trusted proxy did not report the client's address in time.
    pub fn record_proxy_protocol_error(&self) {
        self.closed.with_label_values(&["proxy_protocol"]).inc();
    }

    /// Returns the collectors to add to a registry.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.open.clone()),
            Box::new(self.accepted.clone()),
            Box::new(self.rejected.clone()),
            Box::new(self.closed.clone()),
        ]
    }
}
