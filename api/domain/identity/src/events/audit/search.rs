//! Searches an audit chain by actor, event, user, time and IP address.

use std::net::IpAddr;
use std::ops::Range;

use memchr::memmem;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, Revision, StoredRecord, Timestamp, View};
use serde_json::Value;

use super::archive::{self, PartContent, PartLookup, PartQuery};
use super::index::{AuditTerm, EventQuery, find_events};
use super::log_line::is_known;
use crate::access::Caller;
use crate::events::event::AuditEventBody;
use crate::ids::UserId;
use crate::realms::realm::Realms;

/// Maximum number of events that one call examines.
pub const MAX_SCANNED: u64 = 5_000;
/// Number of events read per batch.
const BATCH_SIZE: u64 = 250;

/// The name of an event, such as `user.suspend`, or a prefix that several share, such as `user.`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventName(String);

/// No event has this name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "unknown audit event {0:?}: specify a full name, such as user.suspend, or a prefix with its dot, such as \
     user. (docs/reference/audit-events.md lists them)"
)]
pub struct UnknownEventError(String);

impl EventName {
    /// Parses the name of a known event, or a prefix of one that ends with a dot.
    ///
    /// # Errors
    /// When no event matches.
    pub fn parse(text: &str) -> Result<Self, UnknownEventError> {
        if is_known(text) { Ok(Self(text.to_owned())) } else { Err(UnknownEventError(text.to_owned())) }
    }

    fn matches(&self, event: &str) -> bool {
        if self.0.ends_with('.') { event.starts_with(&self.0) } else { event == self.0 }
    }
}

/// The criteria of an audit search; an event must match all that are set. An erased event matches only a search by
/// time. An event from which a user was erased is matched by its redacted body.
#[derive(Default)]
pub struct AuditFilter<'a> {
    /// Matches events that mention this user: as the object, as the actor, or in their details.
    pub user: Option<UserId>,
    /// The actor: the ID of a user or a client, the name of an operator or a job, `system` (which matches all jobs) or
    /// `anonymous`. In a realm, a user name also works.
    pub actor: Option<String>,
    /// The event name or prefix.
    pub event: Option<EventName>,
    /// A predicate on the event, for criteria that a name cannot express.
    pub body_filter: Option<fn(&AuditEventBody<'_>) -> bool>,
    /// The start of the time range, inclusive.
    pub since: Option<Timestamp>,
    /// The end of the time range, exclusive.
    pub until: Option<Timestamp>,
    /// A predicate on the IP address that the request came from. Rejected attempts are counted by network (an IPv4
    /// address or an IPv6 /56), so the predicate gets the network's first address.
    pub ip_filter: Option<&'a (dyn Fn(IpAddr) -> bool + Sync)>,
    /// Matches only events with lower numbers. Pass [`AuditSearchPage::next`] here to continue a search.
    pub before: Option<u64>,
    /// Maximum number of events to return.
    pub limit: usize,
}

/// One page of matching events, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AuditSearchPage {
    /// The events. May be empty even if matches exist, because a call examines at most [`MAX_SCANNED`] events.
    pub events: Vec<StoredEvent>,
    /// The value for [`AuditFilter::before`] that continues the search; `None` if it is complete in the store.
    pub next: Option<u64>,
    /// The rest of the search, if it is complete in the store and archived events are within its range.
    pub archived: Option<ArchiveSearch>,
}

/// The continuation of a search in the archive. Only a search of the store creates one, after its access check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArchiveSearch {
    chain: AuditChain,
    before: u64,
    /// The names that the requested actor may have in an event.
    actors: Vec<String>,
}

impl ArchiveSearch {
    /// Returns the number before which the search continues.
    #[must_use]
    pub const fn before(&self) -> u64 {
        self.before
    }

    /// Searches for the newest part that may have a match. `filter` is that of the search of the store.
    ///
    /// # Errors
    /// When storage fails, or the node is sealed.
    pub fn find_part(&self, view: &View<'_>, filter: &AuditFilter<'_>) -> Result<PartLookup, AbortError> {
        let terms = filter.terms();
        let query = PartQuery { terms: terms.as_deref(), numbers: 0..self.before, times: filter.times() };
        archive::find_previous_part(view, &self.chain, &query)
    }

    /// Returns the matching events of that part.
    #[must_use]
    pub fn search_part(&self, filter: &AuditFilter<'_>, content: &PartContent) -> AuditSearchPage {
        let user = filter.user.map(|id| format!("\"{id}\""));
        let mut events = Vec::new();
        let mut next = self.before;
        for stored in content.events.iter().rev().filter(|event| event.number < self.before) {
            if events.len() == filter.limit {
                break;
            }
            next = stored.number;
            let event = StoredEvent { body: content.body(stored).to_vec(), ..*stored };
            if filter.times().contains(&event.timestamp.0) && filter.matches(user.as_deref(), &self.actors, &event) {
                events.push(event);
            }
        }
        AuditSearchPage { events, next: (next > 1).then_some(next), archived: None }
    }
}

/// Searches the cluster's own chain, for an operator.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn search_cluster(
    view: &View<'_>,
    filter: &AuditFilter<'_>,
    caller: &Caller,
) -> Result<AuditSearchPage, AbortError> {
    caller.require_operator()?;
    search_chain(view, &AuditChain::Cluster, filter, None)
}

