//! An open data directory: meta records, column families and generations.

use std::ops::RangeInclusive;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::{fs, io};

use arc_swap::{ArcSwap, ArcSwapOption};

use super::engine::{Engine, EngineBatch, FamilySlot, SharedVolume};
use super::kv::WriteTrackers;
use super::local_volume::LocalVolume;
use super::read_stats::ReadStats;
use super::record_cache::{RECORD_CACHE_BYTES, RecordCache};
use super::rocks::RocksEngine;
use super::sentinel;
use crate::fatal_error::FatalErrorSink;

/// The column family for the vote, the purged log ID, the current generation and this node's identity.
pub(crate) const META_FAMILY: &str = "meta";
/// The column family for the Raft log.
pub(crate) const LOG_FAMILY: &str = "log";
/// The column families that log writes go to: the log is [`FamilySlot::First`], meta is [`FamilySlot::Second`].
pub(crate) const LOG_AND_META: [&str; 2] = [LOG_FAMILY, META_FAMILY];
/// RocksDB's subdirectory of the data directory.
pub(crate) const DATABASE_DIR: &str = "db";
/// The column families of a new database.
const INITIAL_FAMILIES: [&str; 4] = [META_FAMILY, LOG_FAMILY, "data.1", "outcomes.1"];
/// The data directory formats that this version can read.
const SUPPORTED_FORMATS: RangeInclusive<u8> = 1..=1;
/// The format of a new data directory. An older directory keeps its format until the cluster level is raised, so that
/// the previous version can be reinstalled.
const CURRENT_FORMAT: u8 = 1;

/// An error from opening a data directory.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// RocksDB failed to open the database. Corruption within the synced part is rejected, not repaired.
    #[error("the database in {data_dir} cannot be opened: {source}")]
    Database {
        /// The data directory.
        data_dir: PathBuf,
        /// The RocksDB error.
        source: rocksdb::Error,
    },
    /// The write-ahead log is corrupt within its synced part; the message names the file. The database was not opened
    /// with RocksDB.
    #[error("{0}")]
    CorruptWal(String),
    /// The data directory was written by a newer version.
    #[error("the data directory has format {found}; this version reads {} to {}", SUPPORTED_FORMATS.start(), SUPPORTED_FORMATS.end())]
    UnsupportedFormat {
        /// The format found.
        found: u8,
    },
    /// A file system error.
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The encoded apply position, with the engine's sequence number at the time it was read.
#[derive(Debug)]
pub(crate) struct CachedPosition {
    pub sequence: u64,
    pub record: Vec<u8>,
}

/// The current pair of state column families. A snapshot is installed into a new pair.
#[derive(Debug)]
pub(crate) struct Generation {
    /// The generation number, which increases with each new pair.
    pub number: u64,
    /// The cache of recently read values.
    pub cache: Arc<RecordCache>,
    /// The keys of recently written records.
    pub write_trackers: Arc<WriteTrackers>,
    /// The apply position as last read.
    pub position: ArcSwapOption<CachedPosition>,
    families: [String; 2],
}

impl Generation {
    /// Creates a generation with an empty cache.
    #[must_use]
    pub(crate) fn new(number: u64) -> Self {
        Self::with_cache_size(number, RECORD_CACHE_BYTES)
    }

    /// Creates a generation whose cache holds at most `bytes` bytes.
    #[must_use]
    pub(crate) fn with_cache_size(number: u64, bytes: u64) -> Self {
        let families = [format!("data.{number}"), format!("outcomes.{number}")];
        let cache = Arc::new(RecordCache::new(bytes));
        Self { number, cache, write_trackers: Arc::default(), position: ArcSwapOption::empty(), families }
    }

