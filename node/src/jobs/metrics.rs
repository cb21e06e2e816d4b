//! Job metrics.

use prometheus::core::Collector;
use prometheus::{IntCounterVec, Opts};
use woad_identity::RealmId;

use super::backpressure::BackpressureTracker;
use super::realm_gauge::RealmGauge;
use super::{JOBS, OutboxMetrics};

/// The metrics of all background jobs.
#[derive(Clone, Debug)]
pub struct JobMetrics {
    steps: IntCounterVec,
    pub(super) backpressure: BackpressureTracker,
    pub(super) pending_deletions: RealmGauge,
    pub(super) expiring_certificates: RealmGauge,
    pub(super) expiries_awaiting_approval: RealmGauge,
    pub(super) reviews_held: RealmGauge,
    pub(super) source_warnings: RealmGauge,
    pub(super) saml_warnings: RealmGauge,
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
        let pending_deletions = RealmGauge::new(
            "woad_user_deletions_pending",
            "Deleted users whose records are not yet fully removed; counted by the leader, 0 elsewhere.",
        )?;
        let expiring_certificates = RealmGauge::new(
            "woad_certificates_ending",
            "Certificates linked to users that expire within 30 days or expired in the last 30; counted once a \
             day by the leader, 0 elsewhere.",
        )?;
        let expiries_awaiting_approval = RealmGauge::new(
            "woad_ends_waiting",
            "Users and clients whose suspension or removal awaits approval because too many are due at the same \
             time; counted by the leader, 0 elsewhere.",
        )?;
        let reviews_held = RealmGauge::new(
            "woad_reviews_held",
            "Access reviews whose revocations await an administrator's approval; counted by the leader, 0 elsewhere.",
        )?;
        let source_warnings = RealmGauge::new(
            "woad_identity_manager_warnings",
            "Identity source warnings: secrets, keys and certificates that expire within 30 days, and \
             synchronisations that failed or await approval; counted by the leader, 0 elsewhere.",
        )?;
        let saml_warnings = RealmGauge::new(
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
        let job_collectors: [Box<dyn Collector>; 2] =
            [Box::new(self.steps.clone()), Box::new(self.backpressure.gauge.clone())];
        let gauges = self.realm_gauges().map(|sum| Box::new(sum.gauge.clone()) as Box<dyn Collector>);
        job_collectors.into_iter().chain(gauges).chain(self.outbox.collectors()).collect()
    }

    const fn realm_gauges(&self) -> [&RealmGauge; 6] {
        [
            &self.pending_deletions,
            &self.expiring_certificates,
            &self.expiries_awaiting_approval,
            &self.reviews_held,
            &self.source_warnings,
            &self.saml_warnings,
        ]
    }

    /// Removes a deleted realm from all gauges.
    pub(super) fn forget_realm(&self, realm: &RealmId) {
        for job in JOBS {
            self.backpressure.set(job.name, realm, false);
        }
        for gauge in self.realm_gauges() {
            gauge.set(realm, 0);
        }
    }

    pub(super) fn record_step(&self, job: &str, outcome: &str) {
        self.steps.with_label_values(&[job, outcome]).inc();
    }

    /// Resets the gauges that only the leader maintains.
    pub(super) fn reset_leader_gauges(&self) {
        self.backpressure.clear();
        self.realm_gauges().into_iter().for_each(RealmGauge::clear);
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
