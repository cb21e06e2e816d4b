//! Keeps the in-memory lists in sync with the tables.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Key, Read, Revision, StoredRecord, Table, View};

use super::client_search::ClientOrder;
use super::fields::{ListField, RowEncoder};
use super::list::ResourceList;
use super::sort_index::SortFields;
use super::{RealmLists, ResourceId, RowChanges, clients, roles};
use crate::access::ReadAccess;
use crate::authentication::factor::SecondFactors;
use crate::clients::client::Clients;
use crate::ids::RealmId;
use crate::users::app_role::RoleCatalogues;
use crate::users::group::Groups;
use crate::users::user::Users;

/// The orders in which users can be listed.
pub(super) const USER_SORT_ORDERS: &[SortFields] = &[
    &[ListField::UserName],
    &[ListField::DisplayName],
    &[ListField::FormattedName],
    &[ListField::FamilyName],
    &[ListField::GivenName],
    &[ListField::GivenName, ListField::FamilyName],
    &[ListField::Email],
    &[ListField::Active],
    &[ListField::Created],
    &[ListField::Modified],
    &[ListField::EndTime],
    &[ListField::UserNameKey],
    &[ListField::FamilyNameKey],
    &[ListField::Authority],
    &[ListField::AupSigned],
];

/// A table whose records are listed.
trait ListedTable: Table {
    /// The fields by which the table's records can be sorted.
    const SORT_ORDERS: &'static [SortFields];
    /// Splits a key into the realm and the ID.
    fn split_key(key: &Self::Key) -> (&RealmId, ResourceId);
    /// Encodes the list row of a record. Returns `None` if the record is not listed.
    fn encode_row(stored: &StoredRecord<Self>) -> Option<Vec<u8>>;
}

impl ListedTable for Users {
    const SORT_ORDERS: &'static [SortFields] = USER_SORT_ORDERS;
    fn split_key((realm, id): &Self::Key) -> (&RealmId, ResourceId) {
        (realm, id.0)
    }
    fn encode_row(stored: &StoredRecord<Self>) -> Option<Vec<u8>> {
        RowEncoder::encode_user(stored)
    }
}

impl ListedTable for Groups {
    const SORT_ORDERS: &'static [SortFields] =
        &[&[ListField::DisplayName], &[ListField::Created], &[ListField::Modified]];
    fn split_key((realm, id): &Self::Key) -> (&RealmId, ResourceId) {
        (realm, id.0)
    }
    fn encode_row(stored: &StoredRecord<Self>) -> Option<Vec<u8>> {
        Some(RowEncoder::encode_group(stored))
    }
}

impl ListedTable for Clients {
    const SORT_ORDERS: &'static [SortFields] = &[
        &[ListField::DisplayName],
        &[ListField::IdleSince],
        &[ListField::SecretCreated],
        ClientOrder::Id.fields(),
        ClientOrder::Name.fields(),
        ClientOrder::Description.fields(),
        ClientOrder::Created.fields(),
        ClientOrder::LastUsed.fields(),
    ];
    fn split_key((realm, id): &Self::Key) -> (&RealmId, ResourceId) {
        (realm, clients::resource_id(id.as_str()))
    }
    fn encode_row(stored: &StoredRecord<Self>) -> Option<Vec<u8>> {
        Some(clients::encode_row(stored))
    }
}

impl ListedTable for RoleCatalogues {
    const SORT_ORDERS: &'static [SortFields] = &[&[ListField::ClientId]];
    fn split_key((realm, application): &Self::Key) -> (&RealmId, ResourceId) {
        (realm, clients::resource_id(application))
    }
    fn encode_row(stored: &StoredRecord<Self>) -> Option<Vec<u8>> {
        Some(roles::encode_row(stored))
    }
}

/// These rows are only counted. Each has one empty field, because a row cannot be empty.
impl ListedTable for SecondFactors {
    const SORT_ORDERS: &'static [SortFields] = &[];
    fn split_key((realm, id): &Self::Key) -> (&RealmId, ResourceId) {
        (realm, id.0)
    }
    fn encode_row(stored: &StoredRecord<Self>) -> Option<Vec<u8>> {
        let mut out = RowEncoder::default();
        out.push_bytes(ListField::Active, &[]);
        (!stored.row.is_empty()).then_some(out.0)
    }
}

/// The progress of a table's initial load.
enum LoadProgress<T: Table> {
    /// Loaded up to this key; `None` if nothing is loaded yet.
    UpTo(Option<T::Key>),
    /// The whole table is loaded.
    Complete,
}

struct TableSync<T: Table> {
    realms: BTreeMap<RealmId, ResourceList>,
    progress: LoadProgress<T>,
    /// The number of sort orders built so far. Each takes some time, so they are built one at a time, after all records
    /// are loaded.
    built_orders: usize,
    revision: Revision,
}

impl<T: Table> Default for TableSync<T> {
    fn default() -> Self {
        Self { realms: BTreeMap::new(), progress: LoadProgress::UpTo(None), built_orders: 0, revision: Revision(0) }
    }
}

