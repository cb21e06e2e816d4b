//! Selects the events of a chain's next part, and records that part.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, DAY_MS, Read as _, Timestamp, Tx, TxDecision, View};

use super::content::PartContent;
use super::record::{Archive, ArchivedPart};
use super::update::{UploadedPart, store_part};
use crate::events::audit::index;
use crate::events::subscription::DeliveryCursors;

/// The maximum number of events in a part.
pub const MAX_PART_EVENTS: usize = 4096;
/// A part takes no further event once its bodies have this size.
const MAX_PART_BYTES: usize = 4 * 1024 * 1024;
/// The longest time between the first and the last event of a part. The retention removes only whole parts.
const MAX_PART_SPAN_MS: u64 = 7 * DAY_MS;
/// The age up to which an event stays in the store while a subscription has not received it.
const MAX_DELIVERY_WAIT_MS: u64 = 30 * DAY_MS;
/// The number of events that are read at a time.
const BATCH_SIZE: usize = 256;

fn load_event_time(view: &View<'_>, chain: &AuditChain, number: u64) -> Result<Option<Timestamp>, AbortError> {
    Ok(view.audit_events(chain.name(), number, 1)?.first().map(|event| event.timestamp))
}

/// Returns the number of the first event of the next part, or `None` while the previous part is still being pruned.
fn find_first_event(view: &View<'_>, chain: &AuditChain, archive: Archive) -> Result<Option<u64>, AbortError> {
    let last_pruned = view.audit_base(chain.name())?.head.count;
    Ok((archive.after_seconds != 0 && (archive.parts == 0 || archive.last_event == last_pruned))
        .then_some(last_pruned + 1))
}

/// Returns the time of the oldest event that a subscription may still send.
fn find_undelivered_time(view: &View<'_>, chain: &AuditChain) -> Result<Option<Timestamp>, AbortError> {
    let cursors = view.scan::<DeliveryCursors>(&chain.name().to_owned(), None, usize::MAX)?;
    let positions = cursors.iter().map(|cursor| cursor.row.rejection_streak.map_or(cursor.row.position, |s| s.after));
    positions.min().map_or(Ok(None), |position| load_event_time(view, chain, position + 1))
}

/// Returns the time before which events go into the next part, if that part is due. A part that would not be full waits
/// for further events, so that a quiet chain does not get a part for each of them.
pub(super) fn find_due_cutoff(
    view: &View<'_>,
    chain: &AuditChain,
    archive: Archive,
) -> Result<Option<Timestamp>, AbortError> {
    let Some(first) = find_first_event(view, chain, archive)? else { return Ok(None) };
    let age_ms = u64::from(archive.after_seconds) * 1000;
    let ago = |ms: u64| Timestamp(view.now().0.saturating_sub(ms));
    let mut cutoff = ago(age_ms);
    let Some(oldest) = load_event_time(view, chain, first)?.filter(|time| *time < cutoff) else { return Ok(None) };
    if let Some(undelivered) = find_undelivered_time(view, chain)? {
        cutoff = cutoff.min(undelivered.max(ago(MAX_DELIVERY_WAIT_MS)));
    }
    let is_due = oldest.plus_ms(age_ms.min(MAX_PART_SPAN_MS)) < cutoff
        || load_event_time(view, chain, first + MAX_PART_EVENTS as u64 - 1)?.is_some_and(|time| time < cutoff);
    Ok(is_due.then(|| cutoff.min(oldest.plus_ms(MAX_PART_SPAN_MS))))
}

fn collect_events(
    view: &View<'_>,
    chain: &AuditChain,
    first: u64,
    cutoff: Timestamp,
) -> Result<Vec<StoredEvent>, AbortError> {
    let mut events = Vec::new();
    let mut bytes = 0;
    loop {
        let batch = view.audit_events(chain.name(), first + events.len() as u64, BATCH_SIZE)?;
        if batch.is_empty() {
            return Ok(events);
        }
        for event in batch {
            if event.timestamp >= cutoff || events.len() == MAX_PART_EVENTS || bytes >= MAX_PART_BYTES {
                return Ok(events);
            }
            bytes += event.body.len();
            events.push(event);
        }
    }
}

/// Returns the record and the content of a chain's next part, if one is due. The record has no object yet.
///
/// # Errors
/// When storage fails.
pub fn draft_next_part(view: &View<'_>, chain: &AuditChain) -> Result<Option<(ArchivedPart, PartContent)>, AbortError> {
    let Some(cutoff) = find_due_cutoff(view, chain, Archive::load(view, chain)?)? else { return Ok(None) };
    let base = view.audit_base(chain.name())?;
    let events = collect_events(view, chain, base.head.count + 1, cutoff)?;
    let Some((first, last)) = events.first().zip(events.last()) else { return Ok(None) };
    let row = ArchivedPart {
        first_event: base.head.count + 1,
        last_event: last.number,
        first_ms: first.timestamp.0,
        last_ms: last.timestamp.0,
        last_index: last.index.0,
        base_digest: base.head.digest.to_vec(),
        base_checkpoint: base.checkpoint,
        head_digest: last.head.to_vec(),
        ..ArchivedPart::default()
    };
    Ok(Some((row, PartContent::from_store(view, chain, events)?)))
}

/// Records a new part whose object has this content, so that its events are pruned from the store. Returns `false`, and
/// writes nothing, if the part is no longer the next one, or one of its events was erased or redacted in the meantime.
///
/// # Errors
/// When storage fails, or the node is sealed.
pub fn add_part(
    tx: &mut Tx<'_>,
    uploaded: &UploadedPart,
    content: &PartContent,
) -> Result<TxDecision<bool>, AbortError> {
    let (chain, row) = (&uploaded.part.chain, &uploaded.part.row);
    let archive = Archive::load(tx, chain)?;
    index::guard_events(tx, chain)?;
    let view = tx.unguarded();
    let stored = view.audit_events(chain.name(), row.first_event, content.events.len())?;
    let is_current = find_first_event(view, chain, archive)? == Some(row.first_event)
        && PartContent::from_store(view, chain, stored)? == *content;
    if !is_current || !store_part(tx, uploaded)? {
        return Ok(TxDecision::NoWrite(false));
    }
    Archive { last_event: row.last_event, parts: archive.parts + 1, bytes: archive.bytes + row.bytes, ..archive }
        .store(tx, chain)?;
    Ok(TxDecision::Commit(true))
}
