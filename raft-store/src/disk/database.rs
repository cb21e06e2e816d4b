//! An open data directory: meta records, column families and generations.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use arc_swap::{ArcSwap, ArcSwapOption};
use raft_store_core::changed::ChangedKeys;

use super::engine::{Batch, Engine, Of, SharedVolume};
use super::folder::Folder;
use super::recent::{RECENT_BYTES, Recent, RecentStats};
use super::rocks::Rocks;
use super::sentinel;
use crate::fault::Faults;

/// The column family for the vote, the purged log ID, the current generation and this node's identity.
pub(crate) const META: &str = "meta";
/// The column family for the Raft log.
pub(crate) const LOG: &str = "log";
/// The column families that log writes go to: the log is [`Of::First`], meta is [`Of::Second`].
pub(crate) const LOG_AND_META: [&str; 2] = [LOG, META];
/// RocksDB's subdirectory of the data directory.
pub(super) const DATABASE: &str = "db";
/// The column families of a new database.
const FRESH: [&str; 4] = [META, LOG, "data.1", "outcomes.1"];
/// The data directory formats that this version can read.
const READ: RangeInclusive<u8> = 1..=1;
/// The format of a new data directory. An older directory keeps its format until the cluster level is raised, so that
/// the previous version can be reinstalled.
const WRITTEN: u8 = 1;

/// An error from opening a data directory.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// RocksDB failed to open the database. Corruption within the synced part is rejected, not repaired.
    #[error("the database in {folder} does not open: {source}")]
    Database {
        /// The data directory.
        folder: PathBuf,
        /// The RocksDB error.
        source: rocksdb::Error,
    },
    /// The write-ahead log is corrupt within its synced part; the message names the file. The database was not opened
    /// with RocksDB.
    #[error("{0}")]
    Log(String),
    /// The data directory was written by a newer version.
    #[error("the data directory has format {found}; this version reads {} to {}", READ.start(), READ.end())]
    Newer {
        /// The format found.
        found: u8,
    },
    /// A file system error.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The encoded apply position, with the engine's sequence number at the time it was read.
#[derive(Debug)]
pub(crate) struct PositionAt {
    pub sequence: u64,
    pub record: Vec<u8>,
}

/// The current pair of state column families. A snapshot is installed into a new pair.
#[derive(Debug)]
pub(crate) struct Generation {
    /// The generation number, which increases with each new pair.
    pub number: u64,
    /// The cache of recently read values.
    pub recent: Arc<Recent>,
    /// The keys of recently written records.
    pub changed: Arc<ChangedKeys>,
    /// The apply position as last read.
    pub position: ArcSwapOption<PositionAt>,
    families: [String; 2],
}

impl Generation {
    /// Creates a generation with an empty cache.
    #[must_use]
    pub(crate) fn new(number: u64) -> Self {
        Self::keeping(number, RECENT_BYTES)
    }

    /// Creates a generation whose cache holds at most `bytes` bytes.
    #[must_use]
    pub(crate) fn keeping(number: u64, bytes: u64) -> Self {
        let families = [format!("data.{number}"), format!("outcomes.{number}")];
        let recent = Arc::new(Recent::new(bytes));
        Self { number, recent, changed: Arc::default(), position: ArcSwapOption::empty(), families }
    }

    /// Returns the next generation.
    #[must_use]
    pub(crate) fn next(&self) -> Self {
        Self::new(self.number + 1)
    }

    /// Returns the names of the column families for records and outcomes.
    #[must_use]
    pub(crate) fn families(&self) -> [&str; 2] {
        let [state, outcomes] = &self.families;
        [state, outcomes]
    }

    /// Returns the name of the column family for records.
    #[must_use]
    pub(crate) fn state(&self) -> &str {
        let [state, _] = &self.families;
        state
    }

    /// Returns the name of the column family for outcomes.
    #[must_use]
    pub(crate) fn outcomes(&self) -> &str {
        let [_, outcomes] = &self.families;
        outcomes
    }
}

fn of_state(family: &str) -> bool {
    family.starts_with("data.") || family.starts_with("outcomes.")
}

/// An open data directory.
pub(crate) struct Database {
    pub(crate) engine: Box<dyn Engine>,
    /// The volume that holds checkpoints and sorted runs.
    pub(crate) volume: SharedVolume,
    pub(crate) folder: PathBuf,
    pub(crate) generation: ArcSwap<Generation>,
    pub(crate) faults: Arc<Faults>,
    pub(crate) recent: RecentStats,
}

pub(crate) fn io_error(error: impl std::error::Error) -> io::Error {
    io::Error::other(error.to_string())
}

