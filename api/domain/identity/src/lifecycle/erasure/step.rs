//! Scans for the traces of a user who is being erased, one batch at a time.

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

/// Number of audit events read per batch.
const EVENTS_READ: usize = if cfg!(test) { 7 } else { 2_000 };
/// Number of records or audit events that one step changes. Each takes about ten of the 1024 mutations that a
/// transaction may hold.
const CHANGED_AT_ONCE: usize = if cfg!(test) { 2 } else { 50 };

/// The position of the scan.
#[derive(Clone, Debug)]
enum Place {
    /// At the records that a deletion also removes.
    Records,
    /// In a table, after a key.
    Table(usize, Option<Vec<u8>>),
    /// In the realm's audit log, after this many events, collecting the user's IP addresses.
    Addresses(u64),
    /// In an audit log, after this many events, redacting them.
    Events(Chain, u64),
    /// At the keys of sets and markers.
    Sets,
    /// The scan is complete.
    End,
}

/// One step of an erasure, to be applied by [`take`](super::take()).
#[derive(Clone, Debug)]
pub enum Step {
    /// Removes the records that belong to the user.
    Records,
    /// Deletes or pseudonymises these records of a table.
    Table(usize, Vec<Vec<u8>>),
    /// Records the IP addresses that only this user came from, and the ids of their registration requests.
    Places(Vec<IpAddr>, Vec<RequestId>),
    /// Replaces these audit events with their redacted bodies.
    Events(Chain, Vec<(u64, Vec<u8>)>),
    /// Removes these markers.
    Markers(Vec<(RealmId, UserId, ClientId)>),
    /// Removes the remaining keys, and completes the erasure.
    End,
}

/// The result of scanning one batch.
#[derive(Clone, Debug)]
pub enum Look {
    /// Traces were found, and this step removes them.
    Found(Step),
    /// No traces are in this batch; continue scanning.
    Further,
    /// The scan is complete.
    End,
}

/// The progress of an erasure's scan. It is known only to this process: another one starts from the beginning.
#[derive(Debug)]
pub struct Erasing {
    at: (RealmId, UserId),
    place: Place,
    /// The IP addresses that the user came from. The next field holds those of all other callers.
    own: BTreeSet<IpAddr>,
    others: BTreeSet<IpAddr>,
    /// The user's registration requests found in the audit log so far.
    applications: BTreeSet<RequestId>,
}

impl Erasing {
    /// Starts a scan for the erasure with this key.
    #[must_use]
    pub const fn new(at: (RealmId, UserId)) -> Self {
        Self { at, place: Place::Records, own: BTreeSet::new(), others: BTreeSet::new(), applications: BTreeSet::new() }
    }

    /// Scans the next batch of the state for traces. Batches are small, because scanning blocks everything else on its
    /// thread.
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
