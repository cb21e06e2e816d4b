//! Lookups of groups, memberships and managers.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp, View};

use super::name::MAX_DEPTH;
use super::record::{
    Group, GroupByExternalId, GroupByName, GroupManagers, Groups, GroupsManagedBy, GroupsOfUser, ManagersOfGroup,
    MembersByGroup, Membership, Memberships, ROOT, Subgroups,
};
use crate::RecordKey as _;
use crate::ids::{GroupId, RealmId, UserId};
use crate::text::fold;
use crate::users::user::{self, Label};

/// Returns the group with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, id: GroupId) -> Result<Option<StoredRecord<Groups>>, AbortError> {
    read.get::<Groups>(&(realm.clone(), id))
}

/// Finds the group with this full name, such as `a/b/c`, ignoring case, width and Unicode normal form.
///
/// # Errors
/// When storage fails.
pub fn find_by_full_name(
    read: &dyn Read,
    realm: &RealmId,
    full_name: &str,
) -> Result<Option<StoredRecord<Groups>>, AbortError> {
    let mut current: Option<StoredRecord<Groups>> = None;
    for (depth, leaf) in full_name.split('/').enumerate() {
        if depth == MAX_DEPTH {
            return Ok(None);
        }
        let parent = current.map_or(ROOT, |group| group.id());
        current = read.find::<GroupByName>(&(realm.clone(), parent, fold::group_name(leaf)))?;
        if current.is_none() {
            return Ok(None);
        }
    }
    Ok(current)
}

/// Returns a group's full name, such as `a/b/c`, or `None` if the group does not exist.
///
/// # Errors
/// When storage fails.
pub fn full_name(read: &dyn Read, realm: &RealmId, id: GroupId) -> Result<Option<String>, AbortError> {
    Ok(load_ancestry(read, realm, id)?.map(|ancestry| join_names(&ancestry)))
}

/// Returns a group followed by its ancestors, or `None` if the group does not exist.
///
/// # Errors
/// When storage fails.
pub fn load_ancestry(
    read: &dyn Read,
    realm: &RealmId,
    id: GroupId,
) -> Result<Option<Vec<StoredRecord<Groups>>>, AbortError> {
    let Some(group) = get(read, realm, id)? else { return Ok(None) };
    let mut parent = group.row.parent();
    let mut ancestry = vec![group];
    while let Some(id) = parent {
        if ancestry.len() == MAX_DEPTH {
            return Err(AbortError::corrupt("group nested too deeply"));
        }
        let group = get(read, realm, id)?.ok_or_else(|| AbortError::corrupt("group without its parent"))?;
        parent = group.row.parent();
        ancestry.push(group);
    }
    Ok(Some(ancestry))
}

/// Builds the full name from a group followed by its ancestors.
pub(super) fn join_names(ancestry: &[StoredRecord<Groups>]) -> String {
    let names: Vec<&str> = ancestry.iter().rev().map(|group| group.row.name.as_str()).collect();
    names.join("/")
}

/// Lists a group's direct subgroups, or the top-level groups for `None`, sorted by folded name.
///
/// # Errors
/// When storage fails.
pub fn list_subgroups(
    read: &dyn Read,
    realm: &RealmId,
    parent: Option<GroupId>,
) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
    read.all::<Subgroups>(&(realm.clone(), parent.unwrap_or(ROOT)))
}

/// Finds the groups with this external ID. The read is unguarded, so use it only for listings.
///
/// # Errors
/// When storage fails.
pub(crate) fn find_by_external_id(
    view: &View<'_>,
    realm: &RealmId,
    id: &str,
) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
    view.scan_index::<GroupByExternalId>(&(realm.clone(), id.to_owned()))
}

/// Lists at most `limit` groups of a realm in order of ID, starting after `after`. The read is unguarded, so use it
/// only for listings.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<GroupId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Groups>>, AbortError> {
    view.scan::<Groups>(realm, after.map(|id| (realm.clone(), id)).as_ref(), limit)
}

