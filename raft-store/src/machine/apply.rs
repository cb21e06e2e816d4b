//! Applies committed entries to the state machine. All entries that are ready are written in one batch.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use futures::StreamExt;
use openraft::EntryPayload;
use openraft::storage::EntryResponder;
use prost::Message;
use raft_store_core::apply::{AppliedEntry, ApplyVerdict, FatalApplyError, Overlay, apply, decode};
use raft_store_core::kv::{Kv, WriteOp};
use raft_store_core::layout::{self, KeyKind};
use raft_store_core::{Keyspace, Revision, wire};

use super::{ApplyProgress, SharedState};
use crate::agreement::{StateHasher, is_round_start};
use crate::convert::{log_id_to_proto, stored_membership_to_proto};
use crate::disk::StateView;
use crate::fatal_error::FatalError;
use crate::types::{self, Entry, StoredMembership, TypeConfig};

/// Maximum number of entries written in one batch.
const MAX_BATCH_ENTRIES: usize = 256;
/// Tables with lower IDs are internal to the store; the observer is notified when they change.
const FIRST_DOMAIN_TABLE: u16 = 100;

pub(super) async fn apply_stream<S>(shared: &Arc<SharedState>, entries: S) -> io::Result<()>
where
    S: futures::Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + openraft::OptionalSend,
{
    let mut chunks = entries.ready_chunks(MAX_BATCH_ENTRIES);
    while let Some(chunk) = chunks.next().await {
        let chunk: Vec<EntryResponder<TypeConfig>> = chunk.into_iter().collect::<io::Result<_>>()?;
        let mut chunk = chunk.into_iter();
        while chunk.len() > 0 {
            apply_chunk(shared, &mut chunk)?;
        }
    }
    Ok(())
}

fn to_fatal_io_error(error: &dyn std::fmt::Display) -> io::Error {
    tracing::error!(%error, "failed to apply an entry; stopping the node");
    io::Error::other(error.to_string())
}

/// Reports the fatal error that stops the node: a storage failure, or an entry that it cannot apply. After a restart,
/// the node reaches the same entry again.
fn report_apply_error(shared: &SharedState, error: &FatalApplyError) -> io::Error {
    let fatal_errors = &shared.database.fatal_errors;
    match error {
        FatalApplyError::Kv(error) => fatal_errors.report_storage_error(error),
        _ => fatal_errors.report(FatalError::Apply(error.to_string())),
    }
    to_fatal_io_error(error)
}

/// The result of applying one log entry.
pub(crate) enum EntryOutcome {
    /// The entry carries no transaction.
    NoTransaction,
    /// No replica can decode the entry, so it has no effect anywhere.
    Poisoned,
    /// A transaction was applied, or had a conflict.
    Applied(Box<wire::TxEntry>, AppliedEntry),
}

/// Applies one entry on top of the earlier entries in the overlay.
///
/// # Errors
/// When storage fails, or the entry was written by a newer version.
pub(crate) fn apply_entry(
    progress: &mut ApplyProgress,
    overlay: &mut Overlay<'_>,
    entry: Entry,
) -> Result<EntryOutcome, FatalApplyError> {
    let index = Revision(entry.log_id.index);
    let outcome = match entry.payload {
        EntryPayload::Blank => EntryOutcome::NoTransaction,
        EntryPayload::Membership(membership) => {
            progress.membership = StoredMembership::new(Some(entry.log_id), membership);
            let bytes = stored_membership_to_proto(&progress.membership).encode_to_vec();
            overlay.push(WriteOp::Set(Keyspace::State, layout::meta_key("membership"), Some(bytes)));
            EntryOutcome::NoTransaction
        }
        EntryPayload::Normal(proposal) => {
            if let Some(decoded) = decode(&proposal.0) {
                let applied = apply(overlay, &mut progress.outcomes, &mut progress.position, index, &decoded)?;
                EntryOutcome::Applied(Box::new(decoded), applied)
            } else {
                // If the node stopped here, it would stop again on every restart.
                tracing::error!(index = index.0, "a log entry cannot be decoded; every replica skips it");
                EntryOutcome::Poisoned
            }
        }
    };
    progress.position.applied = index;
    progress.log_id = Some(entry.log_id);
    Ok(outcome)
}

