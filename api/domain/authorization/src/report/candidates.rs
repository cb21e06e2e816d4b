//! Narrows a report to the users or clients that the in-memory lists cannot rule out. Their order and cursors are those
//! of a full scan.

use std::collections::BTreeSet;
use std::ops::Bound::{Excluded, Unbounded};

use raft_store_core::{AbortError, Key as _, StoredRecord, View};
use woad_identity::clients::client::Clients;
use woad_identity::listing::{ListField, RealmLists};
use woad_identity::realms::realm::Realms;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, RealmId, UserId, unchecked};

use super::table::{self, ReportRow, ReportStep};

/// The maximum number of candidates to collect, which takes a few milliseconds.
pub(super) const MAX_CANDIDATES: usize = 10_000;

/// The IDs of the records to examine; `None` for all.
pub(super) type Candidates<Id> = Option<BTreeSet<Id>>;

pub(super) fn users_created_before(lists: Option<&RealmLists>, ms: u64) -> Candidates<UserId> {
    let rows = lists?.users.list_earlier(ListField::Created, ms, MAX_CANDIDATES)?;
    Some(rows.into_iter().map(|(id, _)| UserId(id)).collect())
}

/// Finds the clients whose time in this field is before `ms`.
pub(super) fn clients_before(lists: Option<&RealmLists>, field: ListField, ms: u64) -> Candidates<ClientId> {
    let rows = lists?.clients.list_earlier(field, ms, MAX_CANDIDATES)?;
    rows.into_iter()
        .map(|(_, row)| ClientId::parse(std::str::from_utf8(row.first(ListField::ClientId)?).ok()?).ok())
        .collect()
}

/// Loads the next `limit` candidates that still exist.
fn load_next<Id: Ord, T>(
    ids: &BTreeSet<Id>,
    after: Option<&Id>,
    limit: usize,
    load: impl Fn(&Id) -> Result<Option<T>, AbortError>,
) -> Result<Vec<T>, AbortError> {
    let remaining = ids.range::<Id, _>((after.map_or(Unbounded, Excluded), Unbounded));
    remaining.filter_map(|id| load(id).transpose()).take(limit).collect()
}

/// Returns a step that iterates over these users.
pub(super) fn scan_users(
    ids: Candidates<UserId>,
    to_rows: impl Fn(&View<'_>, &StoredRecord<Realms>, StoredRecord<Users>) -> Result<Vec<ReportRow>, AbortError>
    + Send
    + 'static,
) -> ReportStep {
    let Some(ids) = ids else { return table::scan_users(to_rows) };
    table::scan_listed_users(
        move |view, realm, after, limit| {
            load_next(&ids, after.as_ref(), limit, |id| unchecked::user::get(view, realm, *id))
        },
        to_rows,
    )
}

/// Returns a step that iterates over these clients.
pub(super) fn scan_clients(
    realm: &RealmId,
    ids: Candidates<ClientId>,
    to_rows: impl Fn(&View<'_>, &StoredRecord<Realms>, StoredRecord<Clients>) -> Result<Vec<ReportRow>, AbortError>
    + Send
    + 'static,
) -> ReportStep {
    let realm = realm.clone();
    let Some(ids) = ids else { return table::scan_records::<Clients>(realm, to_rows) };
    table::scan_listed_records::<Clients>(
        realm.to_bytes(),
        move |view, after, limit| {
            load_next(&ids, after.map(|key| &key.1), limit, |id| view.get::<Clients>(&(realm.clone(), id.clone())))
        },
        to_rows,
    )
}
