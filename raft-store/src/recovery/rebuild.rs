//! Rebuilds a state from a backup: first the records, then the log entries that followed them.

use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use prost::Message;
use raft_store_core::apply::Overlay;
use raft_store_core::kv::Kv as _;
use raft_store_core::{AbortError, ClusterLevel, Revision, Timestamp, View};

use super::restore::RestoreError;
use crate::backup::framing;
use crate::convert::{entry_from_proto, malformed};
use crate::disk::{Database, SortedRunWriter, StateView};
use crate::env::SharedEnv;
use crate::machine::{ApplyProgress, apply_entry, load_progress, write_position};
use crate::proto;
use crate::trust::{ClusterKey, KeyringSealer};
use crate::types::Entry;

/// Maximum number of entries written in one batch.
const MAX_BATCH_ENTRIES: usize = 256;

/// The point at which a log replay stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplayLimit {
    /// At the end of the log.
    End,
    /// After the entry with this index.
    Index(u64),
    /// Before the first transaction that is later than this cluster time, in ms.
    Time(u64),
}

impl ReplayLimit {
    fn excludes(self, entry: &Entry) -> bool {
        match self {
            Self::End => false,
            Self::Index(last) => entry.log_id.index > last,
            Self::Time(last) => crate::backup::entry_timestamp(entry).is_some_and(|stamp| stamp > last),
        }
    }
}

struct OpenSortedRun {
    section: String,
    writer: Box<dyn SortedRunWriter>,
    last_key: Vec<u8>,
}

/// Loads the records of a backed-up state, in key order.
pub struct StateLoader {
    env: SharedEnv,
    dir: PathBuf,
    database: Database,
    open_run: Option<OpenSortedRun>,
}

impl StateLoader {
    pub(super) fn begin(env: SharedEnv, dir: &Path) -> Result<Self, RestoreError> {
        let database = Database::open(dir).map_err(crate::node::StartError::from)?;
        Ok(Self { env, dir: dir.to_owned(), database, open_run: None })
    }

    fn run_path(&self, section: &str) -> PathBuf {
        self.dir.join(format!("run-{section}"))
    }

    /// Loads one piece of a section; see [`crate::backup::StateBatch`].
    ///
    /// # Errors
    /// When the piece is malformed or out of order, or the disk fails.
    pub fn load_piece(&mut self, section: &str, reader: &mut dyn Read) -> Result<(), RestoreError> {
        if !["state", "outcomes"].contains(&section) {
            return Err(RestoreError::InvalidBackup(format!("this version does not know the section {section:?}")));
        }
        if self.open_run.as_ref().is_none_or(|open| open.section != section) {
            self.close_run()?;
            let writer = self.database.volume.create_sorted_run(&self.run_path(section))?;
            self.open_run = Some(OpenSortedRun { section: section.to_owned(), writer, last_key: Vec::new() });
        }
        let Some(open) = &mut self.open_run else { return Ok(()) };
        while let Some(key) = framing::read_part(reader)? {
            let value = framing::read_part(reader)?.ok_or_else(|| malformed("backup: a key has no value"))?;
            if !open.last_key.is_empty() && key <= open.last_key {
                return Err(RestoreError::InvalidBackup("the records are out of order".to_owned()));
            }
            open.writer.put(&key, &value)?;
            open.last_key = key;
        }
        Ok(())
    }

    fn close_run(&mut self) -> io::Result<()> {
        self.open_run.take().map_or(Ok(()), |mut open| open.writer.finish())
    }

    /// Returns the state, after all pieces have been loaded.
    ///
    /// # Errors
    /// When the backup contains no state or one from a newer version, or the disk fails.
    pub fn finish(mut self) -> Result<RebuiltState, RestoreError> {
        self.close_run()?;
        let generation = self.database.generation.load_full();
        for (section, family) in [("state", generation.state_family()), ("outcomes", generation.outcomes_family())] {
            let run = self.run_path(section);
            if self.database.volume.exists(&run) {
                self.database.engine.ingest(family, &run)?;
                self.database.volume.remove_dir(&run)?;
            }
        }
        RebuiltState::from_database(self.env, self.dir, self.database)
    }
}

/// A state rebuilt from a backup, which does not belong to any cluster yet.
pub struct RebuiltState {
    pub(super) env: SharedEnv,
    pub(super) dir: PathBuf,
    pub(super) database: Arc<Database>,
    pub(super) progress: ApplyProgress,
    pub(super) sealer: Arc<KeyringSealer>,
}

