//! Writes committed audit events to the log. Their JSON is produced by the domain layer.

use std::sync::Arc;

use raft_store_core::AuditObserver;
use tracing::Level;
use woad_identity::events::audit;

/// The log target of audit lines. Their message is a JSON object with the whole event.
pub(super) const TARGET: &str = "woad::audit";

/// Returns an observer that logs each audit event that this node commits. The commit does not wait for the line to be
/// written: it goes into the same buffer as all other lines.
#[must_use]
pub fn observer() -> Arc<AuditObserver> {
    Arc::new(|evaluated| {
        if !tracing::enabled!(target: TARGET, Level::INFO) {
            return Box::new(|_| ());
        }
        let lines = audit::build_log_lines(evaluated);
        Box::new(move |commit| {
            for line in lines {
                tracing::info!(target: TARGET, "{}", line.into_json(commit));
            }
        })
    })
}
