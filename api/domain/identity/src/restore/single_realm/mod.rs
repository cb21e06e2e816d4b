//! Restores one realm into a running cluster, or moves it there from another cluster (ADR 85).
//!
//! `woad restore --realm` runs an ordinary restore on a private copy of the backup, [exports](RealmExporter) the realm
//! from the result and uploads it. Until it [commits](commit_restore) the upload, the realm's data is untouched. From
//! then on the leader replaces the data in [steps](run_restore_step), whatever happens to the command.
//!
//! Imported records get new revisions, so nothing may depend on their old ones. Each table whose records do declares a
//! `TransferRule` that turns this dependency into plain fields.

mod batch;
pub(crate) mod conversions;
mod error;
mod export;
mod import;
mod lineage;
mod realm_filter;
mod record;
pub(crate) mod rule;
mod undone_events;
mod upload;

#[cfg(test)]
mod move_test;
#[cfg(test)]
mod restore_test;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod upload_test;

pub use batch::RealmManifest;
pub use error::RealmRestoreError;
pub use export::{BatchSink, RealmExporter, SourceStates};
pub use import::{RealmRestoreProgress, list_due_restores, run_restore_step};
pub use lineage::{RealmSourceError, check_movable, check_replaceable, check_restorable, next_incarnation};
pub use realm_filter::RealmFilter;
pub use record::{
    RealmRestore, RealmRestorePhase, RealmRestores, StagedBatch, StagedBatches, get_restore, list_running_restores,
};
pub use undone_events::{RestoredHistories, RestoredHistory, list_undone_events};
pub(super) use undone_events::{is_event_undone, list_reapplied_events};
pub use upload::{LEASE_MS, begin_restore, cancel_restore, commit_restore, renew_restore, upload_batch};
