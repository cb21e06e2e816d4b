//! Builds Raft snapshots. A snapshot is a RocksDB checkpoint, and its position is read from the checkpoint itself
//! (docs/internals/store.md, rule 17).

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::kv::KvPair;
use raft_store_core::{Keyspace, KvError, ReadKv};

use super::Snapshot;
use super::{SharedState, load_progress};
use crate::disk::{EngineReader, SharedVolume, StateView};
use crate::types::SnapshotMeta;

/// The subdirectory of the data directory that holds this node's snapshots.
pub(crate) const SNAPSHOTS_DIR: &str = "snapshots";
/// The subdirectory of the data directory that holds snapshots while they are received.
pub(crate) const STAGED_DIR: &str = "staged";

/// The location of a snapshot's data.
#[derive(Clone, Debug)]
pub(crate) enum SnapshotSource {
    /// A checkpoint of a whole database.
    Checkpoint(Arc<CheckpointDir>),
    /// Sorted runs that were received from another node and verified.
    Staged(Arc<StagedDir>),
}

/// A checkpoint directory. Once a newer checkpoint has superseded it, it is removed when its last reference is dropped.
#[derive(Debug)]
pub(crate) struct CheckpointDir {
    volume: SharedVolume,
    path: PathBuf,
    superseded: Mutex<bool>,
}

impl CheckpointDir {
    /// Opens the checkpoint for reading.
    pub(super) fn open(&self) -> io::Result<Box<dyn EngineReader>> {
        self.volume.open_checkpoint(&self.path)
    }
}

impl Drop for CheckpointDir {
    fn drop(&mut self) {
        if *self.superseded.lock() {
            drop(self.volume.remove_dir(&self.path));
        }
    }
}

/// A directory of received snapshot files. It is removed when dropped.
#[derive(Debug)]
pub(crate) struct StagedDir {
    pub(super) volume: SharedVolume,
    pub(super) path: PathBuf,
}

impl Drop for StagedDir {
    fn drop(&mut self) {
        drop(self.volume.remove_dir(&self.path));
    }
}

/// The snapshots that this node holds. Only the newest is kept.
pub(crate) struct SnapshotCatalog {
    volume: SharedVolume,
    dir: PathBuf,
    current: Mutex<Option<Arc<CheckpointDir>>>,
    /// Held while a snapshot is built, because Raft and a snapshot installation may each start a build at the same
    /// time.
    build_lock: Mutex<()>,
}

impl SnapshotCatalog {
    /// Finds the newest finished snapshot and removes unfinished ones.
    pub(crate) fn open(volume: &SharedVolume, data_dir: &Path) -> io::Result<Self> {
        let dir = data_dir.join(SNAPSHOTS_DIR);
        volume.create_dir(&dir)?;
        drop(volume.remove_dir(&data_dir.join(STAGED_DIR)));
        let mut checkpoints: Vec<(u64, PathBuf)> = Vec::new();
        for path in volume.list_dir(&dir)? {
            let name = path.file_name().map_or_default(|name| name.to_string_lossy().into_owned());
            match name.split_once('-').and_then(|(index, _)| index.parse().ok()) {
                Some(index) if path.extension().is_none() => checkpoints.push((index, path)),
                _ => volume.remove_dir(&path)?,
            }
        }
        checkpoints.sort();
        let newest = checkpoints.pop();
        for (_, path) in checkpoints {
            volume.remove_dir(&path)?;
        }
        let mut this = Self { volume: Arc::clone(volume), dir, current: Mutex::new(None), build_lock: Mutex::new(()) };
        *this.current.get_mut() = newest.map(|(_, path)| this.checkpoint_dir(path));
        Ok(this)
    }

    fn checkpoint_dir(&self, path: PathBuf) -> Arc<CheckpointDir> {
        let volume = Arc::clone(&self.volume);
        Arc::new(CheckpointDir { volume, path, superseded: Mutex::new(false) })
    }

    /// Returns the index of the current snapshot's last entry, or zero if there is no snapshot.
    #[cfg(feature = "simulation")]
    pub(crate) fn index(&self) -> u64 {
        let current = self.current.lock();
        let name = current.as_ref().and_then(|dir| dir.path.file_name()).unwrap_or_default().to_string_lossy();
        name.split('-').next().and_then(|index| index.parse().ok()).unwrap_or_default()
    }

