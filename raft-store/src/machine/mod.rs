//! The Raft state machine: apply, snapshots, and the tasks that wait for outcomes.

mod apply;
mod digest;
mod install;
#[cfg(test)]
mod record_cache_test;
mod snapshot;
mod snapshot_stream;
#[cfg(test)]
mod snapshot_stream_test;
mod stats;
mod waiters;

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use openraft::storage::{EntryResponder, RaftSnapshotBuilder, RaftStateMachine};
use parking_lot::Mutex;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::outcomes::Outcomes;
use raft_store_core::{ClusterLevel, Keyspace, ReadKv, Revision, Sealer, layout};
use tokio::sync::watch;

pub(crate) use apply::{apply_entry, write_position};
pub(crate) use digest::{compute_digest, digest, scrub_log};
pub(crate) use snapshot::SnapshotCatalog;
pub(crate) use snapshot::SnapshotSource;
pub(crate) use snapshot::{SNAPSHOTS_DIR, STAGED_DIR, build as build_snapshot, read_position};
pub(crate) use snapshot_stream::{
    ChunkReader, MAX_CHUNK_BYTES, STATE_FAMILY, SnapshotReceiver, StreamHeader, parse_header, run_checksum,
};
pub(crate) use stats::ApplyStats;
pub(crate) use waiters::OutcomeWaiters;

use crate::agreement::StateHasher;
use crate::clock::ClusterClock;
use crate::convert::{log_id_from_proto, malformed, stored_membership_from_proto};
use crate::disk::{Database, StateView};
use crate::env::SharedEnv;
use crate::proto;
use crate::types::{LogId, SnapshotMeta, StoredMembership, TypeConfig};

pub(crate) type Snapshot = openraft::alias::SnapshotOf<TypeConfig, SnapshotSource>;
pub(crate) type Raft = openraft::Raft<TypeConfig, StateMachine>;

/// Observes the state after every apply that touched the store's own tables (IDs below 100).
pub(crate) trait StateObserver: Send + Sync {
    /// Called after such an apply, or a snapshot installation, has been written.
    fn on_state_changed(&self, view: &dyn ReadKv);
}

/// The progress of the state machine, kept in memory alongside the database.
pub(crate) struct ApplyProgress {
    pub(crate) outcomes: Outcomes,
    pub(crate) position: ApplyPosition,
    pub(crate) log_id: Option<LogId>,
    pub(crate) membership: StoredMembership,
}

/// The state shared between the state machine and its users.
pub(crate) struct SharedState {
    pub(crate) database: Arc<Database>,
    pub(crate) env: SharedEnv,
    pub(crate) clock: ClusterClock,
    pub(crate) waiters: OutcomeWaiters,
    pub(crate) sealer: Arc<dyn Sealer>,
    /// Held while entries are applied.
    pub(crate) progress: Mutex<ApplyProgress>,
    /// A copy of the cluster level in `progress`, for callers that cannot wait for that lock.
    level: AtomicU32,
    /// The last index that is applied and readable.
    pub(crate) applied_index: watch::Sender<u64>,
    pub(crate) stats: ApplyStats,
    pub(crate) snapshots: SnapshotCatalog,
    /// The last log ID of the latest snapshot that this process has installed.
    pub(crate) installed_snapshot: Mutex<Option<LogId>>,
    pub(crate) observer: Mutex<Option<Arc<dyn StateObserver>>>,
    pub(crate) hasher: StateHasher,
}

/// The state machine as openraft uses it. Cheap to clone.
#[derive(Clone)]
pub(crate) struct StateMachine(pub(crate) Arc<SharedState>);

pub(crate) fn load_progress(view: &dyn ReadKv) -> io::Result<ApplyProgress> {
    use prost::Message;
    let to_io_error = |error: &dyn std::error::Error| io::Error::other(error.to_string());
    let read_meta =
        |name: &str| view.get(Keyspace::State, &layout::meta_key(name)).map_err(|error| to_io_error(&error));
    let log_id = read_meta("log_id")?
        .map(|bytes| {
            log_id_from_proto(proto::LogId::decode(bytes.as_slice()).map_err(|_| malformed("applied log id"))?)
        })
        .transpose()?;
    let membership = read_meta("membership")?
        .map(|bytes| {
            let stored = proto::StoredMembership::decode(bytes.as_slice());
            stored_membership_from_proto(stored.map_err(|_| malformed("membership"))?)
        })
        .transpose()?
        .unwrap_or_default();
    Ok(ApplyProgress {
        outcomes: Outcomes::load(view).map_err(|error| to_io_error(&error))?,
        position: ApplyPosition::read(view).map_err(|error| to_io_error(&error))?,
        log_id,
        membership,
    })
}

impl StateMachine {
    /// Opens the state machine on a database.
    ///
    /// # Errors
    /// When the stored state cannot be read.
    pub(crate) fn open(database: Arc<Database>, env: SharedEnv, sealer: Arc<dyn Sealer>) -> io::Result<Self> {
        let progress = {
            let view = StateView::open(&database)?;
            load_progress(&view)?
        };
        let clock = ClusterClock::new(env.clone());
        clock.observe(progress.position.clock);
        let (applied_index, _) = watch::channel(progress.position.applied.0);
        let snapshots = SnapshotCatalog::open(&database.volume, &database.data_dir)?;
        Ok(Self(Arc::new(SharedState {
            database,
            env,
            clock,
            waiters: OutcomeWaiters::default(),
            sealer,
            level: AtomicU32::new(progress.position.level.0),
            progress: Mutex::new(progress),
            applied_index,
            stats: ApplyStats::new().map_err(crate::disk::io_error)?,
            snapshots,
            installed_snapshot: Mutex::default(),
            observer: Mutex::new(None),
            hasher: StateHasher::default(),
        })))
    }
}

impl SharedState {
    /// Opens a view of the current state.
    pub(crate) fn view(&self) -> io::Result<StateView<'_>> {
        StateView::open(&self.database)
    }

    /// Returns the cluster level as of the last entry applied on this node.
    pub(crate) fn level(&self) -> ClusterLevel {
        ClusterLevel(self.level.load(Ordering::Relaxed))
    }

    pub(crate) fn applied_index(&self) -> Revision {
        Revision(*self.applied_index.borrow())
    }

    pub(crate) fn notify_observer(&self) {
        let observer = self.observer.lock().clone();
        if let (Some(observer), Ok(view)) = (observer, self.view()) {
            observer.on_state_changed(&view);
        }
    }
}

impl RaftStateMachine<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotSource;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let progress = self.0.progress.lock();
        Ok((progress.log_id, progress.membership.clone()))
    }

    async fn apply<Strm>(&mut self, entries: Strm) -> io::Result<()>
    where
        Strm: futures::Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + openraft::OptionalSend,
    {
        apply::apply_stream(&self.0, entries).await
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMeta, snapshot: SnapshotSource) -> io::Result<()> {
        install::install(&self.0, meta, snapshot).await
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<Snapshot>> {
        Ok(self.0.snapshots.current())
    }
}

impl RaftSnapshotBuilder<TypeConfig> for StateMachine {
    type SnapshotData = SnapshotSource;

    async fn build_snapshot(&mut self) -> io::Result<Snapshot> {
        let shared = Arc::clone(&self.0);
        self.0.env.spawn_blocking(move || snapshot::build(&shared)).await?
    }
}
