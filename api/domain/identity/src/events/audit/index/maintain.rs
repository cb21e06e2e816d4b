//! Keeps the audit index in step with its chain, as events are added, redacted and pruned.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, AuditChain, Read, Table as _, Tx, TxDecision, View};

use super::find::stored_events;
use super::record::{BLOCK_SIZE, IndexEntries, IndexEntry, IndexedRange, entry_key, first_event_of, locate};
use super::term::{TermHash, UNINDEXED, hash_terms};
use crate::events::audit::fill_redacted_bodies;
use crate::events::audit::retention::is_prunable;

/// The maximum number of entries of a block when it is indexed. One transaction writes or deletes them all, and
/// redactions can add a few.
const MAX_TERMS_PER_BLOCK: usize = 800;
/// The maximum number of terms of an indexed event, which bounds the writes of its redaction.
const MAX_TERMS_PER_EVENT: usize = 256;

/// A change to the index of a chain.
enum IndexStep {
    /// Indexes this block, which is complete.
    Add(u64),
    /// Removes the first block, so that its events can be pruned.
    RemoveFirst,
}

fn find_step(read: &dyn Read, chain: &AuditChain, range: IndexedRange) -> Result<Option<IndexStep>, AbortError> {
    if read.level() < IndexEntries::SINCE {
        return Ok(None);
    }
    let stored = stored_events(read.unguarded(), chain)?;
    let is_empty = range.events().is_empty();
    let first_block = if is_empty { (stored.start - 1).div_ceil(BLOCK_SIZE) } else { range.first_block };
    if is_prunable(read, chain, first_event_of(first_block))? {
        return Ok((!is_empty).then_some(IndexStep::RemoveFirst));
    }
    let next_block = if is_empty { first_block } else { range.end_block };
    Ok((first_event_of(next_block + 1) <= stored.end).then_some(IndexStep::Add(next_block)))
}

/// Returns whether [`run_index_step`] has work to do.
///
/// # Errors
/// When storage fails.
pub fn is_index_step_due(view: &View<'_>, chain: &AuditChain) -> Result<bool, AbortError> {
    Ok(find_step(view, chain, IndexedRange::load(view, chain)?)?.is_some())
}

/// Indexes the next complete block of a chain, or removes the oldest one if its events are due to be pruned. Returns
/// whether there was anything to do. It is safe to run twice, or on two nodes.
///
/// # Errors
/// When storage fails.
pub fn run_index_step(tx: &mut Tx<'_>, chain: &AuditChain) -> Result<TxDecision<bool>, AbortError> {
    let range = IndexedRange::load(tx, chain)?;
    let changed = match find_step(tx, chain, range)? {
        None => return Ok(TxDecision::NoWrite(false)),
        Some(IndexStep::Add(block)) => {
            for (term, mut offsets) in build_entries(load_terms(tx.unguarded(), chain, block)?) {
                offsets.sort_unstable();
                tx.put_blind::<IndexEntries>(&entry_key(chain, term, block), &IndexEntry { offsets })?;
            }
            let first_block = if range.events().is_empty() { block } else { range.first_block };
            IndexedRange { first_block, end_block: block + 1 }
        }
        Some(IndexStep::RemoveFirst) => {
            remove_block(tx, chain, range.first_block)?;
            IndexedRange { first_block: range.first_block + 1, ..range }
        }
    };
    changed.store(tx, chain)?;
    Ok(TxDecision::Commit(true))
}

/// Returns the position and the terms of each event of a block.
fn load_terms(view: &View<'_>, chain: &AuditChain, block: u64) -> Result<Vec<(u8, BTreeSet<TermHash>)>, AbortError> {
    let count = usize::try_from(BLOCK_SIZE).unwrap_or(usize::MAX);
    let mut events = view.audit_events(chain.name(), first_event_of(block), count)?;
    fill_redacted_bodies(view, chain, &mut events)?;
    Ok(events.iter().map(|event| (locate(event.number).1, hash_terms(&event.body))).collect())
}