/// Searches a chain without an access check. `actor_user` is the user whose user name equals the requested actor.
pub(crate) fn search_chain(
    view: &View<'_>,
    audit_chain: &AuditChain,
    filter: &AuditFilter<'_>,
    actor_user: Option<UserId>,
) -> Result<AuditSearchPage, AbortError> {
    let chain = audit_chain.name();
    let since = filter.since.map_or(Ok(0), |since| first_event_at(view, chain, since))?;
    let until = filter.until.map_or(Ok(u64::MAX), |until| first_event_at(view, chain, until))?;
    let user = filter.user.map(|id| format!("\"{id}\""));
    let terms = filter.terms();
    let actors: Vec<String> = filter.actor.iter().cloned().chain(actor_user.map(|id| id.to_string())).collect();
    let mut next = Some(filter.before.map_or(until, |before| before.min(until)));
    let mut remaining = MAX_SCANNED;
    let mut events = Vec::new();
    while let Some(end) = next.filter(|_| remaining > 0 && events.len() < filter.limit) {
        let query = EventQuery { terms: terms.as_deref(), numbers: since..end, limit: remaining.min(BATCH_SIZE) };
        let batch = find_events(view, audit_chain, &query)?;
        remaining = remaining.saturating_sub(batch.events.len() as u64);
        next = batch.next;
        for event in batch.events {
            if events.len() == filter.limit {
                next = Some(event.number + 1);
                break;
            }
            if filter.matches(user.as_deref(), &actors, &event) {
                events.push(event);
            }
        }
    }
    let archived_before = if next.is_none() { find_archived_end(view, audit_chain, filter)? } else { None };
    let archived = archived_before.map(|before| ArchiveSearch { chain: audit_chain.clone(), before, actors });
    Ok(AuditSearchPage { events, next, archived })
}

/// Returns the number before which a search continues in the archive, or `None` if no archived event is in its range.
fn find_archived_end(view: &View<'_>, chain: &AuditChain, filter: &AuditFilter<'_>) -> Result<Option<u64>, AbortError> {
    let before = filter.before.unwrap_or(u64::MAX).min(view.audit_base(chain.name())?.head.count + 1);
    if before <= 1 {
        return Ok(None);
    }
    let newest = archive::find_part(view, chain, before - 1)?;
    Ok(newest.filter(|part| part.last_ms >= filter.times().start).map(|_| before))
}

/// Returns the revision of one of a realm's last events before a time, or zero if no such event is retained or it may
/// have been written by another cluster.
pub(crate) fn revision_before(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    time: Timestamp,
) -> Result<Revision, AbortError> {
    let chain = AuditChain::Realm(realm.key.to_string());
    let last = first_event_at(view, chain.name(), time)? - 1;
    let event = match view.audit_events(chain.name(), last, 1)?.pop().filter(|event| event.number == last) {
        Some(stored) => Some((stored.number, stored.index)),
        None => archive::find_part_before(view, &chain, time)?.map(|part| (part.last_event, Revision(part.last_index))),
    };
    Ok(event.filter(|(number, _)| !realm.row.is_event_pre_restore(*number)).map_or(Revision(0), |(_, index)| index))
}

/// Returns the number of a chain's first retained event at or after a time, or else that of its next event.
///
/// # Errors
/// When storage fails.
pub fn first_event_at(view: &View<'_>, chain: &str, time: Timestamp) -> Result<u64, AbortError> {
    let mut low = view.audit_base(chain)?.head.count + 1;
    let mut high = view.audit_head(chain)?.count + 1;
    while low < high {
        let middle = low.midpoint(high);
        match view.audit_events(chain, middle, 1)?.first() {
            Some(event) if event.timestamp < time => low = middle + 1,
            _ => high = middle,
        }
    }
    Ok(low)
}

impl AuditFilter<'_> {
    fn terms(&self) -> Option<Vec<AuditTerm>> {
        self.user.map(|id| vec![AuditTerm::Id(id.to_string())])
    }

    /// Returns the time range in milliseconds.
    fn times(&self) -> Range<u64> {
        self.since.map_or(0, |since| since.0)..self.until.map_or(u64::MAX, |until| until.0)
    }

    /// `user` is the user's ID as it appears in a body, and `actors` are the names that the requested actor may have
    /// there.
    fn matches(&self, user: Option<&str>, actors: &[String], event: &StoredEvent) -> bool {
        // IDs contain nothing that JSON would escape.
        if user.is_some_and(|id| memmem::find(&event.body, id.as_bytes()).is_none()) {
            return false;
        }
        if actors.is_empty() && self.event.is_none() && self.ip_filter.is_none() && self.body_filter.is_none() {
            return true;
        }
        let Ok(body) = serde_json::from_slice::<AuditEventBody<'_>>(&event.body) else { return false };
        let actor = if body.actor.id.is_empty() { &body.actor.kind } else { &body.actor.id };
        (actors.is_empty() || actors.iter().any(|expected| expected == actor || *expected == body.actor.job))
            && self.event.as_ref().is_none_or(|expected| expected.matches(&body.event_name))
            && self.body_filter.is_none_or(|accepts| accepts(&body))
            && self.ip_filter.is_none_or(|accepts| source_ips(&body).any(accepts))
    }
}

/// Returns the IP addresses that an event's requests came from.
fn source_ips<'a>(body: &'a AuditEventBody<'_>) -> impl Iterator<Item = IpAddr> + use<'a> {
    let rejections = body.changes.get("refused").and_then(Value::as_array).into_iter().flatten();
    body.ip.into_iter().chain(rejections.filter_map(|count| count.get("network")?.as_str()?.parse().ok()))
}

#[cfg(test)]
#[path = "search_test.rs"]
mod tests;
