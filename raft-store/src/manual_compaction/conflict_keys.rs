//! Finds keys of deleted records in the outcomes of attempts.
//!
//! Below [`ClusterLevel::RELEASE_0_4`](raft_store_core::ClusterLevel::RELEASE_0_4), the outcome of a conflict holds the
//! whole key that caused it. Outcomes are replicated state, so only later log entries can purge them
//! (docs/internals/store.md, rule 8).

use std::io;

use prost::Message;
use raft_store_core::layout::KEY_PREFIX_BYTES;
use raft_store_core::wire::OutcomeRecord;
use raft_store_core::{Keyspace, ReadKv};

use crate::disk::io_error;
use crate::machine::SharedState;

/// Returns whether an outcome holds a key that is no longer in the state. Reads all outcomes, so do not call it on an
/// async runtime's thread.
pub(super) fn has_deleted_key(shared: &SharedState) -> io::Result<bool> {
    let view = shared.view()?;
    for pair in view.scrub(Keyspace::Outcomes) {
        let (_, value) = pair?;
        let key = OutcomeRecord::decode(&*value).map_err(io_error)?.conflict_key;
        if key.len() > KEY_PREFIX_BYTES && view.get(Keyspace::State, &key).map_err(io_error)?.is_none() {
            return Ok(true);
        }
    }
    Ok(false)
}