impl RebuiltState {
    fn from_database(env: SharedEnv, dir: PathBuf, database: Database) -> Result<Self, RestoreError> {
        let progress = load_progress(&StateView::open(&database)?)?;
        if progress.log_id.is_none() {
            return Err(RestoreError::InvalidBackup("the backup contains no state".to_owned()));
        }
        let found = progress.position.level.0;
        let supported = ClusterLevel::SUPPORTED.0;
        if found > supported {
            return Err(crate::node::StartError::UnsupportedLevel { found, supported }.into());
        }
        let random = env.clone();
        let sealer = Arc::new(KeyringSealer::new(move |buffer| random.fill_random(buffer)));
        Ok(Self { env, dir, database: Arc::new(database), progress, sealer })
    }

    /// Returns the last applied index and the cluster time at that entry.
    #[must_use]
    pub const fn position(&self) -> (Revision, Timestamp) {
        (self.progress.position.applied, self.progress.position.clock)
    }

    /// Applies entries from a copy of the log (see [`crate::backup::LogCopy`]), skipping those that are already
    /// applied. Returns whether the replay limit has been reached.
    ///
    /// # Errors
    /// When entries are missing or malformed, or the disk fails.
    pub fn replay(&mut self, reader: &mut dyn Read, limit: ReplayLimit) -> Result<bool, RestoreError> {
        loop {
            let mut entries = Vec::new();
            let mut limit_reached = false;
            while entries.len() < MAX_BATCH_ENTRIES {
                let Some(record) = framing::read_part(reader)? else { break };
                let record = proto::LogRecord::decode(record.as_slice()).map_err(|_| malformed("log record"))?;
                let entry = entry_from_proto(record)?;
                if limit.excludes(&entry) {
                    limit_reached = true;
                    break;
                }
                entries.push(entry);
            }
            let has_more = entries.len() == MAX_BATCH_ENTRIES;
            self.apply(entries)?;
            if limit_reached || !has_more {
                return Ok(limit_reached);
            }
        }
    }

    fn apply(&mut self, entries: Vec<Entry>) -> Result<(), RestoreError> {
        let view = StateView::open(&self.database)?;
        let mut overlay = Overlay::new(&view);
        let mut has_applied = false;
        for entry in entries {
            let index = entry.log_id.index;
            let applied = self.progress.position.applied.0;
            if index <= applied {
                continue;
            }
            if index != applied + 1 {
                return Err(RestoreError::LogGap { after: applied, next: index });
            }
            has_applied = true;
            let outcome = apply_entry(&mut self.progress, &mut overlay, entry);
            outcome.map_err(|error| RestoreError::InvalidBackup(error.to_string()))?;
        }
        if has_applied {
            write_position(&self.progress, &mut overlay);
            let batch = overlay.into_batch();
            drop(view);
            self.database.write(batch).map_err(crate::disk::io_error)?;
        }
        Ok(())
    }

    /// Creates a second state that starts as a copy of this one. The two share their files on disk.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn branch(&self) -> Result<Self, RestoreError> {
        self.branch_into(self.dir.with_extension("branch"))
    }

    pub(super) fn branch_into(&self, dir: PathBuf) -> Result<Self, RestoreError> {
        std::fs::create_dir_all(&dir)?;
        self.database.engine.checkpoint(&dir.join("db"))?;
        let database = Database::open(&dir).map_err(crate::node::StartError::from)?;
        let branch = Self::from_database(self.env.clone(), dir, database)?;
        if let Some(key) = self.sealer.cluster_key() {
            branch.unseal(&[(*key).clone()])?;
        }
        Ok(branch)
    }

    /// Unseals the state with whichever of the given keys matches.
    ///
    /// # Errors
    /// When none of the keys matches.
    pub fn unseal(&self, keys: &[ClusterKey]) -> Result<(), RestoreError> {
        let kv = StateView::open(&self.database)?;
        let view = View::open(&kv, &*self.sealer, Timestamp(0))?;
        let mut first_error = None;
        for key in keys {
            match self.sealer.unseal(key.clone(), &view)? {
                Ok(()) => return Ok(()),
                Err(error) => drop(first_error.get_or_insert(error)),
            }
        }
        Err(RestoreError::WrongClusterKey(
            first_error.map_or_else(|| "no cluster key was given".to_owned(), |error| error.to_string()),
        ))
    }

    /// Runs a closure on a view of the state.
    ///
    /// # Errors
    /// When the state cannot be read, or the closure fails.
    pub fn view<A>(&self, f: impl FnOnce(&View<'_>) -> Result<A, AbortError>) -> Result<A, RestoreError> {
        let kv = StateView::open(&self.database)?;
        let view = View::open(&kv, &*self.sealer, self.progress.position.clock)?;
        Ok(f(&view)?)
    }

    /// Computes the SHA-256 digest of the state, in the same way as replicas do to compare it. Reads the whole state.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn digest(&self) -> Result<[u8; 32], RestoreError> {
        let digest =
            crate::machine::compute_digest(&StateView::open(&self.database)?, &mut crate::agreement::NoopPacer)?;
        Ok(digest.ok_or_else(|| io::Error::other("the digest was interrupted"))?)
    }
}
