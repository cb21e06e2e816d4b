//! Scheduled and on-demand backups of the cluster, created by this node.

mod drill;
mod full;
mod log_end;
mod log_shipping;
mod metrics;
mod pack;
mod runner;
mod scheduler;
mod status;
mod target;
mod target_probe;
#[cfg(test)]
pub(crate) mod testing;
mod timetable;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use data_encoding::HEXLOWER;
use raft_store::Watermarks;
use raft_store::backup::BackupSource;
use raft_store_core::StoreRequest;
use raft_store_core::cluster::ClusterControl;
use raft_store_core::health::HealthFinding;
use raft_store_core::store::BoxFuture;
use woad_admin::BackupStatus;
use woad_admin::{BackupError, BackupStream};
use woad_backup::AgeRecipient;
use woad_identity::cluster_settings::BackupSchedule;
use zeroize::Zeroizing;

use crate::store::{ClusterMember, StoreOptions};
use status::StatusBoard;
use target_probe::ProbeCache;

pub use metrics::BackupMetrics;
pub(crate) use pack::run_low_priority;
pub use scheduler::BackupScheduler;
pub(crate) use target::{BackupTargetError, open as open_without_marker, open_target};

/// Creates backups from the node's own store.
pub struct BackupService {
    source: BackupSource,
    status_board: Arc<StatusBoard>,
    probes: ProbeCache,
    data_dir: PathBuf,
    watermarks: Watermarks,
}

impl BackupService {
    /// Creates the service without starting any work.
    #[must_use]
    pub fn new(source: BackupSource, options: &StoreOptions) -> Self {
        let data_dir = options.data_dir.clone();
        let watermarks = options.watermarks;
        Self { source, status_board: Arc::default(), probes: ProbeCache::default(), data_dir, watermarks }
    }

    /// Starts the scheduler, which follows the backup schedule in the cluster settings until it is dropped.
    ///
    /// # Errors
    /// When the scheduler's threads cannot be spawned.
    pub fn start_scheduler(
        &self,
        member: Arc<dyn ClusterMember>,
        metrics: BackupMetrics,
    ) -> std::io::Result<BackupScheduler> {
        self.remove_drill_dir();
        BackupScheduler::start(member, self.source.clone(), Arc::clone(&self.status_board), metrics)
    }

    /// Returns the backup problems that need an operator's attention.
    #[must_use]
    pub fn findings(&self) -> Vec<HealthFinding> {
        self.status_board.get().map_or_default(|status| status::findings(&status))
    }

    /// Returns the backup status as JSON for other nodes, if this node runs the schedule.
    #[must_use]
    pub fn status_for_peers(&self) -> Option<String> {
        let is_own = self.status_board.is_local.load(Ordering::Relaxed);
        serde_json::to_string(&self.status_board.get().filter(|_| is_own)?).ok()
    }

    /// Returns what this node sees at a backup target, for another node. The first call only starts the probe.
    #[must_use]
    pub fn probe_target(&self, query: &str) -> Option<String> {
        self.probes.respond(query)
    }

    async fn start_backup(&self, request: &StoreRequest, recipients: &[String]) -> Result<BackupStream, BackupError> {
        let parse = |text: &String| {
            text.parse::<AgeRecipient>()
                .map_err(|error| BackupError::InvalidRecipient(format!("recipient {text:?}: {error}")))
        };
        let recipients: Vec<AgeRecipient> = recipients.iter().map(parse).collect::<Result<_, _>>()?;
        let keys = target::key_ring(&self.source).map_err(|_| BackupError::Sealed)?;
        let state = self.source.copy_state(request).await?;
        Ok(pack::into_stream(pack::start(state, keys, recipients)))
    }
}

impl woad_admin::BackupService for BackupService {
    fn create<'a>(
        &'a self,
        request: &'a StoreRequest,
        recipients: &'a [String],
    ) -> BoxFuture<'a, Result<BackupStream, BackupError>> {
        Box::pin(self.start_backup(request, recipients))
    }

    fn status(&self) -> Option<BackupStatus> {
        self.status_board.get()
    }

    fn verify_target<'a>(
        &'a self,
        control: &'a dyn ClusterControl,
        schedule: &'a BackupSchedule,
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(target_probe::ensure_shared(control, schedule))
    }

    fn keys(&self) -> Option<Vec<Zeroizing<String>>> {
        let secrets = self.source.secrets()?;
        Some(secrets.iter().map(|secret| Zeroizing::new(HEXLOWER.encode(secret.as_ref()))).collect())
    }
}
