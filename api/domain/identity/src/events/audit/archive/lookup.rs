//! Finds archived parts, without an access check.

use std::fmt;
use std::ops::Range;

use raft_store_core::audit::{ChainBase, ChainHead, StoredEvent};
use raft_store_core::{AbortError, AuditChain, Read, SealedValue, Timestamp, View};
use zeroize::Zeroizing;

use super::append::MAX_PART_EVENTS;
use super::record::{Archive, ArchivedPart, ArchivedParts, PartFilters, PendingErasures, event_key};
use crate::events::audit::{AuditTerm, index};

/// The maximum number of parts that one call of [`find_previous_part`] examines.
const PARTS_PER_STEP: usize = 64;

/// A part with everything that is needed to read its object.
#[derive(Clone)]
pub struct OpenedPart {
    /// The chain that the part belongs to.
    pub chain: AuditChain,
    /// The part's record.
    pub row: ArchivedPart,
    /// The secret of its object.
    pub key: Zeroizing<[u8; 32]>,
    /// The events that were erased after the object was written.
    pub pending_erasures: Vec<u64>,
}

impl fmt::Debug for OpenedPart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OpenedPart").field("object", &self.row.object).finish_non_exhaustive()
    }
}

impl OpenedPart {
    fn open(view: &View<'_>, chain: &AuditChain, row: ArchivedPart) -> Result<Self, AbortError> {
        let secret =
            view.unseal::<ArchivedParts>(&event_key(chain, row.last_event), &SealedValue(row.sealed_key.clone()))?;
        let key =
            <[u8; 32]>::try_from(secret.as_slice()).map_err(|_| AbortError::corrupt("key of an archived part"))?;
        let pending_erasures = list_pending_erasures(view, chain, &row)?;
        Ok(Self { chain: chain.clone(), row, key: Zeroizing::new(key), pending_erasures })
    }
}

impl ArchivedPart {
    /// Returns the chain's head before the first event, or `None` if the record is malformed.
    pub(super) fn base_head(&self) -> Option<ChainHead> {
        Some(ChainHead {
            count: self.first_event.checked_sub(1)?,
            digest: self.base_digest.as_slice().try_into().ok()?,
        })
    }
}

/// Returns the number of a chain's last archived event, or `None` if it has no parts.
pub(in crate::events::audit) fn last_archived(read: &dyn Read, chain: &AuditChain) -> Result<Option<u64>, AbortError> {
    let archive = Archive::load(read, chain)?;
    Ok((archive.parts > 0).then_some(archive.last_event))
}

/// Returns the oldest part whose last event is after the event `number`.
pub(super) fn find_part_after(
    view: &View<'_>,
    chain: &AuditChain,
    number: u64,
) -> Result<Option<ArchivedPart>, AbortError> {
    let after = event_key(chain, number);
    Ok(view.scan::<ArchivedParts>(&after.0, Some(&after), 1)?.pop().map(|stored| stored.row))
}

/// Returns the part that contains an event.
pub(in crate::events::audit) fn find_part(
    view: &View<'_>,
    chain: &AuditChain,
    number: u64,
) -> Result<Option<ArchivedPart>, AbortError> {
    Ok(find_part_after(view, chain, number.saturating_sub(1))?.filter(|part| part.first_event <= number))
}

/// Returns the newest part whose events are all older than a time.
pub(in crate::events::audit) fn find_part_before(
    view: &View<'_>,
    chain: &AuditChain,
    time: Timestamp,
) -> Result<Option<ArchivedPart>, AbortError> {
    let (mut found, mut low, mut high) = (None, 0, last_archived(view, chain)?.unwrap_or_default());
    while low < high {
        let middle = low.midpoint(high);
        match find_part_after(view, chain, middle)?.filter(|part| part.last_ms < time.0) {
            Some(part) => (low, found) = (part.last_event, Some(part)),
            None => high = middle,
        }
    }
    Ok(found)
}

/// Returns whether an event is in the archive.
///
/// # Errors
/// When storage fails.
pub fn is_archived(view: &View<'_>, chain: &AuditChain, number: u64) -> Result<bool, AbortError> {
    Ok(find_part(view, chain, number)?.is_some())
}

/// Opens the part that contains an event.
///
/// # Errors
/// When storage fails, or the node is sealed.
pub fn open_part(view: &View<'_>, chain: &AuditChain, number: u64) -> Result<Option<OpenedPart>, AbortError> {
    find_part(view, chain, number)?.map(|row| OpenedPart::open(view, chain, row)).transpose()
}

pub(super) fn list_pending_erasures(
    view: &View<'_>,
    chain: &AuditChain,
    part: &ArchivedPart,
) -> Result<Vec<u64>, AbortError> {
    let after = event_key(chain, part.first_event.saturating_sub(1));
    let pending = view.scan::<PendingErasures>(&after.0, Some(&after), MAX_PART_EVENTS)?;
    Ok(pending.iter().map(|stored| stored.key.1).filter(|number| *number <= part.last_event).collect())
}

