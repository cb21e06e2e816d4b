//! Restores from a backup: the backed-up state starts a new cluster, with this machine as its first node.
//!
//! Everything is built in a subdirectory of the data directory. Once it is complete and marked as such, the old
//! contents of the data directory are moved into another subdirectory, and the new files take their place. After a
//! crash, the node's next start completes that move.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use raft_store_core::kv::Kv as _;
use raft_store_core::{AbortError, ClusterLevel, Timestamp};

use super::new_cluster::{FoundingNode, NewClusterBuilder, NewClusterCredentials, state_error};
use super::rebuild::{RebuiltState, StateLoader};
use super::{INCARNATION_BITS, RecoveryError, RecoveryStep, RecoveryStepsFn, first_log_index};
use crate::cluster::{NodeFiles, list_nodes, remove_all_except};
use crate::disk::{DataDirLock, FamilySlot, Sentinel, StateView};
use crate::env::SharedEnv;
use crate::machine::load_progress;
use crate::node::{self, NodeOptions, StartError};
use crate::trust::{ClusterKey, RecoveryBundle, cluster_record, earlier_keys, keyring};

/// The subdirectory of the data directory in which the restore is built.
const WORK_DIR: &str = "restore";
/// The new member's directory within the work directory.
const POINT_DIR: &str = "point";
/// A marker file showing that the new member is complete. It names the directory for the old files.
const READY_MARKER: &str = "ready";
/// A marker file showing that the old files have been moved aside.
const PLACING_MARKER: &str = "placing";
/// Number of steps written in one batch.
const STEPS_PER_BATCH: usize = 256;
/// Maximum number of incarnations that a restore skips. The domain records all of them in one transaction, and a stray
/// file with an absurd index must not prevent a restore.
const MAX_SKIPPED_INCARNATIONS: u64 = 256;

/// The reason a restore failed.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The data directory cannot be used.
    #[error(transparent)]
    Start(#[from] StartError),
    /// A disk operation failed.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// The backup's content is invalid.
    #[error("invalid backup: {0}")]
    InvalidBackup(String),
    /// Log entries are missing.
    #[error("the log after entry {after} is missing; it resumes at entry {next}")]
    LogGap {
        /// The last entry before the gap.
        after: u64,
        /// The first entry after the gap.
        next: u64,
    },
    /// None of the available cluster keys opens the state.
    #[error("the recovery bundle cannot decrypt this state: {0}")]
    WrongClusterKey(String),
    /// The new cluster could not be created.
    #[error(transparent)]
    Recovery(#[from] RecoveryError),
}

impl From<AbortError> for RestoreError {
    fn from(error: AbortError) -> Self {
        Self::InvalidBackup(error.to_string())
    }
}

/// A restore in progress in a data directory. If it is dropped without [`Self::finish`], the directory is left
/// unchanged.
pub struct RestoreSession {
    pub(super) env: SharedEnv,
    pub(super) options: NodeOptions,
    pub(super) work_dir: PathBuf,
    /// The incarnations of other known clusters.
    used_incarnations: BTreeSet<u64>,
    _lock: DataDirLock,
}

/// Selects one of the two states that a restore builds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestoreStateKind {
    /// The state at the restore point, which the new cluster continues from.
    RestorePoint,
    /// The last known state of the old cluster.
    LastKnown,
}

/// The result of a completed restore.
pub struct RestoreOutcome {
    /// The new cluster's recovery bundle, which also opens the backups of the old cluster.
    pub bundle: RecoveryBundle,
    /// The ID of the new cluster's first node.
    pub node: u64,
    /// The directory to which the previous contents of the data directory were moved.
    pub replaced_dir: Option<PathBuf>,
}

impl RestoreSession {
    /// Starts a restore by locking the data directory.
    ///
    /// # Errors
    /// When another process is using the directory, or the disk fails.
    pub fn begin(options: NodeOptions) -> Result<Self, RestoreError> {
        let lock = node::lock_data_dir(&options.data_dir)?;
        finish_interrupted(&options)?;
        let dir = options.data_dir.join(WORK_DIR);
        remove_dir_if_exists(&dir)?;
        fs::create_dir(&dir)?;
        // Earlier restores have moved the clusters that they replaced into subdirectories.
        let members =
            fs::read_dir(&options.data_dir)?.flatten().map(|entry| entry.path()).chain([options.data_dir.clone()]);
        let replaced = members.filter_map(|member| Sentinel::last_index(&member));
        let mut session =
            Self { env: SharedEnv::system(), options, work_dir: dir, used_incarnations: BTreeSet::new(), _lock: lock };
        session.skip_incarnations_of(replaced);
        Ok(session)
    }

