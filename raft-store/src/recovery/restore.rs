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
use raft_store_core::{Abort, Level, Timestamp};

use super::new_cluster::{Anew, Founder, NewCluster, state};
use super::rebuild::{Loading, Rebuild};
use super::{INCARNATION_BITS, RecoverError, Step, Steps, first_index};
use crate::cluster::{NodeFiles, all_nodes, leave_only};
use crate::disk::{DataLock, Of, Sentinel, StateView};
use crate::env::SharedEnv;
use crate::machine::load_progress;
use crate::node::{self, Options, StartError};
use crate::trust::{ClusterKey, RecoveryBundle, cluster_record, earlier_keys, keyring};

/// The subdirectory of the data directory in which the restore is built.
const FOLDER: &str = "restore";
/// The new member's directory within the work directory.
const POINT: &str = "point";
/// A marker file showing that the new member is complete. It names the directory for the old files.
const READY: &str = "ready";
/// A marker file showing that the old files have been moved aside.
const PLACING: &str = "placing";
/// Number of steps written in one batch.
const STEPS: usize = 256;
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
    Content(String),
    /// Log entries are missing.
    #[error("the log after entry {after} is missing; it resumes at entry {next}")]
    Gap {
        /// The last entry before the gap.
        after: u64,
        /// The first entry after the gap.
        next: u64,
    },
    /// None of the available cluster keys opens the state.
    #[error("the recovery bundle does not open this state: {0}")]
    Key(String),
    /// The new cluster could not be created.
    #[error(transparent)]
    Recover(#[from] RecoverError),
}

impl From<Abort> for RestoreError {
    fn from(error: Abort) -> Self {
        Self::Content(error.to_string())
    }
}

/// A restore in progress in a data directory. If it is dropped without [`Self::finish`], the directory is left
/// unchanged.
pub struct Restoring {
    env: SharedEnv,
    options: Options,
    folder: PathBuf,
    /// The incarnations of other known clusters.
    used_incarnations: BTreeSet<u64>,
    _lock: DataLock,
}

/// Selects one of the two states that a restore builds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateOf {
    /// The state at the restore point, which the new cluster continues from.
    Point,
    /// The last known state of the old cluster.
    Last,
}

/// The result of a completed restore.
pub struct Restored {
    /// The new cluster's recovery bundle, which also opens the backups of the old cluster.
    pub bundle: RecoveryBundle,
    /// The ID of the new cluster's first node.
    pub node: u64,
    /// The directory to which the previous contents of the data directory were moved.
    pub aside: Option<PathBuf>,
}

impl Restoring {
    /// Starts a restore by locking the data directory.
    ///
    /// # Errors
    /// When another process is using the directory, or the disk fails.
    pub fn begin(options: Options) -> Result<Self, RestoreError> {
        let lock = node::take(&options.data_dir)?;
        finish_interrupted(&options)?;
        let folder = options.data_dir.join(FOLDER);
        remove(&folder)?;
        fs::create_dir(&folder)?;
        // Earlier restores have moved the clusters that they replaced into subdirectories.
        let members =
            fs::read_dir(&options.data_dir)?.flatten().map(|entry| entry.path()).chain([options.data_dir.clone()]);
        let replaced = members.filter_map(|member| Sentinel::last_index(&member));
        let mut restoring =
            Self { env: SharedEnv::system(), options, folder, used_incarnations: BTreeSet::new(), _lock: lock };
        restoring.skip_incarnations_of(replaced);
        Ok(restoring)
    }

    /// Records log indexes of other clusters, which earlier restores of the same backups may have created. A higher
    /// incarnation rejects their tokens even if a clock is wrong. Clusters in the data directory are already recorded.
    pub fn skip_incarnations_of(&mut self, indexes: impl IntoIterator<Item = u64>) {
        self.used_incarnations.extend(indexes.into_iter().map(|index| index >> INCARNATION_BITS));
    }

    /// Returns the incarnation of the new cluster, which is higher than that of the `last` state and of every other
    /// known cluster.
    #[must_use]
    pub fn next_incarnation(&self, last: &Rebuild) -> u64 {
        let own = last.progress.log_id.map_or(0, |id| id.index >> INCARNATION_BITS);
        self.used_incarnations.range(own..=own + MAX_SKIPPED_INCARNATIONS).next_back().unwrap_or(&own) + 1
    }