/// Ends a batch of entries by writing the applied position into the state itself.
pub(crate) fn write_position(progress: &ApplyProgress, overlay: &mut Overlay<'_>) {
    if let Some(log_id) = &progress.log_id {
        let bytes = log_id_to_proto(log_id).encode_to_vec();
        overlay.push(WriteOp::Set(Keyspace::State, layout::meta_key("log_id"), Some(bytes)));
    }
    overlay.push(progress.position.to_write_op());
}

/// Applies the entries that are ready, up to and including the first one that requests a state hash.
fn apply_chunk(
    shared: &Arc<SharedState>,
    chunk: &mut std::vec::IntoIter<EntryResponder<TypeConfig>>,
) -> io::Result<()> {
    let start = Instant::now();
    let mut internal_tables_changed = false;
    let mut outcomes: Vec<AppliedEntry> = Vec::with_capacity(chunk.len());
    let mut responders = Vec::new();
    let mut last_index = 0;
    let mut hash_requested = false;
    {
        let mut progress = shared.progress.lock();
        let progress = &mut *progress;
        let view = shared.view()?;
        let mut overlay = Overlay::new(&view);
        for (entry, responder) in chunk {
            let index = entry.log_id.index;
            if let EntryPayload::Normal(proposal) = &entry.payload {
                shared.stats.bytes.inc_by(proposal.0.len() as u64);
            }
            match apply_entry(progress, &mut overlay, entry).map_err(|error| report_apply_error(shared, &error))? {
                EntryOutcome::NoTransaction => {}
                EntryOutcome::Poisoned => shared.stats.poisoned.inc(),
                EntryOutcome::Applied(entry, applied) => {
                    shared.stats.guards.inc_by(entry.guards.len() as u64);
                    internal_tables_changed |= touches_internal_tables(&entry);
                    hash_requested = is_round_start(&entry, &applied);
                    update_stats(shared, &applied);
                    outcomes.push(applied);
                }
            }
            last_index = index;
            responders.extend(responder);
            if hash_requested {
                break;
            }
        }
        write_position(progress, &mut overlay);
        let batch = overlay.into_batch();
        drop(view);
        shared.database.write(batch).map_err(|error| to_fatal_io_error(&error))?;
        shared.clock.observe(progress.position.clock);
        shared.level.store(progress.position.level.0, Ordering::Relaxed);
        if hash_requested {
            StateHasher::start_hashing(shared, Revision(last_index));
        }
    }
    if internal_tables_changed {
        shared.notify_observer();
    }
    shared.applied_index.send_replace(last_index);
    for applied in outcomes {
        shared.waiters.notify(applied);
    }
    for responder in responders {
        responder.send(types::ApplyResponse);
    }
    shared.stats.batches.inc();
    shared.stats.seconds.inc_by(start.elapsed().as_secs_f64());
    Ok(())
}

fn update_stats(shared: &SharedState, applied: &AppliedEntry) {
    shared.stats.entries.inc();
    if applied.duplicate {
        shared.stats.duplicates.inc();
    } else if matches!(applied.verdict, ApplyVerdict::Conflict(_)) {
        shared.stats.conflicts.inc();
    }
}

fn touches_internal_tables(entry: &wire::TxEntry) -> bool {
    use wire::mutation::Kind as MutationKind;
    entry.mutations.iter().any(|change| {
        let key = match &change.kind {
            Some(MutationKind::Put(put)) => &put.key,
            Some(MutationKind::Delete(key)) => key,
            _ => return false,
        };
        KeyKind::from_key(key) == Some(KeyKind::Row)
            && layout::parse_id(key).is_some_and(|table| table < FIRST_DOMAIN_TABLE)
    })
}

/// Notifies the waiters whose attempts are contained in an installed snapshot.
pub(super) fn notify_waiters_from_outcomes(shared: &SharedState, view: &StateView<'_>) {
    for attempt in shared.waiters.pending() {
        let outcome = shared.progress.lock().outcomes.get(attempt, view);
        if let Ok(Some(applied)) = outcome {
            shared.waiters.notify(applied);
        }
    }
}
