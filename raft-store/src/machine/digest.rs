//! Computes a digest of a whole replica, used to compare replicas (docs/internals/store.md, rule 23).

use std::io;

use aws_lc_rs::digest::{Context, SHA256};
use raft_store_core::Revision;

use super::{SharedState, load_progress};
use crate::agreement::{NoopPacer, Pacer};
use crate::disk::{StateView, io_error};

/// Number of key-value pairs read between two calls to the pacer.
const PAIRS_PER_PACING: usize = 64;

/// Returns the state's applied index and digest. Reads the whole state, so do not call it on an async runtime's thread.
pub(crate) fn digest(shared: &SharedState) -> io::Result<(Revision, [u8; 32])> {
    let view = shared.view()?;
    let applied = load_progress(&view)?.position.applied;
    let digest = compute_digest(&view, &mut NoopPacer)?.ok_or_else(|| io::Error::other("the hash was interrupted"))?;
    Ok((applied, digest))
}

/// Computes the SHA-256 of every key and value in a view, each prefixed with its length, with outcomes last. Returns
/// `None` if the pacer stops the work.
pub(crate) fn compute_digest(view: &StateView<'_>, pacer: &mut impl Pacer) -> io::Result<Option<[u8; 32]>> {
    let mut context = Context::new(&SHA256);
    for space in [raft_store_core::Keyspace::State, raft_store_core::Keyspace::Outcomes] {
        for (read, pair) in view.scrub(space).enumerate() {
            let (key, value) = pair?;
            for part in [key, value] {
                context.update(&(part.len() as u64).to_be_bytes());
                context.update(&part);
            }
            if read % PAIRS_PER_PACING == 0 && pacer.pace().is_break() {
                return Ok(None);
            }
        }
    }
    context.finish().as_ref().try_into().map(Some).map_err(io_error)
}

/// Reads the whole Raft log to detect corruption. The log is not part of the digest, because replicas do not hold the
/// same entries. Returns `false` if the pacer stopped the work.
pub(crate) fn scrub_log(shared: &SharedState, pacer: &mut impl Pacer) -> io::Result<bool> {
    for (read, pair) in shared.database.engine.scrub(crate::disk::LOG_FAMILY)?.enumerate() {
        pair?;
        if read % PAIRS_PER_PACING == 0 && pacer.pace().is_break() {
            return Ok(false);
        }
    }
    Ok(true)
}
