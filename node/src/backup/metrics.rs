//! Backup metrics.

use prometheus::core::Collector;
use prometheus::{IntGauge, IntGaugeVec, Opts};
use woad_admin::BackupStatus;

/// Metrics of the backup schedule, with the same values on every node.
#[derive(Clone, Debug)]
pub struct BackupMetrics {
    verified_timestamp: IntGauge,
    saved_timestamp: IntGauge,
    failing: IntGaugeVec,
    drill_timestamp: IntGauge,
    not_proven: IntGauge,
}

impl BackupMetrics {
    /// Creates the metrics with zero values.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let verified_timestamp = IntGauge::new(
            "woad_backup_verified_timestamp_seconds",
            "Unix time of the state in the latest backup that was read back and verified; 0 if there is none.",
        )?;
        let saved_timestamp = IntGauge::new(
            "woad_backup_saved_timestamp_seconds",
            "Unix time up to which all writes are backed up; 0 if none are. Later writes exist only on the nodes.",
        )?;
        let failing = Opts::new(
            "woad_backup_failing",
            "1 while full backups (`what` is `backup`), continuous log backups (`what` is `log`) or the work on an \
             audit archive (`what` is `audit_archive`) are failing.",
        );
        let failing = IntGaugeVec::new(failing, &["what"])?;
        let drill_timestamp = IntGauge::new(
            "woad_backup_drilled_timestamp_seconds",
            "Unix time at which the cluster's last successful restore drill finished; 0 if never.",
        )?;
        let not_proven = IntGauge::new(
            "woad_backup_not_proven",
            "1 if the last restore drill failed, or if none has finished for twice the configured interval.",
        )?;
        let metrics = Self { verified_timestamp, saved_timestamp, failing, drill_timestamp, not_proven };
        metrics.update(None);
        metrics.set_archive_failing(false);
        Ok(metrics)
    }

    /// Returns the collectors to register.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.verified_timestamp.clone()),
            Box::new(self.saved_timestamp.clone()),
            Box::new(self.failing.clone()),
            Box::new(self.drill_timestamp.clone()),
            Box::new(self.not_proven.clone()),
        ]
    }

    pub(super) fn set_archive_failing(&self, is_failing: bool) {
        self.failing.with_label_values(&["audit_archive"]).set(is_failing.into());
    }

    pub(super) fn update(&self, status: Option<&BackupStatus>) {
        let to_seconds = |ms: Option<u64>| i64::try_from(ms.unwrap_or_default() / 1000).unwrap_or(i64::MAX);
        self.verified_timestamp.set(to_seconds(status.and_then(|status| status.verified_ms)));
        self.saved_timestamp.set(to_seconds(status.and_then(|status| status.complete_ms)));
        self.drill_timestamp.set(to_seconds(status.and_then(|status| status.drilled_ms)));
        let has_error = |error_of: fn(&BackupStatus) -> &str| status.is_some_and(|status| !error_of(status).is_empty());
        self.failing.with_label_values(&["backup"]).set(has_error(|status| &status.backup_error).into());
        self.not_proven.set(has_error(|status| &status.drill_error).into());
        self.failing.with_label_values(&["log"]).set(has_error(|status| &status.log_error).into());
    }
}