    /// Returns whether the current snapshot is the only one on disk: no other is being built, read or received.
    pub(crate) fn has_only_current(&self) -> io::Result<bool> {
        let staged = self.dir.with_file_name(STAGED_DIR);
        let is_receiving = self.volume.exists(&staged) && !self.volume.list_dir(&staged)?.is_empty();
        Ok(!is_receiving && self.volume.list_dir(&self.dir)?.len() <= 1)
    }

    pub(crate) fn current(&self) -> Option<Snapshot> {
        let dir = self.current.lock().clone()?;
        let meta = match dir.open().and_then(|checkpoint| read_meta(&*checkpoint)) {
            Ok(meta) => meta,
            Err(error) => {
                tracing::warn!(%error, folder = %dir.path.display(), "failed to read a snapshot; discarding it");
                *dir.superseded.lock() = true;
                *self.current.lock() = None;
                return None;
            }
        };
        Some(Snapshot { meta, snapshot: SnapshotSource::Checkpoint(dir) })
    }
}

/// Returns the names of a checkpoint's state and outcome column families.
pub(super) fn read_family_names(checkpoint: &dyn EngineReader) -> io::Result<[String; 2]> {
    let number = match checkpoint.get("meta", b"generation")? {
        None => 1,
        Some(bytes) => bytes
            .try_into()
            .map(u64::from_be_bytes)
            .map_err(|_| io::Error::other("the checkpoint's generation number is malformed"))?,
    };
    Ok([format!("data.{number}"), format!("outcomes.{number}")])
}

/// A view of a checkpoint without its outcomes, which are not needed to read its position.
struct StateOnlyView<'a>(StateView<'a>);

impl ReadKv for StateOnlyView<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        self.0.get(space, key)
    }

    fn range(&self, _: Keyspace, _: &[u8], _: &[u8], _: usize) -> Result<Vec<KvPair>, KvError> {
        Ok(Vec::new())
    }
}

fn read_progress(checkpoint: &dyn EngineReader) -> io::Result<super::ApplyProgress> {
    let [state, outcomes] = read_family_names(checkpoint)?;
    load_progress(&StateOnlyView(StateView::from_checkpoint(checkpoint.open_snapshot([&state, &outcomes])?)))
}

/// Returns the cluster level of a checkpoint's state, which a node must support to install it.
pub(super) fn read_cluster_level(checkpoint: &dyn EngineReader) -> io::Result<u32> {
    read_progress(checkpoint).map(|progress| progress.position.level.0)
}

/// Returns the applied position of a snapshot's state.
pub(crate) fn read_position(source: &SnapshotSource) -> io::Result<ApplyPosition> {
    let SnapshotSource::Checkpoint(dir) = source else {
        return Err(io::Error::other("only a checkpoint has a position"));
    };
    read_progress(&*dir.open()?).map(|progress| progress.position)
}

fn read_meta(checkpoint: &dyn EngineReader) -> io::Result<SnapshotMeta> {
    let progress = read_progress(checkpoint)?;
    Ok(SnapshotMeta { last_log_id: progress.log_id, last_membership: progress.membership })
}

/// Builds a snapshot of the applied state and makes it the current one.
pub(crate) fn build(shared: &SharedState) -> io::Result<Snapshot> {
    let catalog = &shared.snapshots;
    let _build_guard = catalog.build_lock.lock();
    let unfinished = catalog.dir.join("unfinished.tmp");
    let volume = &catalog.volume;
    drop(volume.remove_dir(&unfinished));
    shared.database.engine.checkpoint(&unfinished)?;
    let meta = read_meta(&*volume.open_checkpoint(&unfinished)?)?;
    let (index, term) = meta.last_log_id.map_or((0, 0), |id| (id.index, id.leader_id.term));
    let path = catalog.dir.join(format!("{index}-{term}"));

    let mut current = catalog.current.lock();
    if let Some(existing) = current.as_ref().filter(|current| current.path == path) {
        volume.remove_dir(&unfinished)?;
        return Ok(Snapshot { meta, snapshot: SnapshotSource::Checkpoint(Arc::clone(existing)) });
    }
    drop(volume.remove_dir(&path));
    volume.rename(&unfinished, &path)?;
    let dir = catalog.checkpoint_dir(path);
    if let Some(old) = current.replace(Arc::clone(&dir)) {
        *old.superseded.lock() = true;
    }
    shared.stats.snapshots_built.inc();
    Ok(Snapshot { meta, snapshot: SnapshotSource::Checkpoint(dir) })
}