    /// Starts loading a backed-up state.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn load(&self, state: StateOf) -> Result<Loading, RestoreError> {
        let name = match state {
            StateOf::Point => POINT,
            StateOf::Last => "last",
        };
        Loading::begin(self.env.clone(), &self.folder.join(name))
    }

    /// Creates a new cluster from `point`. `last` is the last known state of the old cluster, which provides the data
    /// keys and the node IDs in use; `domain` determines the domain's own steps.
    ///
    /// # Errors
    /// See [`RestoreError`]. The data directory is then unchanged.
    pub fn finish(
        self,
        mut point: Rebuild,
        last: &Rebuild,
        bundle: &RecoveryBundle,
        domain: Steps<'_>,
    ) -> Result<Restored, RestoreError> {
        let Some(held) = last.sealer.cluster_key() else { return Err(RecoverError::Sealed.into()) };
        let fill = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let key = ClusterKey::generate(&fill);
        let earlier = known_keys(last, &held, bundle)?;
        let (node, keys, next_data_key) = last.view(|view| {
            let highest = all_nodes(view)?.iter().map(|node| node.id).max().unwrap_or_default();
            Ok((highest + 1, keyring::wrapped_again(view, &held, &key, &fill)?, keyring::next_number(view)?))
        })?;
        let keys = keys.map_err(|error| RestoreError::Key(error.to_string()))?;
        // Anyone with an old bundle and an old backup knows the old data keys.
        let fresh = keyring::DataKey::generate(next_data_key, &fill);
        let fresh = keyring::wrapped(&fresh, &key, &fill).map_err(state)?;
        let anew = Anew::of(&self.env, &self.options, node)?;
        let old = last.progress.log_id.ok_or_else(|| state("the last state has no position"))?;
        let incarnation = self.next_incarnation(last);
        let from = last.view(|view| cluster_record::get(view))?.map(|record| record.id.to_string()).unwrap_or_default();
        let address = self.options.peer_advertise.clone();
        // Determined at the cluster time of the restore point, because its records would count as expired later.
        let steps = point.view(domain)?;

        let sealer = std::sync::Arc::clone(&point.sealer);
        let founder = Founder { env: &self.env, options: &self.options, sealer: &sealer, node };
        let mut building = Building { founder, point: &mut point, next: first_index(incarnation, self.env.wall_ms()) };
        if building.point.progress.position.level < Level::SUPPORTED {
            building.steps(&[Box::new(|tx| {
                tx.raise_level(Level::SUPPORTED);
                Ok(())
            })])?;
        }
        building.steps(&[Box::new(|tx| {
            leave_only(tx, node, &address)?;
            for (number, wrapping) in &keys {
                keyring::adopt(tx, *number, wrapping)?;
            }
            keyring::add(tx, next_data_key, &fresh)?;
            for key in &earlier {
                earlier_keys::remember(tx, key)?;
            }
            let of = cluster_record::PreviousCluster {
                from: &from,
                incarnation,
                last: (old.leader_id.term, old.index),
                key: &key,
                next_data_key: next_data_key + 1,
            };
            cluster_record::begin_again(tx, anew.id, &anew.authority, &of)
        })])?;
        for some in steps.chunks(STEPS) {
            building.steps(some)?;
        }
        building.end(anew.id, old.leader_id.term + 1)?;

        let folder = point.folder.clone();
        point.database.close();
        drop(point);
        let files = NodeFiles::new(&folder, None);
        files.store_identity(&anew.identity)?;
        files.store_cas(std::slice::from_ref(anew.authority.certificate()))?;
        files.store_key(&key).map_err(StartError::from)?;
        Sentinel::create(&folder, &anew.id.to_string(), node)?;
        node::write_member(&folder, node, anew.id)?;
        let created = Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default());
        fs::write(self.folder.join("ready.tmp"), format!("{}{}", node::REPLACED, created.0))?;
        fs::File::open(self.folder.join("ready.tmp"))?.sync_all()?;
        fs::rename(self.folder.join("ready.tmp"), self.folder.join(READY))?;
        fs::File::open(&self.folder)?.sync_all()?;
        // The new cluster exists from here on, so its bundle must reach the operator even if this fails.
        let aside = place(&self.options).unwrap_or_else(|error| {
            tracing::error!(%error, "failed to move the new cluster's files into place; the node's next start does that");
            None
        });
        let bundle = RecoveryBundle { cluster: anew.id, created, cluster_key: key, earlier, ca: anew.authority };
        Ok(Restored { bundle, node, aside })
    }
}

