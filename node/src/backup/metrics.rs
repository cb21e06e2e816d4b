//! Backup metrics.

use prometheus::core::Collector;
use prometheus::{IntGauge, IntGaugeVec, Opts};
use woad_admin::BackupStatus;

/// Metrics of the backup schedule, with the same values on every node.
#[derive(Clone, Debug)]
pub struct BackupMetrics {
    verified: IntGauge,
    saved: IntGauge,
    failing: IntGaugeVec,
    drilled: IntGauge,
    not_proven: IntGauge,
}

impl BackupMetrics {
    /// Creates the metrics with zero values.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let verified = IntGauge::new(
            "woad_backup_verified_timestamp_seconds",
            "Unix time of the state in the latest backup that was read back and verified; 0 if there is none.",
        )?;
        let saved = IntGauge::new(
            "woad_backup_saved_timestamp_seconds",
            "Unix time up to which all writes are backed up; 0 if none are. Later writes exist only on the nodes.",
        )?;
        let failing = Opts::new(
            "woad_backup_failing",
            "1 while full backups (`what` is `backup`) or continuous log backups (`what` is `log`) are failing.",
        );
        let failing = IntGaugeVec::new(failing, &["what"])?;
        let drilled = IntGauge::new(
            "woad_backup_drilled_timestamp_seconds",
            "Unix time at which the cluster's last successful restore drill finished; 0 if never.",
        )?;
        let not_proven = IntGauge::new(
            "woad_backup_not_proven",
            "1 if the last restore drill failed, or if none has finished for twice the configured interval.",
        )?;
        let metrics = Self { verified, saved, failing, drilled, not_proven };
        metrics.update(None);
        Ok(metrics)
    }

    /// Returns the collectors to register.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.verified.clone()),
            Box::new(self.saved.clone()),
            Box::new(self.failing.clone()),
            Box::new(self.drilled.clone()),
            Box::new(self.not_proven.clone()),
        ]
    }

    pub(super) fn update(&self, status: Option<&BackupStatus>) {
        let to_seconds = |ms: Option<u64>| i64::try_from(ms.unwrap_or_default() / 1000).unwrap_or(i64::MAX);
        self.verified.set(to_seconds(status.and_then(|status| status.verified_ms)));
        self.saved.set(to_seconds(status.and_then(|status| status.complete_ms)));
        self.drilled.set(to_seconds(status.and_then(|status| status.drilled_ms)));
        let has_error = |error_of: fn(&BackupStatus) -> &str| status.is_some_and(|status| !error_of(status).is_empty());
        self.failing.with_label_values(&["backup"]).set(has_error(|status| &status.backup_fault).into());
        self.not_proven.set(has_error(|status| &status.drill_fault).into());
        self.failing.with_label_values(&["log"]).set(has_error(|status| &status.log_fault).into());
    }
}