/// Builds the entries of a block. If they would be too many, the events with the most terms are left unindexed.
fn build_entries(mut events: Vec<(u8, BTreeSet<TermHash>)>) -> BTreeMap<TermHash, Vec<u8>> {
    events.sort_by_key(|(_, terms)| Reverse(terms.len()));
    let mut entries: BTreeMap<TermHash, Vec<u8>> = BTreeMap::new();
    while let Some((offset, terms)) = events.pop() {
        let fits = terms.len() <= MAX_TERMS_PER_EVENT && entries.len() + terms.len() < MAX_TERMS_PER_BLOCK;
        for term in if fits { terms } else { BTreeSet::from([UNINDEXED]) } {
            entries.entry(term).or_default().push(offset);
        }
    }
    entries
}

fn load_offsets(tx: &Tx<'_>, chain: &AuditChain, term: TermHash, block: u64) -> Result<Vec<u8>, AbortError> {
    Ok(tx.get::<IndexEntries>(&entry_key(chain, term, block))?.map_or_default(|entry| entry.row.offsets))
}

fn remove_block(tx: &mut Tx<'_>, chain: &AuditChain, block: u64) -> Result<(), AbortError> {
    let unindexed = load_offsets(tx, chain, UNINDEXED, block)?;
    let events =
        load_terms(tx.unguarded(), chain, block)?.into_iter().filter(|(offset, _)| !unindexed.contains(offset));
    for term in events.flat_map(|(_, terms)| terms).chain([UNINDEXED]).collect::<BTreeSet<_>>() {
        tx.delete::<IndexEntries>(&entry_key(chain, term, block))?;
    }
    Ok(())
}

/// Updates the index for an event whose body is being replaced.
pub(in crate::events::audit) fn update_event(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    number: u64,
    old_body: &[u8],
    new_body: &[u8],
) -> Result<(), AbortError> {
    let range = IndexedRange::load(tx, chain)?;
    range.store(tx, chain)?;
    let (block, offset) = locate(number);
    if !range.events().contains(&number) || load_offsets(tx, chain, UNINDEXED, block)?.contains(&offset) {
        return Ok(());
    }
    let (old_terms, new_terms) = (hash_terms(old_body), hash_terms(new_body));
    for term in old_terms.symmetric_difference(&new_terms) {
        let mut offsets = load_offsets(tx, chain, *term, block)?;
        offsets.retain(|listed| *listed != offset);
        offsets.extend(new_terms.contains(term).then_some(offset));
        offsets.sort_unstable();
        let key = entry_key(chain, *term, block);
        if offsets.is_empty() {
            tx.delete::<IndexEntries>(&key)?;
        } else {
            tx.put_blind::<IndexEntries>(&key, &IndexEntry { offsets })?;
        }
    }
    Ok(())
}

/// Returns the number of the first indexed event. Only the events before it may be pruned.
pub(in crate::events::audit) fn first_indexed_event(
    read: &dyn Read,
    chain: &AuditChain,
) -> Result<Option<u64>, AbortError> {
    Ok(IndexedRange::load(read, chain)?.events().next())
}

/// Makes the transaction conflict with any other that redacts, erases or prunes a chain's events.
pub(in crate::events::audit) fn guard_events(tx: &mut Tx<'_>, chain: &AuditChain) -> Result<(), AbortError> {
    IndexedRange::load(tx, chain)?.store(tx, chain)
}

/// Returns whether the events up to `last_number` may be pruned, and keeps them from being indexed concurrently.
pub(in crate::events::audit) fn allow_pruning(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    last_number: u64,
) -> Result<bool, AbortError> {
    let range = IndexedRange::load(tx, chain)?;
    range.store(tx, chain)?;
    Ok(range.events().next().is_none_or(|first| last_number < first))
}
