//! Rebuilds a state from a backup: first the records, then the log entries that followed them.

use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use prost::Message;
use raft_store_core::apply::Overlay;
use raft_store_core::kv::Kv as _;
use raft_store_core::{Abort, Level, Revision, Timestamp, View};

use super::restore::RestoreError;
use crate::backup::plain;
use crate::convert::{malformed, record_from};
use crate::disk::{Database, SortedRun, StateView};
use crate::env::SharedEnv;
use crate::machine::{Progress, load_progress, note_position, step};
use crate::proto;
use crate::trust::{ClusterKey, KeyringSealer};
use crate::types::Entry;

/// Maximum number of entries written in one batch.
const BATCH: usize = 256;

/// The point at which a log replay stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Until {
    /// At the end of the log.
    End,
    /// After the entry with this index.
    Index(u64),
    /// Before the first transaction that is later than this cluster time, in ms.
    Time(u64),
}

impl Until {
    fn excludes(self, entry: &Entry) -> bool {
        match self {
            Self::End => false,
            Self::Index(last) => entry.log_id.index > last,
            Self::Time(last) => crate::backup::stamp_of(entry).is_some_and(|stamp| stamp > last),
        }
    }
}

struct OpenRun {
    section: String,
    writer: Box<dyn SortedRun>,
    last: Vec<u8>,
}

/// Loads the records of a backed-up state, in key order.
pub struct Loading {
    env: SharedEnv,
    folder: PathBuf,
    database: Database,
    open: Option<OpenRun>,
}

impl Loading {
    pub(super) fn begin(env: SharedEnv, folder: &Path) -> Result<Self, RestoreError> {
        let database = Database::open(folder).map_err(crate::node::StartError::from)?;
        Ok(Self { env, folder: folder.to_owned(), database, open: None })
    }

    fn run(&self, section: &str) -> PathBuf {
        self.folder.join(format!("run-{section}"))
    }

    /// Loads one piece of a section; see [`crate::backup::Piece`].
    ///
    /// # Errors
    /// When the piece is malformed or out of order, or the disk fails.
    pub fn take(&mut self, section: &str, plain: &mut dyn Read) -> Result<(), RestoreError> {
        if !["state", "outcomes"].contains(&section) {
            return Err(RestoreError::Content(format!(
                "it has a section {section:?}, which this version does not know"
            )));
        }
        if self.open.as_ref().is_none_or(|open| open.section != section) {
            self.close()?;
            let writer = self.database.volume.sorted_run(&self.run(section))?;
            self.open = Some(OpenRun { section: section.to_owned(), writer, last: Vec::new() });
        }
        let Some(open) = &mut self.open else { return Ok(()) };
        while let Some(key) = plain::next(plain)? {
            let value = plain::next(plain)?.ok_or_else(|| malformed("backup: a key has no value"))?;
            if !open.last.is_empty() && key <= open.last {
                return Err(RestoreError::Content("its records are out of order".to_owned()));
            }
            open.writer.put(&key, &value)?;
            open.last = key;
        }
        Ok(())
    }

    fn close(&mut self) -> io::Result<()> {
        self.open.take().map_or(Ok(()), |mut open| open.writer.finish())
    }

    /// Returns the state, after all pieces have been loaded.
    ///
    /// # Errors
    /// When the backup contains no state or one from a newer version, or the disk fails.
    pub fn finish(mut self) -> Result<Rebuild, RestoreError> {
        self.close()?;
        let generation = self.database.generation.load_full();
        for (section, family) in [("state", generation.state()), ("outcomes", generation.outcomes())] {
            let run = self.run(section);
            if self.database.volume.exists(&run) {
                self.database.engine.ingest(family, &run)?;
                self.database.volume.remove(&run)?;
            }
        }
        Rebuild::over(self.env, self.folder, self.database)
    }
}

/// A state rebuilt from a backup, which does not belong to any cluster yet.
pub struct Rebuild {
    pub(super) env: SharedEnv,
    pub(super) folder: PathBuf,
    pub(super) database: Arc<Database>,
    pub(super) progress: Progress,
    pub(super) sealer: Arc<KeyringSealer>,
}

impl Rebuild {
    fn over(env: SharedEnv, folder: PathBuf, database: Database) -> Result<Self, RestoreError> {
        let progress = load_progress(&StateView::open(&database)?)?;
        if progress.log_id.is_none() {
            return Err(RestoreError::Content("it contains no state".to_owned()));
        }
        let (found, known) = (progress.position.level.0, Level::SUPPORTED.0);
        if found > known {
            return Err(crate::node::StartError::Level { found, known }.into());
        }
        let random = env.clone();
        let sealer = Arc::new(KeyringSealer::new(move |buffer| random.fill_random(buffer)));
        Ok(Self { env, folder, database: Arc::new(database), progress, sealer })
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
    pub fn replay(&mut self, plain: &mut dyn Read, until: Until) -> Result<bool, RestoreError> {
        loop {
            let mut entries = Vec::new();
            let mut ended = false;
            while entries.len() < BATCH {
                let Some(record) = plain::next(plain)? else { break };
                let record = proto::LogRecord::decode(record.as_slice()).map_err(|_| malformed("log record"))?;
                let entry = record_from(record)?;
                if until.excludes(&entry) {
                    ended = true;
                    break;
                }
                entries.push(entry);
            }
            let more = entries.len() == BATCH;
            self.apply(entries)?;
            if ended || !more {
                return Ok(ended);
            }
        }
    }

    fn apply(&mut self, entries: Vec<Entry>) -> Result<(), RestoreError> {
        let view = StateView::open(&self.database)?;
        let mut overlay = Overlay::new(&view);
        let mut any = false;
        for entry in entries {
            let (index, applied) = (entry.log_id.index, self.progress.position.applied.0);
            if index <= applied {
                continue;
            }
            if index != applied + 1 {
                return Err(RestoreError::Gap { after: applied, next: index });
            }
            any = true;
            let stepped = step(&mut self.progress, &mut overlay, entry);
            stepped.map_err(|error| RestoreError::Content(error.to_string()))?;
        }
        if any {
            note_position(&self.progress, &mut overlay);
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
        let folder = self.folder.with_extension("branch");
        std::fs::create_dir_all(&folder)?;
        self.database.engine.checkpoint(&folder.join("db"))?;
        let database = Database::open(&folder).map_err(crate::node::StartError::from)?;
        let branch = Self::over(self.env.clone(), folder, database)?;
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
        let mut why = None;
        for key in keys {
            match self.sealer.unseal(key.clone(), &view)? {
                Ok(()) => return Ok(()),
                Err(error) => drop(why.get_or_insert(error)),
            }
        }
        Err(RestoreError::Key(why.map_or_else(|| "no cluster key was given".to_owned(), |error| error.to_string())))
    }

    /// Runs a closure on a view of the state.
    ///
    /// # Errors
    /// When the state cannot be read, or the closure fails.
    pub fn view<A>(&self, f: impl FnOnce(&View<'_>) -> Result<A, Abort>) -> Result<A, RestoreError> {
        let kv = StateView::open(&self.database)?;
        let view = View::open(&kv, &*self.sealer, self.progress.position.clock)?;
        Ok(f(&view)?)
    }

    /// Computes the SHA-256 digest of the state, in the same way as replicas do to compare it. Reads the whole state.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn digest(&self) -> Result<[u8; 32], RestoreError> {
        let digest = crate::machine::digest_of(&StateView::open(&self.database)?, &mut crate::agreement::Unmetered)?;
        Ok(digest.ok_or_else(|| io::Error::other("the digest was interrupted"))?)
    }
}
