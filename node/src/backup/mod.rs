//! Scheduled and on-demand backups of the cluster, created by this node.

mod agenda;
mod copy;
mod drill;
mod full;
mod keeper;
mod log_end;
mod metrics;
mod place;
mod runner;
mod ship;
mod sight;
mod status;
#[cfg(test)]
pub(crate) mod testing;

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use data_encoding::HEXLOWER;
use raft_store::Watermarks;
use raft_store::backup::BackupSource;
use raft_store_core::Request;
use raft_store_core::cluster::ClusterControl;
use raft_store_core::health::Finding;
use raft_store_core::store::BoxFuture;
use woad_admin::BackupStatus;
use woad_admin::{BackupError, BackupStream};
use woad_backup::Recipient;
use woad_identity::settings::BackupSchedule;
use zeroize::Zeroizing;

use crate::store::{Member, Options};
use sight::Sights;
use status::Board;

pub use keeper::Keeper;
pub use metrics::BackupMetrics;
pub(crate) use place::{PlaceError, ready as open_place};

/// Creates backups from the node's own store.
pub struct Backups {
    source: BackupSource,
    board: Arc<Board>,
    sights: Sights,
    data: PathBuf,
    watermarks: Watermarks,
}

impl Backups {
    /// Creates the service without starting any work.
    #[must_use]
    pub fn new(source: BackupSource, options: &Options) -> Self {
        let (data, watermarks) = (options.data_dir.clone(), options.watermarks);
        Self { source, board: Arc::default(), sights: Sights::default(), data, watermarks }
    }

    /// Starts the scheduler, which follows the backup schedule in the cluster settings until it is dropped.
    ///
    /// # Errors
    /// When the scheduler's threads cannot be spawned.
    pub fn keep_schedule(&self, member: Arc<dyn Member>, metrics: BackupMetrics) -> std::io::Result<Keeper> {
        self.clear_drill();
        Keeper::start(member, self.source.clone(), Arc::clone(&self.board), metrics)
    }

    /// Returns the backup problems that need an operator's attention.
    #[must_use]
    pub fn findings(&self) -> Vec<Finding> {
        self.board.get().map(|status| status::findings(&status)).unwrap_or_default()
    }

    /// Returns the backup status as JSON for other nodes, if this node runs the schedule.
    #[must_use]
    pub fn told_status(&self) -> Option<String> {
        let is_own = self.board.is_own.load(Ordering::Relaxed);
        serde_json::to_string(&self.board.get().filter(|_| is_own)?).ok()
    }

    /// Returns what this node sees at a backup target, for another node. The first call only starts the probe.
    #[must_use]
    pub fn look_at(&self, place: &str) -> Option<String> {
        self.sights.answer(place)
    }

    async fn begin(&self, request: &Request, recipients: &[String]) -> Result<BackupStream, BackupError> {
        let parse = |text: &String| {
            text.parse::<Recipient>().map_err(|error| BackupError::Recipient(format!("recipient {text:?}: {error}")))
        };
        let recipients: Vec<Recipient> = recipients.iter().map(parse).collect::<Result<_, _>>()?;
        let keys = place::keys(&self.source).map_err(|_| BackupError::Sealed)?;
        let state = self.source.state(request).await?;
        Ok(copy::stream(copy::start(state, keys, recipients)))
    }
}

impl woad_admin::Backups for Backups {
    fn create<'a>(
        &'a self,
        request: &'a Request,
        recipients: &'a [String],
    ) -> BoxFuture<'a, Result<BackupStream, BackupError>> {
        Box::pin(self.begin(request, recipients))
    }

    fn status(&self) -> Option<BackupStatus> {
        self.board.get()
    }

    fn agree_on_place<'a>(
        &'a self,
        control: &'a dyn ClusterControl,
        schedule: &'a BackupSchedule,
    ) -> BoxFuture<'a, Result<(), String>> {
        Box::pin(sight::agree(control, schedule))
    }

    fn keys(&self) -> Option<Vec<Zeroizing<String>>> {
        let secrets = self.source.secrets()?;
        Some(secrets.iter().map(|secret| Zeroizing::new(HEXLOWER.encode(secret.as_ref()))).collect())
    }
}
