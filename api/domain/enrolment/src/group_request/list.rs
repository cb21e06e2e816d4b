//! Lists the group membership requests that a caller may see.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord, View};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::group_request::{self, GroupRequest, GroupRequestState, GroupRequests};
use woad_identity::realms::realm::Realms;
use woad_identity::text::fold;
use woad_identity::unchecked::{group, user};
use woad_identity::users::user::Users;
use woad_identity::{ClassifiedError, ErrorClass, GroupId, RealmId, RecordKey, RequestId, UserId};

use super::join_path::{JoinPath, find_join_path};

/// The maximum number of requests that one listing scans.
pub const MAX_LISTED: usize = 10_000;
/// The number of records that are read at a time.
const PAGE_SIZE: usize = 500;

/// A group membership request with its user and group name resolved.
#[derive(Clone, Debug, PartialEq)]
pub struct ResolvedGroupRequest {
    /// The request's ID.
    pub id: RequestId,
    /// The user who wants to join.
    pub user: StoredRecord<Users>,
    /// The requested group.
    pub group: GroupId,
    /// The group's full name, `a/b/c`.
    pub group_name: String,
    /// The request's state. If the user has joined the group by other means, the request counts as approved.
    pub state: GroupRequestState,
    /// The stored record.
    pub row: GroupRequest,
}

impl ResolvedGroupRequest {
    /// Returns the user's full name, or their user name if they have none.
    #[must_use]
    pub fn display_name(&self) -> String {
        super::display_name(&self.user.row)
    }
}

/// A filter for group membership requests. A field that is `None` matches every request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupRequestFilter {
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
pub struct TooManyGroupRequestsError;

impl ClassifiedError for TooManyGroupRequestsError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Unprocessable, "too-many-requests")
    }
}

/// Resolves a request's user and group name. Returns `None` if the user or the group has been deleted.
///
/// # Errors
/// When storage fails.
pub fn resolve(
    read: &dyn Read,
    realm: &RealmId,
    stored: StoredRecord<GroupRequests>,
) -> Result<Option<ResolvedGroupRequest>, AbortError> {
    let id = stored.id();
    let row = stored.row;
    let (Some(user), group) = (user::get(read, realm, row.user()?)?, row.group()?) else { return Ok(None) };
    let Some(group_name) = group::full_name(read, realm, group)? else { return Ok(None) };
    let mut state = row.state()?;
    if state == GroupRequestState::Pending && find_join_path(read, realm, user.id(), group)? == JoinPath::AlreadyMember
    {
        state = GroupRequestState::Approved;
    }
    Ok(Some(ResolvedGroupRequest { id, user, group, group_name, state, row }))
}

/// Lists the pending requests that this caller may decide, oldest first.
///
/// # Errors
/// When storage fails, or the caller's credentials are no longer valid.
pub fn list_pending(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    list_oldest_pending(view, &realm.key, usize::MAX, caller)
}

/// Lists the oldest `limit` pending requests that this caller may decide.
pub(crate) fn list_oldest_pending(
    view: &View<'_>,
    realm: &RealmId,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    let mut pending = Vec::new();
    if access::check_permissions(view, realm, caller, &[Permission::ManageAnyGroup])? != [true] {
        return Ok(pending);
    }
    let mut after = None;
    loop {
        let page = group_request::list_pending_page(view, realm, after.as_ref(), PAGE_SIZE)?;
        after = page.get(PAGE_SIZE - 1).cloned();
        pending.extend(filter_decidable(view, realm, page, caller)?);
        if after.is_none() || pending.len() >= limit {
            pending.truncate(limit);
            return Ok(pending);
        }
    }
}

/// Returns those of the pending requests that still need a decision, and that the caller may decide.
fn filter_decidable(
    view: &View<'_>,
    realm: &RealmId,
    requests: Vec<StoredRecord<GroupRequests>>,
    caller: &Caller,
) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    // A manager of the topmost group also manages the requested one, which is known without the user's memberships.
    let requested = requests.iter().map(|stored| stored.row.group()).collect::<Result<Vec<_>, _>>()?;
    let managed = check_permissions(view, realm, caller, requested.into_iter(), Permission::ManageGroup)?;
    let mut pending = Vec::new();
    for stored in requests {
        let group = stored.row.group()?;
        if managed.get(&group) == Some(&true)
            && let JoinPath::Through(topmost) = find_join_path(view, realm, stored.row.user()?, group)?
        {
            pending.push((topmost, stored));
        }
    }
    let permitted =
        check_permissions(view, realm, caller, pending.iter().map(|(topmost, _)| *topmost), Permission::ManageGroup)?;
    Ok(pending
        .into_iter()
        .filter(|(topmost, _)| permitted.get(topmost) == Some(&true))
        .map(|(_, stored)| stored)
        .collect())
}

/// Returns, for each of these groups, whether the caller has this permission on it. Each group is checked once.
fn check_permissions(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    groups: impl Iterator<Item = GroupId>,
    permission: fn(GroupId) -> Permission,
) -> Result<BTreeMap<GroupId, bool>, AbortError> {
    let mut group_ids: Vec<GroupId> = groups.collect();
    group_ids.sort_unstable();
    group_ids.dedup();
    let permissions: Vec<Permission> = group_ids.iter().copied().map(permission).collect();
    Ok(group_ids.into_iter().zip(access::check_permissions(read, realm, caller, &permissions)?).collect())
}

