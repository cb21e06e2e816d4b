//! Starts a new log from the current state, for recovery after a lost quorum.

use std::io;

use raft_store_core::Keyspace;
use raft_store_core::kv::{Batch, WriteOp};

use super::database::Database;
use super::engine::FamilySlot;
use super::kv::{StateView, family_slot};

/// Bytes copied in one batch.
const COPY_BATCH_BYTES: usize = 1024 * 1024;

impl Database {
    /// Copies a view into a new generation, verifying checksums, and adds `changes`. One synced write then makes that
    /// generation the state, empties the log, and sets or removes the `meta` records. A crash leaves either the old
    /// state and log or the new ones. The duration is proportional to the size of the state.
    ///
    /// # Errors
    /// When the storage fails. The old state then remains in effect.
    pub(crate) fn begin_new_log(
        &self,
        view: &StateView<'_>,
        changes: Batch,
        meta: &[(&str, Option<Vec<u8>>)],
    ) -> io::Result<()> {
        let next = self.generation.load().successor();
        self.create_generation(&next)?;
        let families = next.families();
        for space in [Keyspace::State, Keyspace::Outcomes] {
            let mut batch = self.engine.batch(families)?;
            for pair in view.scrub(space) {
                let (key, value) = pair?;
                batch.put(family_slot(space), &key, &value);
                if batch.size_bytes() >= COPY_BATCH_BYTES {
                    std::mem::replace(&mut batch, self.engine.batch(families)?).commit_unsynced()?;
                }
            }
            batch.commit_unsynced()?;
        }
        let mut batch = self.engine.batch(families)?;
        for write in changes.writes {
            match write {
                WriteOp::Set(space, key, Some(value)) => batch.put(family_slot(space), &key, &value),
                WriteOp::Set(space, key, None) => batch.delete(family_slot(space), &key),
                WriteOp::DeleteRange(space, from, to) => batch.delete_range(family_slot(space), &from, &to),
            }
        }
        batch.commit_synced()?;

        let mut switch = self.log_batch()?;
        switch.delete_range(FamilySlot::First, &0u64.to_be_bytes(), &u64::MAX.to_be_bytes());
        for (name, value) in meta {
            match value {
                Some(value) => switch.put(FamilySlot::Second, name.as_bytes(), value),
                None => switch.delete(FamilySlot::Second, name.as_bytes()),
            }
        }
        switch.put(FamilySlot::Second, b"generation", &next.number.to_be_bytes());
        switch.commit_synced()
    }
}
