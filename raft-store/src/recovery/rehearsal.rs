//! Runs a restore on a private copy of the state without creating a cluster, so that a part of the result can be
//! imported into a running one.

use std::sync::Arc;

use raft_store_core::kv::{Batch, Kv as _, WriteOp};
use raft_store_core::layout::KeyKind;
use raft_store_core::{Keyspace, ReadKv as _};

use super::new_cluster::FoundingNode;
use super::rebuild::{RebuiltState, StateLoader};
use super::restore::{RestoreBuilder, RestoreError, RestoreSession};
use super::{INCARNATION_BITS, RecoveryStepsFn};
use crate::disk::{StateView, io_error};

/// The number of keys that are examined at a time.
const KEYS_PER_BATCH: usize = 4096;

impl RestoreSession {
    /// Starts loading a further backed-up state, under a name that this session has not used yet.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn load_named(&self, name: &str) -> Result<StateLoader, RestoreError> {
        StateLoader::begin(self.env.clone(), &self.work_dir.join(name))
    }

    /// Returns a copy of `point` to which the domain's steps have been applied, in the given incarnation. `name` is as
    /// in [`Self::load_named`]. The copy uses the data keys of `last`, which include those of `point`.
    ///
    /// # Errors
    /// When a step or the disk fails.
    pub fn rehearse(
        &self,
        name: &str,
        point: &RebuiltState,
        last: &RebuiltState,
        incarnation: u64,
        domain_steps: RecoveryStepsFn<'_>,
    ) -> Result<RebuiltState, RestoreError> {
        let steps = point.view(domain_steps)?;
        let mut copy = point.branch_into(self.work_dir.join(name))?;
        copy.sealer = Arc::clone(&last.sealer);
        let founder = FoundingNode { env: &self.env, options: &self.options, sealer: &last.sealer, node: 0 };
        let mut builder =
            RestoreBuilder { founder, restored_state: &mut copy, next_index: incarnation << INCARNATION_BITS };
        builder.raise_level()?;
        builder.run_in_batches(&steps)?;
        Ok(copy)
    }
}

impl RebuiltState {
    /// Removes the records and index entries for whose physical key and value `is_unwanted` returns true. No log can be
    /// replayed on the state afterwards.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn remove_records(&self, is_unwanted: impl Fn(&[u8], &[u8]) -> bool) -> Result<(), RestoreError> {
        let kv = StateView::open(&self.database)?;
        let mut from = vec![KeyKind::Row as u8];
        loop {
            let pairs = kv.range(Keyspace::State, &from, &[KeyKind::Epoch as u8], KEYS_PER_BATCH).map_err(io_error)?;
            let Some((last, _)) = pairs.last() else { return Ok(()) };
            from = [last.as_slice(), &[0]].concat();
            let unwanted = pairs.into_iter().filter(|(key, value)| is_unwanted(key, value));
            let writes = unwanted.map(|(key, _)| WriteOp::Set(Keyspace::State, key, None)).collect();
            self.database.write(Batch { writes }).map_err(io_error)?;
        }
    }
}
