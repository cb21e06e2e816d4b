//! VOMS metrics.

use prometheus::core::Collector;
use prometheus::{IntCounterVec, Opts};

use crate::{Dialect, VomsErrorCode};

/// The counters for all VOs. Cheap to clone.
#[derive(Clone, Debug)]
pub struct VomsMetrics {
    requests: IntCounterVec,
    rejected_certificates: IntCounterVec,
}

impl VomsMetrics {
    /// Creates the counters.
    ///
    /// # Errors
    /// Never in practice, since the names are constants; the `Result` comes from the library.
    pub fn new() -> prometheus::Result<Self> {
        let requests = "Requests to VOMS listeners, by VO, protocol and outcome: issued, members, or the reason for the \
             rejection.";
        let requests =
            IntCounterVec::new(Opts::new("woad_voms_requests_total", requests), &["vo", "protocol", "outcome"])?;
        let rejected = "Client certificates that were rejected, by reason.";
        let rejected = Opts::new("woad_client_certificates_refused_total", rejected);
        Ok(Self { requests, rejected_certificates: IntCounterVec::new(rejected, &["reason"])? })
    }

    /// Returns the collectors to add to a registry.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![Box::new(self.requests.clone()), Box::new(self.rejected_certificates.clone())]
    }

    pub(crate) fn record_issued(&self, vo: &str, dialect: Dialect) {
        self.record_request(vo, dialect, "issued");
    }

    pub(crate) fn record_listed(&self, vo: &str, dialect: Dialect) {
        self.record_request(vo, dialect, "members");
    }

    pub(crate) fn record_rejected(&self, vo: &str, dialect: Dialect, reason: VomsErrorCode) {
        self.record_request(vo, dialect, reason.outcome());
    }

    /// Counts a rejected client certificate. `reason` is one of the few values that
    /// [`code`](woad_grid_certificates::CertificateValidationError::reason) returns.
    pub fn record_certificate_rejected(&self, reason: &'static str) {
        self.rejected_certificates.with_label_values(&[reason]).inc();
    }

    fn record_request(&self, vo: &str, dialect: Dialect, outcome: &str) {
        self.requests.with_label_values(&[vo, dialect.protocol(), outcome]).inc();
    }
}