impl Drop for Restoring {
    fn drop(&mut self) {
        if !self.folder.join(READY).exists() && !self.folder.join(PLACING).exists() {
            drop(remove(&self.folder));
        }
    }
}

/// Returns every cluster key that backups of the old cluster may be sealed with, the most recent first.
fn known_keys(last: &Rebuild, held: &ClusterKey, bundle: &RecoveryBundle) -> Result<Vec<ClusterKey>, RestoreError> {
    let mut known: Vec<ClusterKey> = vec![held.clone()];
    let stored = last.view(earlier_keys::all)?;
    for key in std::iter::once(&bundle.cluster_key).chain(&stored).chain(&bundle.earlier) {
        if known.iter().all(|known| known.id() != key.id()) {
            known.push(key.clone());
        }
    }
    Ok(known)
}

/// Converts the state at the restore point into the new cluster's state.
struct Building<'a> {
    founder: Founder<'a>,
    point: &'a mut Rebuild,
    next: u64,
}

impl Building<'_> {
    fn steps(&mut self, steps: &[Step<'_>]) -> Result<(), RestoreError> {
        let kv = StateView::open(&self.point.database)?;
        let mut new = NewCluster::on(self.founder, &kv, load_progress(&kv)?, self.next);
        for step in steps {
            new.step(&**step)?;
        }
        self.next = new.next;
        let batch = new.tail.into_batch();
        self.point.progress = new.progress;
        drop(kv);
        Ok(self.point.database.write(batch).map_err(crate::disk::io_error)?)
    }

    fn end(self, cluster: crate::trust::ClusterId, term: u64) -> Result<(), RestoreError> {
        let database = &self.point.database;
        let kv = StateView::open(database)?;
        let begun = NewCluster::on(self.founder, &kv, load_progress(&kv)?, self.next).end(cluster, term)?;
        drop(kv);
        database.write(begun.state).map_err(crate::disk::io_error)?;
        let mut batch = database.log_batch()?;
        for (name, value) in &begun.meta {
            match value {
                Some(value) => batch.put(Of::Second, name.as_bytes(), value),
                None => batch.delete(Of::Second, name.as_bytes()),
            }
        }
        Ok(batch.commit(true)?)
    }
}

fn remove(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Removes the remains of a completed restore. The marker file is removed last: while it exists, the next start after a
/// crash continues here.
fn clear(folder: &Path) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            remove(&entry.path())?;
        }
    }
    remove(folder)
}

/// Returns whether a completed restore is waiting to be moved into place.
///
/// # Errors
/// When the directory cannot be read.
pub(crate) fn is_waiting(data: &Path) -> io::Result<bool> {
    let folder = data.join(FOLDER);
    Ok(folder.join(READY).try_exists()? || folder.join(PLACING).try_exists()?)
}

/// Finishes a restore that a crash interrupted, if it had been built completely. The caller must hold the data
/// directory's lock.
///
/// # Errors
/// When the files cannot be moved.
pub(crate) fn finish_interrupted(options: &Options) -> Result<(), StartError> {
    if is_waiting(&options.data_dir)? {
        tracing::warn!("finishing an interrupted restore");
        place(options)?;
    }
    Ok(())
}

/// Moves the old files aside and the new ones into place. It is safe to repeat after a crash.
fn place(options: &Options) -> Result<Option<PathBuf>, StartError> {
    let data = &options.data_dir;
    let folder = data.join(FOLDER);
    let (ready, placing, point) = (folder.join(READY), folder.join(PLACING), folder.join(POINT));
    if ready.try_exists()? {
        let name = fs::read_to_string(&ready)?;
        node::move_aside(data, &name, &[FOLDER])?;
        fs::rename(&ready, &placing)?;
        fs::File::open(&folder)?.sync_all()?;
    }
    let aside = data.join(fs::read_to_string(&placing)?);
    if let Some(outside) = &options.cluster_key_file {
        let (files, aside) = (NodeFiles::new(data, Some(outside)), NodeFiles::new(&aside, None));
        if let Some(new) = NodeFiles::new(&point, None).load_key()? {
            if let Some(old) = files.load_key()?.filter(|old| old.id() != new.id()) {
                aside.create()?;
                aside.store_key(&old)?;
            }
            files.store_key(&new)?;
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
        fs::rename(point.join(&name), data.join(&name))?;
    }
    fs::File::open(data)?.sync_all()?;
    clear(&folder)?;
    Ok(Some(aside).filter(|aside| aside.exists()))
}
