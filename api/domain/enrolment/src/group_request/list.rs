//! Lists the group membership requests that a caller may see.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Denied, Read, Stored, View};
use woad_identity::access::{self, Caller, Right};
use woad_identity::domain::{group, user};
use woad_identity::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realm::Realms;
use woad_identity::text::fold;
use woad_identity::user::Users;
use woad_identity::{Class, GroupId, RealmId, Refusal, RequestId, UserId};

use super::way::{Way, way};

/// The maximum number of requests that one listing scans.
pub const MAX_LISTED: usize = 10_000;
/// The number of records that are read at a time.
const PIECE: usize = 500;

/// A group membership request with its user and group name resolved.
#[derive(Clone, Debug, PartialEq)]
pub struct Shown {
    /// The request's ID.
    pub id: RequestId,
    /// The user who wants to join.
    pub person: Stored<Users>,
    /// The requested group.
    pub group: GroupId,
    /// The group's full name, `a/b/c`.
    pub group_name: String,
    /// The request's state. If the user has joined the group by other means, the request counts as approved.
    pub state: GroupRequestState,
    /// The stored record.
    pub row: GroupRequest,
}

impl Shown {
    /// Returns the user's full name, or their user name if they have none.
    #[must_use]
    pub fn called(&self) -> String {
        super::called(&self.person.row)
    }
}

/// A filter for group membership requests. A field that is `None` matches every request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// Matches requests from the user with this user name.
    pub user_name: Option<String>,
    /// Matches requests for the group with this full name.
    pub group_name: Option<String>,
    /// Matches requests in this state.
    pub state: Option<GroupRequestState>,
}

/// There are more than [`MAX_LISTED`] requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there are more than {MAX_LISTED} requests: specify a user, or list only pending requests")]
pub struct TooMany;

impl Refusal for TooMany {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Unfit, "too-many-requests")
    }
}

/// Resolves a request's user and group name. Returns `None` if the user or the group has been deleted.
///
/// # Errors
/// When storage fails.
pub fn shown(read: &impl Read, realm: &RealmId, stored: Stored<GroupRequests>) -> Result<Option<Shown>, Abort> {
    let (id, row) = (stored.key.1, stored.row);
    let (Some(person), group) = (user::get(read, realm, row.person()?)?, row.group()?) else { return Ok(None) };
    let Some(group_name) = group::full_name(read, realm, group)? else { return Ok(None) };
    let mut state = row.state()?;
    if state == GroupRequestState::Pending && way(read, realm, person.key.1, group)? == Way::Inside {
        state = GroupRequestState::Approved;
    }
    Ok(Some(Shown { id, person, group, group_name, state, row }))
}

/// Lists the pending requests that this caller may decide, oldest first.
///
/// # Errors
/// When storage fails, or the caller's credentials are no longer valid.
pub fn waiting(view: &View<'_>, realm: &Stored<Realms>, caller: &Caller) -> Result<Vec<Stored<GroupRequests>>, Abort> {
    let mut open = Vec::new();
    for stored in group_request::pending(view, &realm.key)? {
        if let Way::Through(topmost) = way(view, &realm.key, stored.row.person()?, stored.row.group()?)? {
            open.push((topmost, stored));
        }
    }
    let may = rights(view, &realm.key, caller, open.iter().map(|(topmost, _)| *topmost), Right::ManageGroup)?;
    Ok(open.into_iter().filter(|(topmost, _)| may.get(topmost) == Some(&true)).map(|(_, stored)| stored).collect())
}

/// Returns, for each of these groups, whether the caller has this permission on it. Each group is checked once.
fn rights(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    groups: impl Iterator<Item = GroupId>,
    right: fn(GroupId) -> Right,
) -> Result<BTreeMap<GroupId, bool>, Abort> {
    let mut all: Vec<GroupId> = groups.collect();
    all.sort_unstable();
    all.dedup();
    let rights: Vec<Right> = all.iter().copied().map(right).collect();
    Ok(all.into_iter().zip(access::which(read, realm, caller, &rights)?).collect())
}

/// Lists a user's own requests, newest first. A client sees them only if it may read the user's groups.
///
/// # Errors
/// When storage fails, or the caller's credentials are no longer valid.
pub fn own(read: &impl Read, realm: &RealmId, person: UserId, caller: &Caller) -> Result<Vec<Shown>, Abort> {
    if access::which(read, realm, caller, &[Right::ReadGroupsOf(person)])? != [true] {
        return Ok(Vec::new());
    }
    let mut found = group_request::of_person(read, realm, person)?;
    found.sort_by_key(|one| std::cmp::Reverse(one.row.created_ms));
    named(read, realm, found)
}

