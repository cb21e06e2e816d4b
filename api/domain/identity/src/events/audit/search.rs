//! Searches an audit chain by actor, event, user, time and IP address.

use std::net::IpAddr;

use memchr::memmem;
use raft_store_core::audit::StoredEvent;
use raft_store_core::{Abort, Chain, Timestamp, View};
use serde_json::Value;

use super::line::is_known;
use super::remains::complete;
use crate::access::Caller;
use crate::event::Said;
use crate::ids::UserId;

/// Maximum number of events that one call examines.
pub const MAX_LOOKED_AT: u64 = 5_000;
/// Number of events read per batch.
const STEP: u64 = 250;

/// The name of an event, such as `user.suspend`, or a prefix that several share, such as `user.`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventName(String);

/// No event has this name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "no event is called {0:?}: specify a full name, such as user.suspend, or a prefix with its dot, such as \
     user. (docs/audit.md lists them)"
)]
pub struct UnknownEvent(String);

impl EventName {
    /// Parses the name of a known event, or a prefix of one that ends with a dot.
    ///
    /// # Errors
    /// When no event matches.
    pub fn parse(text: &str) -> Result<Self, UnknownEvent> {
        if is_known(text) { Ok(Self(text.to_owned())) } else { Err(UnknownEvent(text.to_owned())) }
    }

    fn fits(&self, event: &str) -> bool {
        if self.0.ends_with('.') { event.starts_with(&self.0) } else { event == self.0 }
    }
}

/// The criteria of an audit search; an event must match all that are set. An erased event matches only a search by
/// time. An event from which a user was erased is matched by its redacted body.
#[derive(Default)]
pub struct Search<'a> {
    /// Matches events that mention this user: as the object, as the actor, or in their details.
    pub person: Option<UserId>,
    /// The actor: the id of a user or a client, the name of an operator or a job, `system` (which matches all jobs) or
    /// `anonymous`. In a realm, a user name also works.
    pub actor: Option<String>,
    /// The event name or prefix.
    pub event: Option<EventName>,
    /// The start of the time range, inclusive.
    pub since: Option<Timestamp>,
    /// The end of the time range, exclusive.
    pub until: Option<Timestamp>,
    /// A predicate on the IP address that the request came from. Rejected attempts are counted by network (an IPv4
    /// address or an IPv6 /56), so the predicate gets the network's first address.
    pub address: Option<&'a (dyn Fn(IpAddr) -> bool + Sync)>,
    /// Matches only events with lower numbers. Pass [`Found::next`] here to continue a search.
    pub before: Option<u64>,
    /// Maximum number of events to return.
    pub limit: usize,
}

/// One page of matching events, newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// The events. May be empty even if matches exist, because a call examines at most [`MAX_LOOKED_AT`] events.
    pub events: Vec<StoredEvent>,
    /// The value for [`Search::before`] that continues the search; `None` if it is complete.
    pub next: Option<u64>,
}

/// Searches the cluster's own chain, for an operator.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn in_cluster(view: &View<'_>, search: &Search<'_>, caller: &Caller) -> Result<Found, Abort> {
    caller.may_operate()?;
    of_chain(view, &Chain::Cluster, search, None)
}

/// Searches a chain without an access check. `named` is the user whose user name equals the requested actor.
pub(crate) fn of_chain(
    view: &View<'_>,
    of: &Chain,
    search: &Search<'_>,
    named: Option<UserId>,
) -> Result<Found, Abort> {
    let chain = of.name();
    let all = view.audit_base(chain)?.head.count + 1..view.audit_head(chain)?.count + 1;
    let since = search.since.map_or(Ok(all.start), |at| first_at(view, chain, all.clone(), at))?;
    let until = search.until.map_or(Ok(all.end), |at| first_at(view, chain, all.clone(), at))?;
    let mut next = search.before.map_or(until, |before| before.min(until));
    let last = next.saturating_sub(MAX_LOOKED_AT).max(since);
    let person = search.person.map(|id| format!("\"{id}\""));
    let actors: Vec<String> = search.actor.iter().cloned().chain(named.map(|id| id.to_string())).collect();
    let mut events = Vec::new();
    while next > last && events.len() < search.limit {
        let from = next.saturating_sub(STEP).max(last);
        let mut read = view.audit_events(chain, from, usize::try_from(next - from).unwrap_or(usize::MAX))?;
        complete(view, of, &mut read)?;
        for event in read.into_iter().rev() {
            if events.len() == search.limit {
                break;
            }
            next = event.number;
            if search.fits(person.as_deref(), &actors, &event) {
                events.push(event);
            }
        }
        if events.len() < search.limit {
            next = from;
        }
    }
    Ok(Found { events, next: (next > since).then_some(next) })
}

/// Returns the revision of a chain's last event before a time, or zero if no such event is retained.
pub(crate) fn revision_before(view: &View<'_>, chain: &str, at: Timestamp) -> Result<raft_store_core::Revision, Abort> {
    let all = view.audit_base(chain)?.head.count + 1..view.audit_head(chain)?.count + 1;
    let last = first_at(view, chain, all.clone(), at)? - 1;
    let event =
        all.contains(&last).then(|| view.audit_events(chain, last, 1)).transpose()?.and_then(|mut events| events.pop());
    Ok(event.map_or(raft_store_core::Revision(0), |event| event.index))
}

/// Returns the number of the first event in a range that happened at or after a time. Events are ordered by time.
fn first_at(view: &View<'_>, chain: &str, among: std::ops::Range<u64>, at: Timestamp) -> Result<u64, Abort> {
    let (mut low, mut high) = (among.start, among.end);
    while low < high {
        let middle = low.midpoint(high);
        match view.audit_events(chain, middle, 1)?.first() {
            Some(event) if event.stamp < at => low = middle + 1,
            _ => high = middle,
        }
    }
    Ok(low)
}

impl Search<'_> {
    /// `person` is the user's id as it appears in a body, and `actors` are the names that the requested actor may have
    /// there.
    fn fits(&self, person: Option<&str>, actors: &[String], event: &StoredEvent) -> bool {
        // Ids contain nothing that JSON would escape.
        if person.is_some_and(|id| memmem::find(&event.body, id.as_bytes()).is_none()) {
            return false;
        }
        if actors.is_empty() && self.event.is_none() && self.address.is_none() {
            return true;
        }
        let Ok(said) = serde_json::from_slice::<Said<'_>>(&event.body) else { return false };
        let actor = if said.actor.id.is_empty() { &said.actor.kind } else { &said.actor.id };
        (actors.is_empty() || actors.iter().any(|wanted| wanted == actor || *wanted == said.actor.job))
            && self.event.as_ref().is_none_or(|wanted| wanted.fits(&said.what))
            && self.address.is_none_or(|fits| addresses(&said).any(fits))
    }
}

/// Returns the IP addresses that an event's requests came from.
fn addresses<'a>(said: &'a Said<'_>) -> impl Iterator<Item = IpAddr> + use<'a> {
    let counted = said.changes.get("refused").and_then(Value::as_array).into_iter().flatten();
    said.address.into_iter().chain(counted.filter_map(|count| count.get("network")?.as_str()?.parse().ok()))
}

#[cfg(test)]
#[path = "search_test.rs"]
mod tests;