/// Lists at most `limit` memberships of a group in order of user ID, starting after `after`. Includes memberships that
/// have not started, and skips users who are being deleted. The read is unguarded, so use it only for listings.
///
/// # Errors
/// When storage fails.
pub fn list_members(
    view: &View<'_>,
    realm: &RealmId,
    group: GroupId,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<StoredRecord<Memberships>>, AbortError> {
    let mut out = Vec::new();
    // A deleted group may still have membership rows for a while. They are ignored.
    if get(view, realm, group)?.is_none() {
        return Ok(out);
    }
    let cursor_for = |user| ((realm.clone(), group, user), (realm.clone(), user, group));
    let mut after = after.map(cursor_for);
    while out.len() < limit {
        let remaining = limit - out.len();
        let from = after.as_ref().map(|(index_key, record)| (index_key, record));
        let page = view.page_index::<MembersByGroup>(&(realm.clone(), group), from, remaining)?;
        let is_last_page = page.len() < remaining;
        for member in page {
            let user = member.user_id();
            after = Some(cursor_for(user));
            if user::get(view, realm, user)?.is_some() {
                out.push(member);
            }
        }
        if is_last_page {
            break;
        }
    }
    Ok(out)
}

/// Lists all memberships of a user, including those not yet in effect because they, or a membership in an ancestor
/// group, have not started.
///
/// # Errors
/// When storage fails.
pub fn list_memberships(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<Vec<StoredRecord<Memberships>>, AbortError> {
    read.all::<GroupsOfUser>(&(realm.clone(), user))
}

/// A group of which a user is currently a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EffectiveGroup {
    /// The group's ID.
    pub id: GroupId,
    /// The group's full name, such as `a/b/c`.
    pub full_name: String,
    /// Whether tokens include the group only when it is requested by name.
    pub optional: bool,
    /// The group's labels.
    pub labels: Vec<Label>,
    /// When the membership expires, as cluster time in ms; zero means never.
    pub expires_ms: u64,
}

/// Returns a user's current groups, sorted by full name. A group is included if the user's memberships in it and in all
/// its ancestors have started and not expired.
///
/// # Errors
/// When storage fails.
pub fn effective_groups(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<EffectiveGroup>, AbortError> {
    let has_started = |membership: &Membership| read.has_passed(Timestamp(membership.starts_ms));
    let started: BTreeMap<GroupId, u64> = list_memberships(read, realm, user)?
        .into_iter()
        .filter(|membership| has_started(&membership.row))
        .map(|membership| (membership.group_id(), membership.row.expires_ms))
        .collect();
    let mut groups: BTreeMap<GroupId, Group> = BTreeMap::new();
    for id in started.keys() {
        if let Some(group) = get(read, realm, *id)? {
            groups.insert(*id, group.row);
        }
    }
    let mut out = Vec::new();
    for (id, group) in &groups {
        if let Some(full_name) = effective_full_name(&groups, *id) {
            let labels = group.labels.clone();
            let expires_ms = started.get(id).copied().unwrap_or_default();
            out.push(EffectiveGroup { id: *id, full_name, optional: group.is_optional(), labels, expires_ms });
        }
    }
    out.sort_by(|left, right| left.full_name.cmp(&right.full_name));
    Ok(out)
}

/// Returns a group's full name, if `groups` also contains all its ancestors.
fn effective_full_name(groups: &BTreeMap<GroupId, Group>, id: GroupId) -> Option<String> {
    let mut names: Vec<&str> = Vec::new();
    let mut next = Some(id);
    while let Some(id) = next {
        let group = groups.get(&id)?;
        if names.len() == MAX_DEPTH {
            return None;
        }
        names.push(&group.name);
        next = group.parent();
    }
    names.reverse();
    Some(names.join("/"))
}

/// Lists the managers of a group in order of user ID. Users who are being deleted may be included for a while.
///
/// # Errors
/// When storage fails.
pub fn list_managers(
    read: &dyn Read,
    realm: &RealmId,
    group: GroupId,
) -> Result<Vec<StoredRecord<GroupManagers>>, AbortError> {
    read.all::<ManagersOfGroup>(&(realm.clone(), group))
}

/// Lists the groups that a user manages permanently, without their subgroups.
///
/// # Errors
/// When storage fails.
pub fn list_managed_by(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<GroupId>, AbortError> {
    let managed = read.all::<GroupsManagedBy>(&(realm.clone(), user))?;
    Ok(managed.into_iter().map(|stored| stored.group_id()).collect())
}