    /// Returns the next generation.
    #[must_use]
    pub(crate) fn successor(&self) -> Self {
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
    pub(crate) fn state_family(&self) -> &str {
        let [state, _] = &self.families;
        state
    }

    /// Returns the name of the column family for outcomes.
    #[must_use]
    pub(crate) fn outcomes_family(&self) -> &str {
        let [_, outcomes] = &self.families;
        outcomes
    }
}

fn is_state_family(family: &str) -> bool {
    family.starts_with("data.") || family.starts_with("outcomes.")
}

/// An open data directory.
pub(crate) struct Database {
    pub(crate) engine: Box<dyn Engine>,
    /// The volume that holds checkpoints and sorted runs.
    pub(crate) volume: SharedVolume,
    pub(crate) data_dir: PathBuf,
    pub(crate) generation: ArcSwap<Generation>,
    pub(crate) fatal_errors: Arc<FatalErrorSink>,
    pub(crate) read_stats: ReadStats,
}

pub(crate) fn io_error(error: impl std::error::Error) -> io::Error {
    io::Error::other(error.to_string())
}

impl Database {
    /// Opens or creates the database under `data_dir`.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub(crate) fn open(data_dir: &Path) -> Result<Self, OpenError> {
        fs::create_dir_all(data_dir)?;
        let path = data_dir.join(DATABASE_DIR);
        let (end, synced) = sentinel::expected_wal_tail(data_dir);
        if let Some(damage) = synced.map(|synced| synced.find_corruption(&path)).transpose()?.flatten() {
            return Err(OpenError::CorruptWal(damage));
        }
        let open_error = |source| OpenError::Database { data_dir: data_dir.to_owned(), source };
        let rocks = RocksEngine::open(&path, &INITIAL_FAMILIES, is_state_family, end).map_err(open_error)?;
        Self::from_engine(Box::new(rocks), Arc::new(LocalVolume), data_dir)
    }

    /// Opens the database on a fake disk.
    ///
    /// # Errors
    /// See [`OpenError`].
    #[cfg(any(test, feature = "simulation"))]
    pub(crate) fn fake(disk: &super::FakeDisk, data_dir: &Path) -> Result<Self, OpenError> {
        Self::from_engine(Box::new(disk.open(&INITIAL_FAMILIES)), Arc::new(disk.clone()), data_dir)
    }

    /// Opens the database on the given engine and volume.
    ///
    /// # Errors
    /// See [`OpenError`].
    pub(crate) fn from_engine(
        engine: Box<dyn Engine>,
        volume: SharedVolume,
        data_dir: &Path,
    ) -> Result<Self, OpenError> {
        let this = Self {
            engine,
            volume,
            data_dir: data_dir.to_owned(),
            generation: ArcSwap::from_pointee(Generation::new(1)),
            fatal_errors: Arc::default(),
            read_stats: ReadStats::new().map_err(io_error)?,
        };
        let read = |key: &str| this.meta(key);
        match read("format")?.as_deref() {
            None => this.set_meta("format", &[CURRENT_FORMAT])?,
            Some([found]) if SUPPORTED_FORMATS.contains(found) => {}
            Some(found) => {
                return Err(OpenError::UnsupportedFormat { found: found.first().copied().unwrap_or_default() });
            }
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
        self.engine.get(META_FAMILY, key.as_bytes())
    }

    /// Writes a meta record and syncs it.
    ///
    /// # Errors
    /// When the storage fails.
    pub(crate) fn set_meta(&self, key: &str, value: &[u8]) -> io::Result<()> {
        let mut batch = self.log_batch()?;
        batch.put(FamilySlot::Second, key.as_bytes(), value);
        batch.commit_synced()
    }

    /// Returns an empty batch over [`LOG_AND_META`].
    pub(crate) fn log_batch(&self) -> io::Result<Box<dyn EngineBatch + '_>> {
        self.engine.batch(LOG_AND_META)
    }

    /// Makes everything written so far durable.
    ///
    /// # Errors
    /// When the sync fails.
    pub(crate) fn sync_wal(&self) -> io::Result<()> {
        self.engine.sync()
    }

    /// Creates empty column families for a generation.
    pub(crate) fn create_generation(&self, generation: &Generation) -> io::Result<()> {
        let existing = self.engine.families()?;
        for name in generation.families() {
            if existing.iter().any(|existing| existing == name) {
                self.engine.drop_family(name)?;
            }
            self.engine.create_family(name)?;
        }
        // RocksDB records with each column family the WAL file that was current at its creation. If an older WAL lost
        // its tail in a power failure after the family had been filled, RocksDB would consider the family corrupt and
        // fail to open.
        self.sync_wal()
    }

    /// Drops the column families left over from an interrupted or completed snapshot installation.
    pub(crate) fn drop_other_generations(&self) {
        let current = self.generation.load();
        let Ok(names) = self.engine.families() else { return };
        for name in names {
            if is_state_family(&name)
                && name != current.state_family()
                && name != current.outcomes_family()
                && let Err(error) = self.engine.drop_family(&name)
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
        let families = [LOG_FAMILY, META_FAMILY, state, outcomes];
        families.iter().filter_map(|family| self.engine.property(family, name)).sum()
    }

    /// Stops the engine's background threads. Called after all reads and writes have ended, before the database is
    /// dropped.
    pub(crate) fn close(&self) {
        if let Err(error) = self.sync_wal() {
            tracing::error!(%error, "the final sync failed");
        }
        self.engine.close();
    }
}