/// Lists a user's own requests, newest first. A client sees them only if it may read the user's groups.
///
/// # Errors
/// When storage fails, or the caller's credentials are no longer valid.
pub fn list_own(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    caller: &Caller,
) -> Result<Vec<ResolvedGroupRequest>, AbortError> {
    if access::check_permissions(read, realm, caller, &[Permission::ReadUserGroups(user)])? != [true] {
        return Ok(Vec::new());
    }
    let mut requests = group_request::list_for_user(read, realm, user)?;
    requests.sort_by_key(|request| std::cmp::Reverse(request.row.created_ms));
    build_views(read, realm, requests)
}

fn build_views(
    read: &dyn Read,
    realm: &RealmId,
    requests: Vec<StoredRecord<GroupRequests>>,
) -> Result<Vec<ResolvedGroupRequest>, AbortError> {
    requests.into_iter().filter_map(|request| resolve(read, realm, request).transpose()).collect()
}

/// Returns one request to its requester, to a manager of the group, or to a caller who may read all requests. Returns
/// `None` if it does not exist, which only the last of these can learn.
///
/// # Errors
/// When the caller may not see the request, or storage fails.
pub fn find_request(
    read: &dyn Read,
    realm: &RealmId,
    id: RequestId,
    caller: &Caller,
) -> Result<Option<ResolvedGroupRequest>, AbortError> {
    let resolved =
        group_request::get(read, realm, id)?.map(|request| resolve(read, realm, request)).transpose()?.flatten();
    let mut sufficient = vec![Permission::ReadRegistrations];
    if let Some(resolved) = &resolved {
        sufficient.push(Permission::ReadGroup(resolved.group));
        if caller.user_id() == Some(resolved.user.id()) {
            sufficient.push(Permission::ReadUserGroups(resolved.user.id()));
        }
    }
    if !access::check_permissions(read, realm, caller, &sufficient)?.contains(&true) {
        return Err(AbortError::denied(PermissionDenial::MissingPermission("iam:admin.read")));
    }
    Ok(resolved)
}

/// Lists the requests that a caller may see: their own, those for groups that they manage, or all of them if they may
/// read all requests. The result is sorted by user name, group and age, as in INDIGO IAM.
///
/// # Errors
/// When storage fails, or the caller's credentials are no longer valid. Inner error: [`TooManyGroupRequestsError`].
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    filter: &GroupRequestFilter,
    caller: &Caller,
) -> Result<Result<Vec<ResolvedGroupRequest>, TooManyGroupRequestsError>, AbortError> {
    let requests = match &filter.user_name {
        Some(name) => match user::find_by_name(view, realm, name)? {
            Some(user) => group_request::list_for_user(view, realm, user.id())?,
            None => Vec::new(),
        },
        None if !can_see_other_users(view, realm, caller)? => match caller.user_id() {
            Some(user) => group_request::list_for_user(view, realm, user)?,
            None => Vec::new(),
        },
        None if filter.state == Some(GroupRequestState::Pending) => group_request::list_pending(view, realm)?,
        None => match load_all(view, realm)? {
            Some(scanned) => scanned,
            None => return Ok(Err(TooManyGroupRequestsError)),
        },
    };
    let mut requests = filter_visible(view, realm, requests, caller)?;
    let group_name = filter.group_name.as_deref().map(fold::group_name);
    requests.retain(|request| {
        filter.state.is_none_or(|state| state == request.state)
            && group_name.as_ref().is_none_or(|name| *name == fold::group_name(&request.group_name))
    });
    let sort_key = |request: &ResolvedGroupRequest| {
        (fold::user_name(&request.user.row.user_name), request.group_name.clone(), request.row.created_ms)
    };
    requests.sort_by_cached_key(sort_key);
    Ok(Ok(requests))
}

/// Returns whether the caller may see any requests besides their own. A caller who may read some group has one of the
/// last two permissions.
fn can_see_other_users(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<bool, AbortError> {
    let permissions = [Permission::ReadRegistrations, Permission::ReadUsers, Permission::ManageAnyGroup];
    Ok(access::check_permissions(view, realm, caller, &permissions)?.contains(&true))
}

/// Loads all requests of a realm. Returns `None` if there are more than [`MAX_LISTED`].
fn load_all(view: &View<'_>, realm: &RealmId) -> Result<Option<Vec<StoredRecord<GroupRequests>>>, AbortError> {
    let mut requests: Vec<StoredRecord<GroupRequests>> = Vec::new();
    loop {
        let page = group_request::list_page(view, realm, requests.last().map(RecordKey::id), PAGE_SIZE)?;
        if page.is_empty() {
            return Ok(Some(requests));
        }
        requests.extend(page);
        if requests.len() > MAX_LISTED {
            return Ok(None);
        }
    }
}

/// Returns the views of those requests that the caller may see.
fn filter_visible(
    view: &View<'_>,
    realm: &RealmId,
    requests: Vec<StoredRecord<GroupRequests>>,
    caller: &Caller,
) -> Result<Vec<ResolvedGroupRequest>, AbortError> {
    let mut general = vec![Permission::ReadRegistrations];
    general.extend(caller.user_id().map(Permission::ReadUserGroups));
    let granted = access::check_permissions(view, realm, caller, &general)?;
    let requests = build_views(view, realm, requests)?;
    if granted.first() == Some(&true) {
        return Ok(requests);
    }
    let caller_id = caller.user_id();
    let sees_own = granted.get(1) == Some(&true);
    let can_read_group =
        check_permissions(view, realm, caller, requests.iter().map(|request| request.group), Permission::ReadGroup)?;
    let can_see = |request: &ResolvedGroupRequest| {
        (sees_own && caller_id == Some(request.user.id())) || can_read_group.get(&request.group) == Some(&true)
    };
    Ok(requests.into_iter().filter(can_see).collect())
}