impl Database {
    /// Opens or creates the database under `folder`.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub(crate) fn open(folder: &Path) -> Result<Self, OpenError> {
        fs::create_dir_all(folder)?;
        let path = folder.join(DATABASE);
        let (end, synced) = sentinel::end_of_log(folder);
        if let Some(damage) = synced.map(|synced| synced.damage(&path)).transpose()?.flatten() {
            return Err(OpenError::Log(damage));
        }
        let refused = |source| OpenError::Database { folder: folder.to_owned(), source };
        let rocks = Rocks::open(&path, &FRESH, of_state, end).map_err(refused)?;
        Self::over(Box::new(rocks), Arc::new(Folder), folder)
    }

    /// Opens the database on a fake disk.
    ///
    /// # Errors
    /// See [`OpenError`].
    #[cfg(any(test, feature = "simulation"))]
    pub(crate) fn fake(disk: &super::FakeDisk, folder: &Path) -> Result<Self, OpenError> {
        Self::over(Box::new(disk.open(&FRESH)), Arc::new(disk.clone()), folder)
    }

    /// Opens the database on the given engine and volume.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub(crate) fn over(engine: Box<dyn Engine>, volume: SharedVolume, folder: &Path) -> Result<Self, OpenError> {
        let this = Self {
            engine,
            volume,
            folder: folder.to_owned(),
            generation: ArcSwap::from_pointee(Generation::new(1)),
            faults: Arc::default(),
            recent: RecentStats::new().map_err(io_error)?,
        };
        let read = |key: &str| this.meta(key);
        match read("format")?.as_deref() {
            None => this.set_meta("format", &[WRITTEN])?,
            Some([found]) if READ.contains(found) => {}
            Some(found) => return Err(OpenError::Newer { found: found.first().copied().unwrap_or_default() }),
        }
        if let Some(bytes) = read("generation")? {
            let number = bytes.try_into().map(u64::from_be_bytes).map_err(|_| io::Error::other("generation"))?;
            this.generation.store(Arc::new(Generation::new(number)));
        }
        this.drop_other_generations();
        Ok(this)
    }

    /// Reads a meta record.
    ///
    /// # Errors
    /// When the storage fails.
    pub(crate) fn meta(&self, key: &str) -> io::Result<Option<Vec<u8>>> {
        self.engine.get(META, key.as_bytes())
    }

    /// Writes a meta record and syncs it.
    ///
    /// # Errors
    /// When the storage fails.
    pub(crate) fn set_meta(&self, key: &str, value: &[u8]) -> io::Result<()> {
        let mut batch = self.log_batch()?;
        batch.put(Of::Second, key.as_bytes(), value);
        batch.commit(true)
    }

    /// Returns an empty batch over [`LOG_AND_META`].
    pub(crate) fn log_batch(&self) -> io::Result<Box<dyn Batch + '_>> {
        self.engine.batch(LOG_AND_META)
    }

    /// Makes everything written so far durable.
    ///
    /// # Errors
    /// When the sync fails.
    pub(crate) fn flush(&self) -> io::Result<()> {
        self.engine.sync()
    }

    /// Creates empty column families for a generation.
    pub(crate) fn create_generation(&self, generation: &Generation) -> io::Result<()> {
        let present = self.engine.families()?;
        for name in generation.families() {
            if present.iter().any(|present| present == name) {
                self.engine.remove(name)?;
            }
            self.engine.create(name)?;
        }
        // RocksDB records with each column family the WAL file that was current at its creation. If an older WAL lost
        // its tail in a power failure after the family had been filled, RocksDB would consider the family corrupt and
        // fail to open.
        self.flush()
    }

    /// Drops the column families left over from an interrupted or completed snapshot installation.
    pub(crate) fn drop_other_generations(&self) {
        let current = self.generation.load();
        let Ok(names) = self.engine.families() else { return };
        for name in names {
            if of_state(&name)
                && name != current.state()
                && name != current.outcomes()
                && let Err(error) = self.engine.remove(&name)
            {
                tracing::warn!(%name, %error, "failed to drop an old generation");
            }
        }
    }

    /// Returns a RocksDB integer property, summed over the state and log column families.
    #[must_use]
    pub(crate) fn property(&self, name: &str) -> u64 {
        let generation = self.generation.load();
        let [state, outcomes] = generation.families();
        let families = [LOG, META, state, outcomes];
        families.iter().filter_map(|family| self.engine.property(family, name)).sum()
    }

    /// Stops the engine's background threads. Called after all reads and writes have ended, before the database is
    /// dropped.
    pub(crate) fn close(&self) {
        if let Err(error) = self.flush() {
            tracing::error!(%error, "the final sync failed");
        }
        self.engine.close();
    }
}
