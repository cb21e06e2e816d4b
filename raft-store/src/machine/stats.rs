//! Metrics for applied entries and snapshots.

use prometheus::core::Collector;
use prometheus::{Counter, IntCounter};

/// Counters since this process started.
pub(crate) struct ApplyStats {
    pub(crate) entries: IntCounter,
    pub(crate) batches: IntCounter,
    pub(crate) seconds: Counter,
    pub(crate) bytes: IntCounter,
    pub(crate) guards: IntCounter,
    pub(crate) conflicts: IntCounter,
    pub(crate) duplicates: IntCounter,
    pub(crate) poisoned: IntCounter,
    pub(crate) snapshots_built: IntCounter,
    pub(crate) snapshots_installed: IntCounter,
}

impl ApplyStats {
    pub(crate) fn new() -> prometheus::Result<Self> {
        let counter = |name: &str, help: &str| IntCounter::new(name, help);
        Ok(Self {
            entries: counter("woad_apply_entries_total", "Transactions applied.")?,
            batches: counter("woad_apply_batches_total", "Write batches produced by applying entries.")?,
            seconds: Counter::new("woad_apply_seconds_total", "Time spent applying entries.")?,
            bytes: counter("woad_apply_bytes_total", "Bytes of transactions applied.")?,
            guards: counter(
                "woad_apply_guards_total",
                "Conflict checks (one per read of a transaction) performed while applying log entries.",
            )?,
            conflicts: counter("woad_apply_conflicts_total", "Transactions that conflicted with a concurrent change.")?,
            duplicates: counter(
                "woad_dedup_hits_total",
                "Resent transactions that were recognised as duplicates and not applied again.",
            )?,
            poisoned: counter("woad_apply_poisoned_total", "Log entries that could not be decoded and had no effect.")?,
            snapshots_built: counter("woad_snapshot_builds_total", "Snapshots built.")?,
            snapshots_installed: counter("woad_snapshot_installs_total", "Snapshots installed.")?,
        })
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.entries.clone()),
            Box::new(self.batches.clone()),
            Box::new(self.seconds.clone()),
            Box::new(self.bytes.clone()),
            Box::new(self.guards.clone()),
            Box::new(self.conflicts.clone()),
            Box::new(self.duplicates.clone()),
            Box::new(self.poisoned.clone()),
            Box::new(self.snapshots_built.clone()),
            Box::new(self.snapshots_installed.clone()),
        ]
    }
}
