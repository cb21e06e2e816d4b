//! Job metrics.

use prometheus::core::Collector;
use prometheus::{IntCounterVec, IntGauge, Opts};

use super::backpressure::BackpressureTracker;
use super::{JOBS, OutboxMetrics};

/// The metrics of all background jobs.
#[derive(Clone, Debug)]
pub struct JobMetrics {
    steps: IntCounterVec,
    pub(super) backpressure: BackpressureTracker,
    pub(super) pending_deletions: IntGauge,
    pub(super) expiring_certificates: IntGauge,
    pub(super) expiries_awaiting_approval: IntGauge,
    pub(super) reviews_held: IntGauge,
    pub(super) source_warnings: IntGauge,
    pub(super) saml_warnings: IntGauge,
    pub(super) outbox: OutboxMetrics,
}

impl JobMetrics {
    /// Creates the metrics with zero values.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let steps = Opts::new("woad_job_steps_total", "Job steps that this node ran as the leader, by outcome.");
        let steps = IntCounterVec::new(steps, &["job", "outcome"])?;
        for outcome in ["done", "failed"] {
            for job in JOBS {
                steps.with_label_values(&[job.name, outcome]);
            }
        }
        let pending_deletions = IntGauge::new(
            "woad_user_deletions_pending",
            "Deleted users whose records are not yet fully removed; counted by the leader, 0 elsewhere.",
        )?;
        let expiring_certificates = IntGauge::new(
            "woad_certificates_ending",
            "Certificates linked to users that expire within 30 days or expired in the last 30; counted once a \
             day by the leader, 0 elsewhere.",
        )?;
        let expiries_awaiting_approval = IntGauge::new(
            "woad_ends_waiting",
            "Users and clients whose suspension or removal awaits approval because too many are due at the same \
             time; counted by the leader, 0 elsewhere.",
        )?;
        let reviews_held = IntGauge::new(
            "woad_reviews_held",
            "Access reviews whose revocations await an administrator's approval; counted by the leader, 0 elsewhere.",
        )?;
        let source_warnings = IntGauge::new(
            "woad_identity_manager_warnings",
            "Identity source warnings: secrets, keys and certificates that expire within 30 days, and \
             synchronisations that failed or await approval; counted by the leader, 0 elsewhere.",
        )?;
        let saml_warnings = IntGauge::new(
            "woad_saml_warnings",
            "SAML applications whose certificates expire within 30 days or whose metadata cannot be refreshed, and \
             realms whose identity provider certificate expires as soon; counted by the leader, 0 elsewhere.",
        )?;
        Ok(Self {
            steps,
            backpressure: BackpressureTracker::new(JOBS.iter().map(|job| job.name))?,
            pending_deletions,
            expiring_certificates,
            expiries_awaiting_approval,
            reviews_held,
            source_warnings,
            saml_warnings,
            outbox: OutboxMetrics::new()?,
        })
    }

    /// Returns the collectors to register.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        let job_collectors: [Box<dyn Collector>; 8] = [
            Box::new(self.steps.clone()),
            Box::new(self.backpressure.gauge.clone()),
            Box::new(self.pending_deletions.clone()),
            Box::new(self.expiring_certificates.clone()),
            Box::new(self.expiries_awaiting_approval.clone()),
            Box::new(self.reviews_held.clone()),
            Box::new(self.source_warnings.clone()),
            Box::new(self.saml_warnings.clone()),
        ];
        job_collectors.into_iter().chain(self.outbox.collectors()).collect()
    }

    pub(super) fn record_step(&self, job: &str, outcome: &str) {
        self.steps.with_label_values(&[job, outcome]).inc();
    }

    /// Resets the gauges that only the leader maintains.
    pub(super) fn reset_leader_gauges(&self) {
        self.backpressure.clear();
        self.pending_deletions.set(0);
        self.expiring_certificates.set(0);
        self.expiries_awaiting_approval.set(0);
        self.reviews_held.set(0);
        self.source_warnings.set(0);
        self.saml_warnings.set(0);
        self.outbox.reset_counts();
    }

    #[cfg(test)]
    pub(super) fn held_realms(&self, job: &str) -> i64 {
        self.backpressure.gauge.with_label_values(&[job]).get()
    }

    #[cfg(test)]
    pub(super) fn steps(&self, job: &str, outcome: &str) -> u64 {
        self.steps.with_label_values(&[job, outcome]).get()
    }
}