fn named(read: &impl Read, realm: &RealmId, found: Vec<Stored<GroupRequests>>) -> Result<Vec<Shown>, Abort> {
    found.into_iter().filter_map(|one| shown(read, realm, one).transpose()).collect()
}

/// Returns one request to its requester, to a manager of the group, or to a caller who may read all requests. Returns
/// `None` if it does not exist, which only the last of these can learn.
///
/// # Errors
/// When the caller may not see the request, or storage fails.
pub fn look(read: &impl Read, realm: &RealmId, id: RequestId, caller: &Caller) -> Result<Option<Shown>, Abort> {
    let found = group_request::get(read, realm, id)?.map(|one| shown(read, realm, one)).transpose()?.flatten();
    let mut enough = vec![Right::ReadRegistrations];
    if let Some(found) = &found {
        enough.push(Right::ReadGroup(found.group));
        if caller.person() == Some(found.person.key.1) {
            enough.push(Right::ReadGroupsOf(found.person.key.1));
        }
    }
    if !access::which(read, realm, caller, &enough)?.contains(&true) {
        return Err(Abort::denied(Denied::Needs("iam:admin.read")));
    }
    Ok(found)
}

/// Lists the requests that a caller may see: their own, those for groups that they manage, or all of them if they may
/// read all requests. The result is sorted by user name, group and age, as in INDIGO IAM.
///
/// # Errors
/// When storage fails, or the caller's credentials are no longer valid. Inner: [`TooMany`].
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    filter: &Filter,
    caller: &Caller,
) -> Result<Result<Vec<Shown>, TooMany>, Abort> {
    let found = match &filter.user_name {
        Some(name) => match user::by_name(view, realm, name)? {
            Some(person) => group_request::of_person(view, realm, person.key.1)?,
            None => Vec::new(),
        },
        None if filter.state == Some(GroupRequestState::Pending) => group_request::pending(view, realm)?,
        None => match every(view, realm)? {
            Some(all) => all,
            None => return Ok(Err(TooMany)),
        },
    };
    let mut found = visible(view, realm, found, caller)?;
    let group_name = filter.group_name.as_deref().map(fold::group_name);
    found.retain(|one| {
        filter.state.is_none_or(|state| state == one.state)
            && group_name.as_ref().is_none_or(|name| *name == fold::group_name(&one.group_name))
    });
    let order = |one: &Shown| (fold::user_name(&one.person.row.user_name), one.group_name.clone(), one.row.created_ms);
    found.sort_by_cached_key(order);
    Ok(Ok(found))
}

/// Loads all requests of a realm. Returns `None` if there are more than [`MAX_LISTED`].
fn every(view: &View<'_>, realm: &RealmId) -> Result<Option<Vec<Stored<GroupRequests>>>, Abort> {
    let mut all: Vec<Stored<GroupRequests>> = Vec::new();
    loop {
        let some = group_request::page(view, realm, all.last().map(|last| last.key.1), PIECE)?;
        if some.is_empty() {
            return Ok(Some(all));
        }
        all.extend(some);
        if all.len() > MAX_LISTED {
            return Ok(None);
        }
    }
}

/// Returns the views of those requests that the caller may see.
fn visible(
    view: &View<'_>,
    realm: &RealmId,
    found: Vec<Stored<GroupRequests>>,
    caller: &Caller,
) -> Result<Vec<Shown>, Abort> {
    let mut general = vec![Right::ReadRegistrations];
    general.extend(caller.person().map(Right::ReadGroupsOf));
    let has = access::which(view, realm, caller, &general)?;
    let found = named(view, realm, found)?;
    if has.first() == Some(&true) {
        return Ok(found);
    }
    let (own, sees_own) = (caller.person(), has.get(1) == Some(&true));
    let looks_after = rights(view, realm, caller, found.iter().map(|one| one.group), Right::ReadGroup)?;
    let may_see =
        |one: &Shown| (sees_own && own == Some(one.person.key.1)) || looks_after.get(&one.group) == Some(&true);
    Ok(found.into_iter().filter(may_see).collect())
}
