//! Which requests there are, as far as somebody may see them.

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

/// Requests that one list looks at.
pub const MAX_LISTED: usize = 10_000;
/// Records that are read at once.
const PIECE: usize = 500;

/// A request with the names that people know.
#[derive(Clone, Debug, PartialEq)]
pub struct Shown {
    /// Its id.
    pub id: RequestId,
    /// Who wants to join.
    pub person: Stored<Users>,
    /// The group.
    pub group: GroupId,
    /// Its full name, `a/b/c`.
    pub group_name: String,
    /// What became of it. Whoever came into the group otherwise counts as let in.
    pub state: GroupRequestState,
    /// Its record.
    pub row: GroupRequest,
}

impl Shown {
    /// What the person is called: their name or, if they have none, their user name.
    #[must_use]
    pub fn called(&self) -> String {
        super::called(&self.person.row)
    }
}

/// Which requests are wanted. `None`: any.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// Those of the person with this user name.
    pub user_name: Option<String>,
    /// Those to join the group with this full name.
    pub group_name: Option<String>,
    /// Those of which this became.
    pub state: Option<GroupRequestState>,
}

/// There are more than [`MAX_LISTED`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there are more than {MAX_LISTED} requests: name a person, or ask only for those that wait")]
pub struct TooMany;

impl Refusal for TooMany {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Unfit, "too-many-requests")
    }
}

/// A request with its names; `None`: the person or the group is gone.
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

/// The requests on which this caller may decide, the oldest first.
///
/// # Errors
/// When storage fails, or what the caller presented does not count any more.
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

/// For each of these groups, whether the caller has this right over it. Each is looked at once.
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

/// One's own requests, the newest first. An application sees them if it is shown one's groups.
///
/// # Errors
/// When storage fails, or what the caller presented does not count any more.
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

/// One request, for whoever made it, looks after the group, or may see who asks for what. `None`: there is none, which only the
/// last of these learn.
///
/// # Errors
/// When the caller may not see it, or storage fails.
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

/// The requests that a caller may see: their own, those to join groups that they look after or, for whoever may see who asks for
/// what, all. By user name, group and age, as INDIGO IAM lists them.
///
/// # Errors
/// When storage fails, or what the caller presented does not count any more. Inner: [`TooMany`].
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

/// Every request of a realm; `None`: there are more than [`MAX_LISTED`].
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

/// Those that the caller may see.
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
