//! VOMS metrics.

use prometheus::core::Collector;
use prometheus::{IntCounterVec, Opts};

use crate::{Dialect, Reason};

/// The counters for all VOs. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Metrics {
    answers: IntCounterVec,
    certificates: IntCounterVec,
}

impl Metrics {
    /// Creates the counters.
    ///
    /// # Errors
    /// Never in practice, since the names are constants; the `Result` comes from the library.
    pub fn new() -> prometheus::Result<Self> {
        let answers =
            "Requests to VOMS listeners, by VO, protocol and outcome: issued, members, or the reason for the \
             rejection.";
        let answers =
            IntCounterVec::new(Opts::new("woad_voms_requests_total", answers), &["vo", "protocol", "outcome"])?;
        let refused = "Client certificates that were rejected, by reason.";
        let refused = Opts::new("woad_client_certificates_refused_total", refused);
        Ok(Self { answers, certificates: IntCounterVec::new(refused, &["reason"])? })
    }

    /// Returns the collectors to add to a registry.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![Box::new(self.answers.clone()), Box::new(self.certificates.clone())]
    }

    pub(crate) fn issued(&self, vo: &str, dialect: Dialect) {
        self.answer(vo, dialect, "issued");
    }

    pub(crate) fn listed(&self, vo: &str, dialect: Dialect) {
        self.answer(vo, dialect, "members");
    }

    pub(crate) fn refused(&self, vo: &str, dialect: Dialect, reason: Reason) {
        self.answer(vo, dialect, reason.outcome());
    }

    /// Counts a rejected client certificate. `reason` is one of the few values that
    /// [`reason`](woad_grid_certificates::Refused::reason) returns.
    pub fn certificate_refused(&self, reason: &'static str) {
        self.certificates.with_label_values(&[reason]).inc();
    }

    fn answer(&self, vo: &str, dialect: Dialect, outcome: &str) {
        self.answers.with_label_values(&[vo, dialect.protocol(), outcome]).inc();
    }
}