    /// Records log indexes of other clusters, which earlier restores of the same backups may have created. A higher
    /// incarnation rejects their tokens even if a clock is wrong. Clusters in the data directory are already recorded.
    pub fn skip_incarnations_of(&mut self, indexes: impl IntoIterator<Item = u64>) {
        self.used_incarnations.extend(indexes.into_iter().map(|index| index >> INCARNATION_BITS));
    }

    /// Returns the incarnation of the new cluster, which is higher than that of the `last` state and of every other
    /// known cluster.
    #[must_use]
    pub fn next_incarnation(&self, last: &RebuiltState) -> u64 {
        let last_incarnation = last.progress.log_id.map_or(0, |id| id.index >> INCARNATION_BITS);
        self.used_incarnations
            .range(last_incarnation..=last_incarnation + MAX_SKIPPED_INCARNATIONS)
            .next_back()
            .unwrap_or(&last_incarnation)
            + 1
    }

    /// Starts loading a backed-up state.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn load(&self, state: RestoreStateKind) -> Result<StateLoader, RestoreError> {
        self.load_named(match state {
            RestoreStateKind::RestorePoint => POINT_DIR,
            RestoreStateKind::LastKnown => "last",
        })
    }

    /// Creates a new cluster from `point`. `last` is the last known state of the old cluster, which provides the data
    /// keys and the node IDs in use; `domain_steps` determines the domain's own steps.
    ///
    /// # Errors
    /// See [`RestoreError`]. The data directory is then unchanged.
    pub fn finish(
        self,
        mut point: RebuiltState,
        last: &RebuiltState,
        bundle: &RecoveryBundle,
        domain_steps: RecoveryStepsFn<'_>,
    ) -> Result<RestoreOutcome, RestoreError> {
        let Some(current_key) = last.sealer.cluster_key() else { return Err(RecoveryError::Sealed.into()) };
        let fill_random = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let key = ClusterKey::generate(&fill_random);
        let earlier = collect_cluster_keys(last, &current_key, bundle)?;
        let (node, keys, next_data_key) = last.view(|view| {
            let highest = list_nodes(view)?.iter().map(|node| node.id).max().unwrap_or_default();
            Ok((highest + 1, keyring::rewrap_all(view, &current_key, &key, &fill_random)?, keyring::next_key_id(view)?))
        })?;
        let keys = keys.map_err(|error| RestoreError::WrongClusterKey(error.to_string()))?;
        // Anyone with an old bundle and an old backup knows the old data keys.
        let new_data_key = keyring::DataKey::generate(next_data_key, &fill_random);
        let new_data_key = keyring::wrap_key(&new_data_key, &key, &fill_random).map_err(state_error)?;
        let credentials = NewClusterCredentials::generate(&self.env, &self.options, node)?;
        let old = last.progress.log_id.ok_or_else(|| state_error("the last state has no position"))?;
        let incarnation = self.next_incarnation(last);
        let old_cluster_id =
            last.view(|view| cluster_record::get(view))?.map_or_default(|record| record.id.to_string());
        let address = self.options.peer_advertise.clone();
        // Determined at the cluster time of the restore point, because its records would count as expired later.
        let steps = point.view(domain_steps)?;

        let sealer = std::sync::Arc::clone(&point.sealer);
        let founder = FoundingNode { env: &self.env, options: &self.options, sealer: &sealer, node };
        let mut builder = RestoreBuilder {
            founder,
            restored_state: &mut point,
            next_index: first_log_index(incarnation, self.env.wall_ms()),
        };
        builder.raise_level()?;
        builder.run_steps(&[Box::new(|tx| {
            remove_all_except(tx, node, &address)?;
            for (number, wrapping) in &keys {
                keyring::import_key(tx, *number, wrapping)?;
            }
            keyring::add(tx, next_data_key, &new_data_key)?;
            for key in &earlier {
                earlier_keys::archive(tx, key)?;
            }
            let previous = cluster_record::PreviousCluster {
                cluster_id: &old_cluster_id,
                incarnation,
                last_log_id: (old.leader_id.term, old.index),
                cluster_key: &key,
                next_data_key: next_data_key + 1,
            };
            cluster_record::reinitialise(tx, credentials.id, &credentials.ca, &previous)
        })])?;
        builder.run_in_batches(&steps)?;
        builder.finish(credentials.id, old.leader_id.term + 1)?;

        let dir = point.dir.clone();
        point.database.close();
        drop(point);
        let files = NodeFiles::new(&dir, None);
        files.store_identity(&credentials.identity)?;
        files.store_cas(std::slice::from_ref(credentials.ca.certificate()))?;
        files.store_key(&key).map_err(StartError::from)?;
        Sentinel::create(&dir, &credentials.id.to_string(), node)?;
        node::write_member_file(&dir, node, credentials.id)?;
        let created_at = Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default());
        fs::write(self.work_dir.join("ready.tmp"), format!("{}{}", node::REPLACED_PREFIX, created_at.0))?;
        fs::File::open(self.work_dir.join("ready.tmp"))?.sync_all()?;
        fs::rename(self.work_dir.join("ready.tmp"), self.work_dir.join(READY_MARKER))?;
        fs::File::open(&self.work_dir)?.sync_all()?;
        // The new cluster exists from here on, so its bundle must reach the operator even if this fails.
        let replaced_dir = move_into_place(&self.options).unwrap_or_else(|error| {
            tracing::error!(%error, "failed to move the new cluster's files into place; the node's next start does that");
            None
        });
        let bundle = RecoveryBundle {
            cluster: credentials.id,
            created_at,
            cluster_key: key,
            earlier_keys: earlier,
            ca: credentials.ca,
        };
        Ok(RestoreOutcome { bundle, node, replaced_dir })
    }
}