impl<T: ListedTable> TableSync<T> {
    fn apply(&mut self, changes: BTreeMap<RealmId, RowChanges>) {
        let orders = T::SORT_ORDERS.get(..self.built_orders).unwrap_or_default();
        for (realm, changes) in changes {
            let list = self.realms.entry(realm.clone()).or_default();
            list.apply_changes(&changes, orders);
            if list.is_empty() {
                self.realms.remove(&realm);
            }
        }
    }

    /// Applies the writes since the last view to the part of the table that is already loaded.
    fn sync(&mut self, view: &View<'_>) -> Result<(), AbortError> {
        let Some(keys) = view.changed_keys::<T>(self.revision)? else {
            *self = Self { revision: view.revision(), ..Self::default() };
            return Ok(());
        };
        let mut changes: BTreeMap<RealmId, RowChanges> = BTreeMap::new();
        for key in keys {
            let is_loaded = match &self.progress {
                LoadProgress::Complete => true,
                LoadProgress::UpTo(last) => last.as_ref().is_some_and(|last| key.to_bytes() <= last.to_bytes()),
            };
            if is_loaded {
                let row = view.get::<T>(&key)?.as_ref().and_then(T::encode_row);
                let (realm, id) = T::split_key(&key);
                changes.entry(realm.clone()).or_default().insert(id, row);
            }
        }
        self.apply(changes);
        self.revision = view.revision();
        Ok(())
    }

    /// Loads at most `count` more records or, after the last one, builds one sort order. Returns whether nothing is
    /// left to do. Call `sync` with the same view first.
    fn load_step(&mut self, view: &View<'_>, count: usize) -> Result<bool, AbortError> {
        let LoadProgress::UpTo(last) = &self.progress else {
            if let Some(sort_fields) = T::SORT_ORDERS.get(self.built_orders) {
                for list in self.realms.values_mut() {
                    list.build_index(sort_fields);
                }
                self.built_orders += 1;
            }
            return Ok(self.built_orders == T::SORT_ORDERS.len());
        };
        let records = view.scan::<T>(&(), last.as_ref(), count)?;
        let mut changes: BTreeMap<RealmId, RowChanges> = BTreeMap::new();
        for stored in &records {
            let (realm, id) = T::split_key(&stored.key);
            changes.entry(realm.clone()).or_default().insert(id, T::encode_row(stored));
        }
        self.apply(changes);
        if records.len() == count {
            self.progress = LoadProgress::UpTo(records.into_iter().next_back().map(|last| last.key));
            return Ok(false);
        }
        self.progress = LoadProgress::Complete;
        Ok(false)
    }
}

/// The lengths of one realm's lists.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ListTotals {
    /// The number of users.
    pub users: usize,
    /// The number of groups.
    pub groups: usize,
    /// The number of clients.
    pub clients: usize,
}

/// The in-memory lists of all realms.
#[derive(Default)]
pub struct ListCache {
    users: TableSync<Users>,
    groups: TableSync<Groups>,
    clients: TableSync<Clients>,
    roles: TableSync<RoleCatalogues>,
    factors: TableSync<SecondFactors>,
}

impl ListCache {
    /// Updates the lists to the view's revision, and loads at most `count` more records of each table. Returns whether
    /// the lists are complete. Views must be passed in the order in which they were opened.
    ///
    /// # Errors
    /// When storage fails.
    pub fn sync(&mut self, view: &View<'_>, count: usize) -> Result<bool, AbortError> {
        self.users.sync(view)?;
        self.groups.sync(view)?;
        self.clients.sync(view)?;
        self.roles.sync(view)?;
        self.factors.sync(view)?;
        let users = self.users.load_step(view, count)?;
        let clients = self.clients.load_step(view, count)?;
        let roles = self.roles.load_step(view, count)?;
        let factors = self.factors.load_step(view, count)?;
        Ok(self.groups.load_step(view, count)? && users && clients && roles && factors)
    }

    /// Returns the totals of each realm that has users.
    #[must_use]
    pub fn totals(&self) -> BTreeMap<RealmId, ListTotals> {
        let count = |(realm, users): (&RealmId, &ResourceList)| {
            let groups = self.groups.realms.get(realm).map_or(0, ResourceList::len);
            let clients = self.clients.realms.get(realm).map_or(0, ResourceList::len);
            (realm.clone(), ListTotals { users: users.len(), groups, clients })
        };
        self.users.realms.iter().map(count).collect()
    }

    /// Returns the lists of one realm.
    #[must_use]
    pub fn for_realm<R>(&self, access: ReadAccess<'_, R>) -> RealmLists {
        let realm = access.realm();
        let users = self.users.realms.get(realm).cloned().unwrap_or_default();
        let groups = self.groups.realms.get(realm).cloned().unwrap_or_default();
        let clients = self.clients.realms.get(realm).cloned().unwrap_or_default();
        let users_with_factor = self.factors.realms.get(realm).map_or(0, ResourceList::len);
        let roles = self.roles.realms.get(realm).cloned().unwrap_or_default();
        RealmLists { users, groups, clients, roles, users_with_factor }
    }
}