/// Returns the numbers of at most `limit` erased events of a chain that are still in the objects of their parts.
///
/// # Errors
/// When storage fails.
pub fn list_erased_events(view: &View<'_>, chain: &AuditChain, limit: usize) -> Result<Vec<u64>, AbortError> {
    Ok(view.scan::<PendingErasures>(&chain.name().to_owned(), None, limit)?.iter().map(|stored| stored.key.1).collect())
}

/// Returns the base before a chain's oldest event, whether that is in the archive or in the store.
fn load_base(view: &View<'_>, chain: &AuditChain) -> Result<ChainBase, AbortError> {
    let stored = view.audit_base(chain.name())?;
    let Some(oldest) = find_part_after(view, chain, 0)?.filter(|part| part.first_event <= stored.head.count) else {
        return Ok(stored);
    };
    let head = oldest.base_head().ok_or_else(|| AbortError::corrupt("archived part"))?;
    Ok(ChainBase { head, checkpoint: oldest.base_checkpoint })
}

/// Returns the base before a chain's oldest event, and all its parts, oldest first. The store may still have some or
/// all events of the newest part.
///
/// # Errors
/// When storage fails, or the node is sealed.
pub fn list_parts(view: &View<'_>, chain: &AuditChain) -> Result<(ChainBase, Vec<OpenedPart>), AbortError> {
    let stored = view.scan::<ArchivedParts>(&chain.name().to_owned(), None, usize::MAX)?;
    let parts = stored.into_iter().map(|part| OpenedPart::open(view, chain, part.row)).collect::<Result<_, _>>()?;
    Ok((load_base(view, chain)?, parts))
}

/// The locations of consecutive events of a chain.
#[derive(Clone, Debug)]
pub struct EventLocations {
    /// The base before the chain's oldest event.
    pub base: ChainBase,
    /// The parts that contain the first of the events, and possibly others, oldest first.
    pub parts: Vec<OpenedPart>,
    /// The remaining events, from the store.
    pub stored: Vec<StoredEvent>,
}

/// Locates at most `limit` events of a chain, starting at the number `from` or else at the oldest event.
///
/// # Errors
/// When storage fails, or the node is sealed and some of the events are archived.
pub fn locate_events(
    view: &View<'_>,
    chain: &AuditChain,
    from: u64,
    limit: usize,
) -> Result<EventLocations, AbortError> {
    let base = load_base(view, chain)?;
    let last_pruned = view.audit_base(chain.name())?.head.count;
    let mut next = from.max(base.head.count + 1);
    let end = next.saturating_add(limit as u64);
    let mut parts = Vec::new();
    while next < end && next <= last_pruned {
        let part = open_part(view, chain, next)?.ok_or_else(|| AbortError::corrupt("gap in an audit archive"))?;
        next = part.row.last_event + 1;
        parts.push(part);
    }
    let stored = match usize::try_from(end.saturating_sub(next)).unwrap_or(limit) {
        0 => Vec::new(),
        remaining => view.audit_events(chain.name(), next, remaining)?,
    };
    Ok(EventLocations { base, parts, stored })
}

/// A query for the next part of a chain, from newer to older ones.
pub(crate) struct PartQuery<'a> {
    /// The terms of which an event must have at least one; `None` selects every event.
    pub(crate) terms: Option<&'a [AuditTerm]>,
    /// The event numbers to search.
    pub(crate) numbers: Range<u64>,
    /// The times to search, in milliseconds of cluster time.
    pub(crate) times: Range<u64>,
}

/// The result of one step of a search for parts.
#[derive(Clone, Debug)]
pub enum PartLookup {
    /// This part may have a matching event, and no newer one has.
    Found(Box<OpenedPart>),
    /// No part was found yet. The search continues before the event with this number.
    Continue(u64),
    /// No further part has a matching event.
    Finished,
}

/// Searches for the newest part that may match a query.
pub(crate) fn find_previous_part(
    view: &View<'_>,
    chain: &AuditChain,
    query: &PartQuery<'_>,
) -> Result<PartLookup, AbortError> {
    let Some(last) = last_archived(view, chain)? else { return Ok(PartLookup::Finished) };
    let is_in_range = |part: &ArchivedPart| part.last_event >= query.numbers.start && part.last_ms >= query.times.start;
    let mut before = query.numbers.end.min(last + 1);
    for _ in 0..PARTS_PER_STEP {
        let Some(part) = find_part(view, chain, before.saturating_sub(1))?.filter(is_in_range) else {
            return Ok(PartLookup::Finished);
        };
        if part.first_ms < query.times.end && may_have_terms(view, chain, &part, query.terms)? {
            return Ok(PartLookup::Found(Box::new(OpenedPart::open(view, chain, part)?)));
        }
        before = part.first_event;
    }
    Ok(PartLookup::Continue(before))
}

fn may_have_terms(
    view: &View<'_>,
    chain: &AuditChain,
    part: &ArchivedPart,
    terms: Option<&[AuditTerm]>,
) -> Result<bool, AbortError> {
    let Some(terms) = terms else { return Ok(true) };
    let filter = view.get::<PartFilters>(&event_key(chain, part.last_event))?;
    Ok(filter.is_none_or(|filter| index::may_contain_any(&filter.row.bits, terms)))
}
