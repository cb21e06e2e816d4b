//! Keeps the in-memory lists in sync with the tables.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Key, Read, Revision, Stored, Table, View};

use super::fields::{Field, Written};
use super::list::List;
use super::ordered::By;
use super::{Changes, Id, OfRealm};
use crate::access::Seen;
use crate::group::Groups;
use crate::ids::RealmId;
use crate::user::Users;

/// The orders in which users can be listed.
pub(super) const PEOPLE: &[By] = &[
    &[Field::UserName],
    &[Field::DisplayName],
    &[Field::FormattedName],
    &[Field::FamilyName],
    &[Field::GivenName],
    &[Field::GivenName, Field::FamilyName],
    &[Field::Email],
    &[Field::Active],
    &[Field::Created],
    &[Field::Modified],
    &[Field::Ends],
];

/// A table whose records are listed.
trait Listed: Table {
    /// The fields by which the table's records can be sorted.
    const ORDERS: &'static [By];
    /// Splits a key into the realm and the ID.
    fn parts(key: &Self::Key) -> (&RealmId, Id);
    /// Encodes the list row of a record. Returns `None` if the record is not listed.
    fn row(stored: &Stored<Self>) -> Option<Vec<u8>>;
}

impl Listed for Users {
    const ORDERS: &'static [By] = PEOPLE;
    fn parts((realm, id): &Self::Key) -> (&RealmId, Id) {
        (realm, id.0)
    }
    fn row(stored: &Stored<Self>) -> Option<Vec<u8>> {
        Written::user(stored)
    }
}

impl Listed for Groups {
    const ORDERS: &'static [By] = &[&[Field::DisplayName], &[Field::Created], &[Field::Modified]];
    fn parts((realm, id): &Self::Key) -> (&RealmId, Id) {
        (realm, id.0)
    }
    fn row(stored: &Stored<Self>) -> Option<Vec<u8>> {
        Some(Written::group(stored))
    }
}

/// The progress of a table's initial load.
enum Reached<T: Table> {
    /// Loaded up to this key; `None` if nothing is loaded yet.
    Key(Option<T::Key>),
    /// The whole table is loaded.
    End,
}

struct Follower<T: Table> {
    realms: BTreeMap<RealmId, List>,
    reached: Reached<T>,
    /// The number of sort orders built so far. Each takes some time, so they are built one at a time, after all records
    /// are loaded.
    orders: usize,
    at: Revision,
}

impl<T: Table> Default for Follower<T> {
    fn default() -> Self {
        Self { realms: BTreeMap::new(), reached: Reached::Key(None), orders: 0, at: Revision(0) }
    }
}

impl<T: Listed> Follower<T> {
    fn take(&mut self, changes: BTreeMap<RealmId, Changes>) {
        let orders = T::ORDERS.get(..self.orders).unwrap_or_default();
        for (realm, changes) in changes {
            let list = self.realms.entry(realm.clone()).or_default();
            list.change(&changes, orders);
            if list.is_empty() {
                self.realms.remove(&realm);
            }
        }
    }

    /// Applies the writes since the last view to the part of the table that is already loaded.
    fn follow(&mut self, view: &View<'_>) -> Result<(), Abort> {
        let Some(keys) = view.changed::<T>(self.at)? else {
            *self = Self { at: view.revision(), ..Self::default() };
            return Ok(());
        };
        let mut changes: BTreeMap<RealmId, Changes> = BTreeMap::new();
        for key in keys {
            let was_read = match &self.reached {
                Reached::End => true,
                Reached::Key(last) => last.as_ref().is_some_and(|last| key.to_bytes() <= last.to_bytes()),
            };
            if was_read {
                let row = view.get::<T>(&key)?.as_ref().and_then(T::row);
                let (realm, id) = T::parts(&key);
                changes.entry(realm.clone()).or_default().insert(id, row);
            }
        }
        self.take(changes);
        self.at = view.revision();
        Ok(())
    }

    /// Loads at most `count` more records or, after the last one, builds one sort order. Returns whether nothing is
    /// left to do. Call `follow` with the same view first.
    fn read(&mut self, view: &View<'_>, count: usize) -> Result<bool, Abort> {
        let Reached::Key(last) = &self.reached else {
            if let Some(by) = T::ORDERS.get(self.orders) {
                for list in self.realms.values_mut() {
                    list.order(by);
                }
                self.orders += 1;
            }
            return Ok(self.orders == T::ORDERS.len());
        };
        let records = view.scan::<T>(&(), last.as_ref(), count)?;
        let mut changes: BTreeMap<RealmId, Changes> = BTreeMap::new();
        for stored in &records {
            let (realm, id) = T::parts(&stored.key);
            changes.entry(realm.clone()).or_default().insert(id, T::row(stored));
        }
        self.take(changes);
        if records.len() == count {
            self.reached = Reached::Key(records.into_iter().next_back().map(|last| last.key));
            return Ok(false);
        }
        self.reached = Reached::End;
        Ok(false)
    }
}

/// The in-memory lists of all realms.
#[derive(Default)]
pub struct Lists {
    users: Follower<Users>,
    groups: Follower<Groups>,
}

impl Lists {
    /// Updates the lists to the view's revision, and loads at most `count` more records of each table. Returns whether
    /// the lists are complete. Views must be passed in the order in which they were opened.
    ///
    /// # Errors
    /// When storage fails.
    pub fn follow(&mut self, view: &View<'_>, count: usize) -> Result<bool, Abort> {
        self.users.follow(view)?;
        self.groups.follow(view)?;
        let users = self.users.read(view, count)?;
        Ok(self.groups.read(view, count)? && users)
    }

    /// Returns the lists of one realm.
    #[must_use]
    pub fn of<R>(&self, seen: Seen<'_, R>) -> OfRealm {
        let realm = seen.realm();
        let users = self.users.realms.get(realm).cloned().unwrap_or_default();
        let groups = self.groups.realms.get(realm).cloned().unwrap_or_default();
        OfRealm { users, groups }
    }
}
