//! Finds audit events by their terms, newest first.

use std::collections::BTreeSet;
use std::ops::Range;

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, View};

use super::record::{IndexEntries, IndexedRange, entry_key, first_event_of, locate};
use super::term::{AuditTerm, UNINDEXED};
use crate::events::audit::fill_redacted_bodies;

/// The maximum number of entries that one call reads for each term.
const ENTRIES_PER_TERM: usize = 64;

/// A query for the next events of a chain, from newer to older ones.
#[derive(Clone, Debug)]
pub struct EventQuery<'a> {
    /// The terms of which an event must have at least one; `None` selects every event.
    pub terms: Option<&'a [AuditTerm]>,
    /// The event numbers to search.
    pub numbers: Range<u64>,
    /// The maximum number of events to return. Must not be zero.
    pub limit: u64,
}

/// The result of an [`EventQuery`].
#[derive(Clone, Debug, Default)]
pub struct EventBatch {
    /// The events, newest first, with their redacted bodies. They include events without any of the terms, so the
    /// caller must check each. There may be none although the search is not complete.
    pub events: Vec<StoredEvent>,
    /// The end of [`EventQuery::numbers`] with which the search continues; `None` if it is complete.
    pub next: Option<u64>,
}

/// Returns the numbers of the events that a chain still has.
pub(super) fn stored_events(view: &View<'_>, chain: &AuditChain) -> Result<Range<u64>, AbortError> {
    Ok(view.audit_base(chain.name())?.head.count + 1..view.audit_head(chain.name())?.count + 1)
}

/// Counts the events of a chain that every search has to read, because they are outside the indexed blocks.
///
/// # Errors
/// When storage fails.
pub fn count_unindexed(view: &View<'_>, chain: &AuditChain) -> Result<u64, AbortError> {
    let (stored, indexed) = (stored_events(view, chain)?, IndexedRange::load(view, chain)?.events());
    Ok((stored.end - stored.start).saturating_sub(indexed.end - indexed.start))
}

/// Returns the newest events that may match a query, without an access check.
///
/// # Errors
/// When storage fails.
pub fn find_events(view: &View<'_>, chain: &AuditChain, query: &EventQuery<'_>) -> Result<EventBatch, AbortError> {
    let stored = stored_events(view, chain)?;
    let (start, end) = (query.numbers.start.max(stored.start), query.numbers.end.min(stored.end));
    if start >= end {
        return Ok(EventBatch::default());
    }
    let indexed = if query.terms.is_some() { IndexedRange::load(view, chain)?.events() } else { 0..0 };
    let (mut events, searched_from) = if let Some(terms) = query.terms.filter(|_| indexed.contains(&(end - 1))) {
        let (numbers, searched_from) = look_up(view, chain, terms, start.max(indexed.start)..end, query.limit)?;
        (read_numbers(view, chain, &numbers)?, searched_from)
    } else {
        let unindexed_from = if end > indexed.end { start.max(indexed.end) } else { start };
        let from = unindexed_from.max(end.saturating_sub(query.limit));
        (view.audit_events(chain.name(), from, usize::try_from(end - from).unwrap_or(usize::MAX))?, from)
    };
    fill_redacted_bodies(view, chain, &mut events)?;
    events.reverse();
    Ok(EventBatch { events, next: (searched_from > start).then_some(searched_from) })
}

/// Returns the highest matching numbers within indexed blocks in ascending order, and the number from which on there
/// is no other match.
fn look_up(
    view: &View<'_>,
    chain: &AuditChain,
    terms: &[AuditTerm],
    range: Range<u64>,
    limit: u64,
) -> Result<(Vec<u64>, u64), AbortError> {
    let (last_block, _) = locate(range.end - 1);
    let mut searched_from = range.start;
    let mut numbers = BTreeSet::new();
    for term in terms.iter().map(AuditTerm::hash).chain([UNINDEXED]) {
        let after = entry_key(chain, term, last_block + 1);
        let entries = view.scan::<IndexEntries>(&(chain.name().to_owned(), term), Some(&after), ENTRIES_PER_TERM)?;
        if let Some(oldest) = entries.last().filter(|_| entries.len() == ENTRIES_PER_TERM) {
            searched_from = searched_from.max(first_event_of(!oldest.key.2));
        }
        for entry in entries {
            numbers.extend(entry.row.offsets.iter().map(|offset| first_event_of(!entry.key.2) + u64::from(*offset)));
        }
    }
    let mut numbers: Vec<u64> = numbers.range(searched_from..range.end).copied().collect();
    let surplus = numbers.len().saturating_sub(usize::try_from(limit).unwrap_or(usize::MAX));
    if let Some(newest_omitted) = numbers.drain(..surplus).next_back() {
        searched_from = newest_omitted + 1;
    }
    Ok((numbers, searched_from))
}

fn read_numbers(view: &View<'_>, chain: &AuditChain, numbers: &[u64]) -> Result<Vec<StoredEvent>, AbortError> {
    let mut events = Vec::with_capacity(numbers.len());
    for run in numbers.chunk_by(|number, next| number + 1 == *next) {
        events.extend(view.audit_events(chain.name(), run.first().copied().unwrap_or_default(), run.len())?);
    }
    Ok(events)
}