impl Drop for RestoreSession {
    fn drop(&mut self) {
        if !self.work_dir.join(READY_MARKER).exists() && !self.work_dir.join(PLACING_MARKER).exists() {
            drop(remove_dir_if_exists(&self.work_dir));
        }
    }
}

/// Returns every cluster key that backups of the old cluster may be sealed with, the most recent first.
fn collect_cluster_keys(
    last: &RebuiltState,
    current_key: &ClusterKey,
    bundle: &RecoveryBundle,
) -> Result<Vec<ClusterKey>, RestoreError> {
    let mut distinct_keys: Vec<ClusterKey> = vec![current_key.clone()];
    let stored = last.view(earlier_keys::list)?;
    for key in std::iter::once(&bundle.cluster_key).chain(&stored).chain(&bundle.earlier_keys) {
        if distinct_keys.iter().all(|distinct_keys| distinct_keys.id() != key.id()) {
            distinct_keys.push(key.clone());
        }
    }
    Ok(distinct_keys)
}

/// Converts the state at the restore point into the new cluster's state.
pub(super) struct RestoreBuilder<'a> {
    pub(super) founder: FoundingNode<'a>,
    pub(super) restored_state: &'a mut RebuiltState,
    pub(super) next_index: u64,
}

impl RestoreBuilder<'_> {
    pub(super) fn raise_level(&mut self) -> Result<(), RestoreError> {
        if self.restored_state.progress.position.level >= ClusterLevel::SUPPORTED {
            return Ok(());
        }
        self.run_steps(&[Box::new(|tx| {
            tx.raise_level(ClusterLevel::SUPPORTED);
            Ok(())
        })])
    }

    pub(super) fn run_in_batches(&mut self, steps: &[RecoveryStep<'_>]) -> Result<(), RestoreError> {
        steps.chunks(STEPS_PER_BATCH).try_for_each(|batch| self.run_steps(batch))
    }

    fn run_steps(&mut self, steps: &[RecoveryStep<'_>]) -> Result<(), RestoreError> {
        let kv = StateView::open(&self.restored_state.database)?;
        let mut new_cluster = NewClusterBuilder::new(self.founder, &kv, load_progress(&kv)?, self.next_index);
        for step in steps {
            new_cluster.run_step(&**step)?;
        }
        self.next_index = new_cluster.next_index;
        let batch = new_cluster.overlay.into_batch();
        self.restored_state.progress = new_cluster.progress;
        drop(kv);
        Ok(self.restored_state.database.write(batch).map_err(crate::disk::io_error)?)
    }

    fn finish(self, cluster: crate::trust::ClusterId, term: u64) -> Result<(), RestoreError> {
        let database = &self.restored_state.database;
        let kv = StateView::open(database)?;
        let changes =
            NewClusterBuilder::new(self.founder, &kv, load_progress(&kv)?, self.next_index).finish(cluster, term)?;
        drop(kv);
        database.write(changes.state).map_err(crate::disk::io_error)?;
        let mut batch = database.log_batch()?;
        for (name, value) in &changes.meta {
            match value {
                Some(value) => batch.put(FamilySlot::Second, name.as_bytes(), value),
                None => batch.delete(FamilySlot::Second, name.as_bytes()),
            }
        }
        Ok(batch.commit_synced()?)
    }
}

fn remove_dir_if_exists(dir: &Path) -> io::Result<()> {
    match fs::remove_dir_all(dir) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Removes the remains of a completed restore. The marker file is removed last: while it exists, the next start after a
/// crash continues here.
fn remove_work_dir(dir: &Path) -> io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            remove_dir_if_exists(&entry.path())?;
        }
    }
    remove_dir_if_exists(dir)
}

