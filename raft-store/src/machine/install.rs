//! Installs a snapshot into a new generation, and switches to it with one synced batch.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::snapshot::{self, SnapshotSource};
use super::{SharedState, apply, load_progress, snapshot_stream};
use crate::disk::StateView;
use crate::types::SnapshotMeta;

/// Replaces the state with the snapshot. A crash at any point leaves either the old or the new state.
pub(super) async fn install(shared: &Arc<SharedState>, meta: &SnapshotMeta, source: SnapshotSource) -> io::Result<()> {
    let env = shared.env.clone();
    let shared = Arc::clone(shared);
    let meta = meta.clone();
    env.spawn_blocking(move || install_blocking(&shared, &meta, source)).await?
}

fn install_blocking(shared: &Arc<SharedState>, meta: &SnapshotMeta, source: SnapshotSource) -> io::Result<()> {
    let database = &shared.database;
    let staged = snapshot_stream::stage(&database.volume, &database.data_dir, source, meta)?;
    let next = database.generation.load().successor();
    database.create_generation(&next)?;
    for (name, run) in [
        (next.state_family(), snapshot_stream::state_run_path(&staged)),
        (next.outcomes_family(), snapshot_stream::outcomes_run_path(&staged)),
    ] {
        // The outcomes may be empty, whereas the state always contains at least its position.
        if name == next.state_family() || database.volume.exists(&run) {
            database.engine.ingest(name, &run)?;
        }
    }
    if load_progress(&StateView::open_generation(database, &next)?)?.log_id != meta.last_log_id {
        return Err(io::Error::new(
            io::ErrorKind::InvalidData,
            "the snapshot's state does not match the snapshot's last log ID",
        ));
    }
    // The state machine's lock blocks its readers during the switch. Open views keep their own RocksDB snapshot.
    let mut progress = shared.progress.lock();
    database.set_meta("generation", &next.number.to_be_bytes())?;
    database.generation.store(Arc::new(next));
    let view = shared.view()?;
    *progress = load_progress(&view)?;
    let applied = progress.position.applied.0;
    shared.clock.observe(progress.position.clock);
    shared.level.store(progress.position.level.0, Ordering::Relaxed);
    drop(progress);
    *shared.installed_snapshot.lock() = meta.last_log_id;
    shared.applied_index.send_replace(applied);
    apply::notify_waiters_from_outcomes(shared, &view);
    drop(view);
    shared.notify_observer();
    database.drop_other_generations();
    shared.stats.snapshots_installed.inc();
    snapshot::build(shared).map(drop)
}
