//! Applies committed entries to the state machine. All entries that are ready are written in one batch.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use futures::StreamExt;
use openraft::EntryPayload;
use openraft::storage::EntryResponder;
use prost::Message;
use raft_store_core::apply::{Applied, Fatal, Overlay, Verdict, apply, decode};
use raft_store_core::kv::{Kv, Write};
use raft_store_core::layout::{self, Kind};
use raft_store_core::{Keyspace, Revision, wire};

use super::{Progress, Shared};
use crate::agreement::{Hasher, asks_for_hash};
use crate::convert::{log_id_to, stored_membership_to};
use crate::disk::StateView;
use crate::fault::Fault;
use crate::types::{self, Entry, StoredMembership, TypeConfig};

/// Maximum number of entries written in one batch.
const APPLY_BATCH: usize = 256;
/// Tables with lower IDs are internal to the store; the observer is notified when they change.
const FIRST_FOREIGN_TABLE: u16 = 100;

pub(super) async fn apply_stream<S>(shared: &Arc<Shared>, entries: S) -> io::Result<()>
where
    S: futures::Stream<Item = io::Result<EntryResponder<TypeConfig>>> + Unpin + openraft::OptionalSend,
{
    let mut chunks = entries.ready_chunks(APPLY_BATCH);
    while let Some(chunk) = chunks.next().await {
        let chunk: Vec<EntryResponder<TypeConfig>> = chunk.into_iter().collect::<io::Result<_>>()?;
        let mut chunk = chunk.into_iter();
        while chunk.len() > 0 {
            apply_chunk(shared, &mut chunk)?;
        }
    }
    Ok(())
}

fn fatal(error: &dyn std::fmt::Display) -> io::Error {
    tracing::error!(%error, "failed to apply an entry; stopping the node");
    io::Error::other(error.to_string())
}

/// Reports the fatal error that stops the node: a storage failure, or an entry that it cannot apply. After a restart,
/// the node reaches the same entry again.
fn cannot_go_on(shared: &Shared, error: &Fatal) -> io::Error {
    let faults = &shared.database.faults;
    match error {
        Fatal::Kv(error) => faults.storage(error),
        _ => faults.report(Fault::Apply(error.to_string())),
    }
    fatal(error)
}

/// The result of applying one log entry.
pub(crate) enum Stepped {
    /// The entry carries no transaction.
    Quiet,
    /// No replica can decode the entry, so it has no effect anywhere.
    Poisoned,
    /// A transaction was applied, or had a conflict.
    Applied(Box<wire::Entry>, Applied),
}

/// Applies one entry on top of the earlier entries in the overlay.
///
/// # Errors
/// When storage fails, or the entry was written by a newer version.
pub(crate) fn step(progress: &mut Progress, overlay: &mut Overlay<'_>, entry: Entry) -> Result<Stepped, Fatal> {
    let index = Revision(entry.log_id.index);
    let stepped = match entry.payload {
        EntryPayload::Blank => Stepped::Quiet,
        EntryPayload::Membership(membership) => {
            progress.membership = StoredMembership::new(Some(entry.log_id), membership);
            let bytes = stored_membership_to(&progress.membership).encode_to_vec();
            overlay.push(Write::Set(Keyspace::State, layout::meta_key("membership"), Some(bytes)));
            Stepped::Quiet
        }
        EntryPayload::Normal(proposal) => {
            if let Some(decoded) = decode(&proposal.0) {
                let applied = apply(overlay, &mut progress.outcomes, &mut progress.position, index, &decoded)?;
                Stepped::Applied(Box::new(decoded), applied)
            } else {
                // If the node stopped here, it would stop again on every restart.
                tracing::error!(
                    index = index.0,
                    "a log entry cannot be decoded; every replica skips it"
                );
                Stepped::Poisoned
            }
        }
    };
    progress.position.applied = index;
    progress.log_id = Some(entry.log_id);
    Ok(stepped)
}

/// Ends a batch of entries by writing the applied position into the state itself.
pub(crate) fn note_position(progress: &Progress, overlay: &mut Overlay<'_>) {
    if let Some(log_id) = &progress.log_id {
        let bytes = log_id_to(log_id).encode_to_vec();
        overlay.push(Write::Set(Keyspace::State, layout::meta_key("log_id"), Some(bytes)));
    }
    overlay.push(progress.position.write());
}

/// Applies the entries that are ready, up to and including the first one that requests a state hash.
fn apply_chunk(shared: &Arc<Shared>, chunk: &mut std::vec::IntoIter<EntryResponder<TypeConfig>>) -> io::Result<()> {
    let start = Instant::now();
    let mut own_tables = false;
    let mut told: Vec<Applied> = Vec::with_capacity(chunk.len());
    let mut responders = Vec::new();
    let mut last = 0;
    let mut hash = false;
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
            match step(progress, &mut overlay, entry).map_err(|error| cannot_go_on(shared, &error))? {
                Stepped::Quiet => {}
                Stepped::Poisoned => shared.stats.poisoned.inc(),
                Stepped::Applied(entry, applied) => {
                    shared.stats.guards.inc_by(entry.guards.len() as u64);
                    own_tables |= touches_own_tables(&entry);
                    hash = asks_for_hash(&entry, &applied);
                    count(shared, &applied);
                    told.push(applied);
                }
            }
            last = index;
            responders.extend(responder);
            if hash {
                break;
            }
        }
        note_position(progress, &mut overlay);
        let batch = overlay.into_batch();
        drop(view);
        shared.database.write(batch).map_err(|error| fatal(&error))?;
        shared.clock.observe(progress.position.clock);
        shared.level.store(progress.position.level.0, Ordering::Relaxed);
        if hash {
            Hasher::hash_here(shared, Revision(last));
        }
    }
    if own_tables {
        shared.observe();
    }
    shared.applied.send_replace(last);
    for applied in told {
        shared.waiters.tell(applied);
    }
    for responder in responders {
        responder.send(types::Applied);
    }
    shared.stats.batches.inc();
    shared.stats.seconds.inc_by(start.elapsed().as_secs_f64());
    Ok(())
}

fn count(shared: &Shared, applied: &Applied) {
    shared.stats.entries.inc();
    if applied.duplicate {
        shared.stats.duplicates.inc();
    } else if matches!(applied.verdict, Verdict::Conflict(_)) {
        shared.stats.conflicts.inc();
    }
}

fn touches_own_tables(entry: &wire::Entry) -> bool {
    use wire::mutation::Kind as Change;
    entry.mutations.iter().any(|change| {
        let key = match &change.kind {
            Some(Change::Put(put)) => &put.key,
            Some(Change::Delete(key)) => key,
            _ => return false,
        };
        Kind::of(key) == Some(Kind::Row) && layout::id_of(key).is_some_and(|table| table < FIRST_FOREIGN_TABLE)
    })
}

/// Notifies the waiters whose attempts are contained in an installed snapshot.
pub(super) fn tell_from_outcomes(shared: &Shared, view: &StateView<'_>) {
    for attempt in shared.waiters.pending() {
        let known = shared.progress.lock().outcomes.get(attempt, view);
        if let Ok(Some(applied)) = known {
            shared.waiters.tell(applied);
        }
    }
}
