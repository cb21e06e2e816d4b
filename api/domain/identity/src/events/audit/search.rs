//! Searching a chain: who did what, to whom, when, and from where.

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

/// Events that one call looks at.
pub const MAX_LOOKED_AT: u64 = 5_000;
/// Events that are read at once.
const STEP: u64 = 250;

/// The name of an event, such as `user.suspend`, or the beginning that several share, such as `user.`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventName(String);

/// No event has this name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "no event is called {0:?}: give a whole name, such as user.suspend, or its beginning with the dot, such as user. \
    (docs/audit.md lists them)"
)]
pub struct UnknownEvent(String);

impl EventName {
    /// Takes a name that events have, or the beginning of one that ends with a dot.
    ///
    /// # Errors
    /// When no event has it.
    pub fn parse(text: &str) -> Result<Self, UnknownEvent> {
        if is_known(text) { Ok(Self(text.to_owned())) } else { Err(UnknownEvent(text.to_owned())) }
    }

    fn fits(&self, event: &str) -> bool {
        if self.0.ends_with('.') { event.starts_with(&self.0) } else { event == self.0 }
    }
}

/// What is searched for: events that fit all that is given. An event that was erased fits only a search by time; one from which
/// a person was erased fits by what is left of it.
#[derive(Default)]
pub struct Search<'a> {
    /// Events that name this person: as the one to whom it happened, as who acted, or in their details.
    pub person: Option<UserId>,
    /// Who acted: the id of a person or a client, the name of an operator or a job, `system` (which all jobs are) or `anonymous`;
    /// in a realm also a user name.
    pub actor: Option<String>,
    /// What happened.
    pub event: Option<EventName>,
    /// The earliest time, included.
    pub since: Option<Timestamp>,
    /// The end of the time, not included.
    pub until: Option<Timestamp>,
    /// Whether the request may have come from this address. Refusals are counted by network: an IPv4 address, or an IPv6
    /// /56, whose first address is asked for.
    pub address: Option<&'a (dyn Fn(IpAddr) -> bool + Sync)>,
    /// Only events with lower numbers: what [`Found::next`] said.
    pub before: Option<u64>,
    /// Events to find at most.
    pub limit: usize,
}

/// Events that were found, the newest first.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Found {
    /// Perhaps none, although there are some: a call looks at [`MAX_LOOKED_AT`] events at most.
    pub events: Vec<StoredEvent>,
    /// Where the search goes on, as [`Search::before`]; `None`: it has seen all.
    pub next: Option<u64>,
}

/// Searches the cluster's own chain, for an operator.
///
/// # Errors
/// When the caller is none, or storage fails.
pub fn in_cluster(view: &View<'_>, search: &Search<'_>, caller: &Caller) -> Result<Found, Abort> {
    caller.may_operate()?;
    of_chain(view, &Chain::Cluster, search, None)
}

/// Searches a chain, for whoever may see it. `named` is the person whose user name the actor's is.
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

/// The revision of a chain's last event before a time; zero: none is kept.
pub(crate) fn revision_before(view: &View<'_>, chain: &str, at: Timestamp) -> Result<raft_store_core::Revision, Abort> {
    let all = view.audit_base(chain)?.head.count + 1..view.audit_head(chain)?.count + 1;
    let last = first_at(view, chain, all.clone(), at)? - 1;
    let event =
        all.contains(&last).then(|| view.audit_events(chain, last, 1)).transpose()?.and_then(|mut events| events.pop());
    Ok(event.map_or(raft_store_core::Revision(0), |event| event.index))
}

/// The number of the first of these events that happened at a time or after it. They are ordered by time.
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
    /// `person` is how the person's id stands in a body, `actors` what the wanted actor may be called there.
    fn fits(&self, person: Option<&str>, actors: &[String], event: &StoredEvent) -> bool {
        // Ids have nothing that JSON would write in another way.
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

/// The addresses from which came what an event tells of.
fn addresses<'a>(said: &'a Said<'_>) -> impl Iterator<Item = IpAddr> + use<'a> {
    let counted = said.changes.get("refused").and_then(Value::as_array).into_iter().flatten();
    said.address.into_iter().chain(counted.filter_map(|count| count.get("network")?.as_str()?.parse().ok()))
}

#[cfg(test)]
#[path = "search_test.rs"]
mod tests;
