//! Following the traces of somebody who is being erased, piece by piece.

use std::collections::BTreeSet;
use std::net::IpAddr;

use raft_store_core::{Abort, Chain, Read as _, View};

use super::names::Names;
use super::record::ErasedPeople;
use super::search::Page;
use super::take::goes;
use super::{events, sets};
use crate::audit;
use crate::ids::{ClientId, RealmId, RequestId, UserId};
use crate::tables::{OF_PEOPLE, SEARCHES};

/// Audit events that one look reads.
const EVENTS_READ: usize = if cfg!(test) { 7 } else { 2_000 };
/// Records, or audit events, that one step changes: each is some ten mutations of the 1024 that a transaction may hold.
const CHANGED_AT_ONCE: usize = if cfg!(test) { 2 } else { 50 };

/// Where the search is.
#[derive(Clone, Debug)]
enum Place {
    /// At what a deletion removes as well.
    Records,
    /// In a table, behind a key.
    Table(usize, Option<Vec<u8>>),
    /// In the realm's audit log, behind so many events, to learn where they came from.
    Addresses(u64),
    /// In an audit log, behind so many events.
    Events(Chain, u64),
    /// At the keys of sets and markers.
    Sets,
    /// Everything was looked at.
    End,
}

/// A piece of an erasure, to be taken by [`take`](super::take()).
#[derive(Clone, Debug)]
pub enum Step {
    /// Removes records that belong to the person.
    Records,
    /// Removes these records of a table, or writes the other id into them.
    Table(usize, Vec<Vec<u8>>),
    /// Notes where only this person came from, and how the audit log names their applications.
    Places(Vec<IpAddr>, Vec<RequestId>),
    /// Leaves this of audit events.
    Events(Chain, Vec<(u64, Vec<u8>)>),
    /// Removes these markers.
    Markers(Vec<(RealmId, UserId, ClientId)>),
    /// Removes what is left, and ends the erasure.
    End,
}

/// What a look at a piece of the state found.
#[derive(Clone, Debug)]
pub enum Look {
    /// Traces, and what is to be done about them.
    Found(Step),
    /// None here: look further.
    Further,
    /// Everything was looked at.
    End,
}

/// An erasure, as far as the search for traces has come. It is known to this process alone: another one begins anew.
#[derive(Debug)]
pub struct Erasing {
    at: (RealmId, UserId),
    place: Place,
    /// Where the person came from, and where others did.
    own: BTreeSet<IpAddr>,
    others: BTreeSet<IpAddr>,
    /// Their applications for the account, as far as the audit log told of them.
    applications: BTreeSet<RequestId>,
}

impl Erasing {
    /// The erasure with this key.
    #[must_use]
    pub const fn new(at: (RealmId, UserId)) -> Self {
        Self { at, place: Place::Records, own: BTreeSet::new(), others: BTreeSet::new(), applications: BTreeSet::new() }
    }

    /// Looks for traces in the next piece of the state. Each is small: whoever looks holds up everything else on its thread.
    ///
    /// # Errors
    /// When storage fails.
    pub fn look(&mut self, view: &View<'_>) -> Result<Look, Abort> {
        let Some(erased) = view.get::<ErasedPeople>(&self.at)? else { return Ok(Look::End) };
        let Some(names) = Names::of(&erased)? else { return Ok(Look::End) };
        let step = match self.place.clone() {
            Place::Records => {
                self.place = Place::Table(0, None);
                Some(Step::Records)
            }
            Place::Table(number, after) => self.look_at_table(view, &names, number, after.as_deref())?,
            Place::Addresses(after) => self.look_for_places(view, names, after)?,
            Place::Events(chain, after) => self.look_at_events(view, &names, chain, after)?,
            Place::Sets => match sets::markers(view, &self.at.0, names.id)? {
                markers if markers.is_empty() => {
                    self.place = Place::End;
                    Some(Step::End)
                }
                markers => Some(Step::Markers(markers)),
            },
            Place::End => return Ok(Look::End),
        };
        Ok(step.map_or(Look::Further, Look::Found))
    }

    fn look_at_table(
        &mut self,
        view: &View<'_>,
        names: &Names,
        number: usize,
        after: Option<&[u8]>,
    ) -> Result<Option<Step>, Abort> {
        let (Some((table, of_people)), Some((_, search))) = (OF_PEOPLE.get(number), SEARCHES.get(number)) else {
            self.place = Place::Addresses(0);
            return Ok(None);
        };
        let is_searched = goes(*table, of_people).is_some();
        let mut page = if is_searched { (search.look)(view, &self.at.0, names, after)? } else { Page::default() };
        if page.found.len() > CHANGED_AT_ONCE {
            page.found.truncate(CHANGED_AT_ONCE);
            page.next = page.found.last().cloned();
        }
        self.place = match page.next {
            Some(next) => Place::Table(number, Some(next)),
            None => Place::Table(number + 1, None),
        };
        Ok(if page.found.is_empty() { None } else { Some(Step::Table(number, page.found)) })
    }

    fn look_for_places(&mut self, view: &View<'_>, mut names: Names, after: u64) -> Result<Option<Step>, Abort> {
        names.applications.append(&mut self.applications);
        let realm = self.at.0.to_string();
        let mut read = view.audit_events(&realm, after + 1, EVENTS_READ)?;
        audit::complete(view, &Chain::Realm(realm.clone()), &mut read)?;
        for (place, is_own) in read.iter().filter_map(|event| events::place(&event.body, &mut names)) {
            if is_own { &mut self.own } else { &mut self.others }.insert(place);
        }
        if let Some(last) = read.last() {
            self.place = Place::Addresses(last.number);
            self.applications = names.applications;
            return Ok(None);
        }
        self.place = Place::Events(Chain::Realm(realm), 0);
        let only = self.own.difference(&self.others).copied().chain(names.places.iter().copied());
        Ok(Some(Step::Places(only.collect(), names.applications.into_iter().collect())))
    }

    fn look_at_events(
        &mut self,
        view: &View<'_>,
        names: &Names,
        chain: Chain,
        after: u64,
    ) -> Result<Option<Step>, Abort> {
        let mut read = view.audit_events(chain.name(), after + 1, EVENTS_READ)?;
        let Some(last) = read.last().map(|event| event.number) else {
            self.place = if chain == Chain::Cluster { Place::Sets } else { Place::Events(Chain::Cluster, 0) };
            return Ok(None);
        };
        audit::complete(view, &chain, &mut read)?;
        let mut left: Vec<_> =
            read.iter().filter_map(|event| Some((event.number, events::without(&event.body, names)?))).collect();
        let more = left.len() > CHANGED_AT_ONCE;
        left.truncate(CHANGED_AT_ONCE);
        let seen = left.last().filter(|_| more).map_or(last, |(number, _)| *number);
        self.place = Place::Events(chain.clone(), seen);
        Ok(if left.is_empty() { None } else { Some(Step::Events(chain, left)) })
    }
}