/// Returns whether a completed restore is waiting to be moved into place.
///
/// # Errors
/// When the directory cannot be read.
pub(crate) fn is_pending(data_dir: &Path) -> io::Result<bool> {
    let dir = data_dir.join(WORK_DIR);
    Ok(dir.join(READY_MARKER).try_exists()? || dir.join(PLACING_MARKER).try_exists()?)
}

/// Finishes a restore that a crash interrupted, if it had been built completely. The caller must hold the data
/// directory's lock.
///
/// # Errors
/// When the files cannot be moved.
pub(crate) fn finish_interrupted(options: &NodeOptions) -> Result<(), StartError> {
    if is_pending(&options.data_dir)? {
        tracing::warn!("finishing an interrupted restore");
        move_into_place(options)?;
    }
    Ok(())
}

/// Moves the old files aside and the new ones into place. It is safe to repeat after a crash.
fn move_into_place(options: &NodeOptions) -> Result<Option<PathBuf>, StartError> {
    let data_dir = &options.data_dir;
    let dir = data_dir.join(WORK_DIR);
    let ready = dir.join(READY_MARKER);
    let placing = dir.join(PLACING_MARKER);
    let point = dir.join(POINT_DIR);
    if ready.try_exists()? {
        let name = fs::read_to_string(&ready)?;
        node::move_aside(data_dir, &name, &[WORK_DIR])?;
        fs::rename(&ready, &placing)?;
        fs::File::open(&dir)?.sync_all()?;
    }
    let replaced_dir = data_dir.join(fs::read_to_string(&placing)?);
    if let Some(external_key_path) = &options.cluster_key_file {
        let files = NodeFiles::new(data_dir, Some(external_key_path));
        let replaced_dir = NodeFiles::new(&replaced_dir, None);
        if let Some(new_cluster) = NodeFiles::new(&point, None).load_key()? {
            if let Some(old) = files.load_key()?.filter(|old| old.id() != new_cluster.id()) {
                replaced_dir.create_data_dir()?;
                replaced_dir.store_key(&old)?;
            }
            files.store_key(&new_cluster)?;
            fs::remove_file(point.join("cluster.key"))?;
        }
    }
    // The directory is removed once everything is in place, and a crash may have happened in between.
    let mut names: Vec<_> = match fs::read_dir(&point) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
        entries => entries?.map(|entry| Ok(entry?.file_name())).collect::<io::Result<_>>()?,
    };
    // The member file, which identifies the directory's owner, is moved last.
    names.sort_by_key(|name| name == node::MEMBER_FILE);
    for name in names {
        fs::rename(point.join(&name), data_dir.join(&name))?;
    }
    fs::File::open(data_dir)?.sync_all()?;
    remove_work_dir(&dir)?;
    Ok(Some(replaced_dir).filter(|replaced_dir| replaced_dir.exists()))
}
