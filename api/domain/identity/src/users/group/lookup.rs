//! Lookups of groups, memberships and managers.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, View};

use super::name::MAX_DEPTH;
use super::record::{
    Group, GroupByExternalId, GroupByName, GroupManagers, Groups, GroupsManagedBy, GroupsOfUser, ManagersOfGroup,
    MembersByGroup, Membership, Memberships, ROOT, Subgroups,
};
use crate::ids::{GroupId, RealmId, UserId};
use crate::text::fold;
use crate::user::{self, Label};

/// Returns the group with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Option<Stored<Groups>>, Abort> {
    read.get::<Groups>(&(realm.clone(), id))
}

/// Finds the group with this full name, such as `a/b/c`, ignoring case, width and Unicode normal form.
///
/// # Errors
/// When storage fails.
pub fn by_full_name(read: &impl Read, realm: &RealmId, full_name: &str) -> Result<Option<Stored<Groups>>, Abort> {
    let mut found: Option<Stored<Groups>> = None;
    for (depth, leaf) in full_name.split('/').enumerate() {
        if depth == MAX_DEPTH {
            return Ok(None);
        }
        let parent = found.map_or(ROOT, |group| group.key.1);
        found = read.find::<GroupByName>(&(realm.clone(), parent, fold::group_name(leaf)))?;
        if found.is_none() {
            return Ok(None);
        }
    }
    Ok(found)
}

/// Returns a group's full name, such as `a/b/c`, or `None` if the group does not exist.
///
/// # Errors
/// When storage fails.
pub fn full_name(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Option<String>, Abort> {
    Ok(chain(read, realm, id)?.map(|chain| joined(&chain)))
}

/// Returns a group followed by its ancestors, or `None` if the group does not exist.
///
/// # Errors
/// When storage fails.
pub fn chain(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Option<Vec<Stored<Groups>>>, Abort> {
    let Some(group) = get(read, realm, id)? else { return Ok(None) };
    let mut parent = group.row.parent();
    let mut chain = vec![group];
    while let Some(id) = parent {
        if chain.len() == MAX_DEPTH {
            return Err(Abort::corrupt("group nested too deeply"));
        }
        let group = get(read, realm, id)?.ok_or_else(|| Abort::corrupt("group without its parent"))?;
        parent = group.row.parent();
        chain.push(group);
    }
    Ok(Some(chain))
}

/// Builds the full name from a group followed by its ancestors.
pub(super) fn joined(chain: &[Stored<Groups>]) -> String {
    let names: Vec<&str> = chain.iter().rev().map(|group| group.row.name.as_str()).collect();
    names.join("/")
}

/// Lists a group's direct subgroups, or the top-level groups for `None`, sorted by folded name.
///
/// # Errors
/// When storage fails.
pub fn subgroups(read: &impl Read, realm: &RealmId, parent: Option<GroupId>) -> Result<Vec<Stored<Groups>>, Abort> {
    read.all::<Subgroups>(&(realm.clone(), parent.unwrap_or(ROOT)))
}

/// Finds the groups with this external ID. The read is unguarded, so use it only for listings.
///
/// # Errors
/// When storage fails.
pub(crate) fn by_external_id(view: &View<'_>, realm: &RealmId, id: &str) -> Result<Vec<Stored<Groups>>, Abort> {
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
) -> Result<Vec<Stored<Groups>>, Abort> {
    view.scan::<Groups>(realm, after.map(|id| (realm.clone(), id)).as_ref(), limit)
}

/// Lists at most `limit` memberships of a group in order of user ID, starting after `after`. Includes memberships that
/// have not started, and skips users who are being deleted. The read is unguarded, so use it only for listings.
///
/// # Errors
/// When storage fails.
pub fn members(
    view: &View<'_>,
    realm: &RealmId,
    group: GroupId,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<Stored<Memberships>>, Abort> {
    let mut out = Vec::new();
    // A deleted group may still have membership rows for a while. They are ignored.
    if get(view, realm, group)?.is_none() {
        return Ok(out);
    }
    let place = |user| ((realm.clone(), group, user), (realm.clone(), user, group));
    let mut after = after.map(place);
    while out.len() < limit {
        let wanted = limit - out.len();
        let from = after.as_ref().map(|(found_by, record)| (found_by, record));
        let page = view.page_index::<MembersByGroup>(&(realm.clone(), group), from, wanted)?;
        let done = page.len() < wanted;
        for member in page {
            let user = member.key.1;
            after = Some(place(user));
            if user::get(view, realm, user)?.is_some() {
                out.push(member);
            }
        }
        if done {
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
pub fn memberships_of(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<Stored<Memberships>>, Abort> {
    read.all::<GroupsOfUser>(&(realm.clone(), user))
}

/// A group of which a user is currently a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupOf {
    /// The group's ID.
    pub id: GroupId,
    /// The group's full name, such as `a/b/c`.
    pub full_name: String,
    /// Whether tokens include the group only when it is requested by name.
    pub optional: bool,
    /// The group's labels.
    pub labels: Vec<Label>,
    /// When the membership expires, as cluster time in ms; zero means never.
    pub ends_ms: u64,
}

/// Returns a user's current groups, sorted by full name. A group is included if the user's memberships in it and in all
/// its ancestors have started and not expired.
///
/// # Errors
/// When storage fails.
pub fn groups_of(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<GroupOf>, Abort> {
    let now = read.now();
    let begun = |membership: &Membership| membership.starts_ms <= now.0;
    let counting: BTreeMap<GroupId, u64> = memberships_of(read, realm, user)?
        .into_iter()
        .filter(|membership| begun(&membership.row))
        .map(|membership| (membership.key.2, membership.row.ends_ms))
        .collect();
    let mut groups: BTreeMap<GroupId, Group> = BTreeMap::new();
    for id in counting.keys() {
        if let Some(group) = get(read, realm, *id)? {
            groups.insert(*id, group.row);
        }
    }
    let mut out = Vec::new();
    for (id, group) in &groups {
        if let Some(full_name) = counted_name(&groups, *id) {
            let (labels, ends_ms) = (group.labels.clone(), counting.get(id).copied().unwrap_or_default());
            out.push(GroupOf { id: *id, full_name, optional: group.is_optional(), labels, ends_ms });
        }
    }
    out.sort_by(|one, other| one.full_name.cmp(&other.full_name));
    Ok(out)
}

/// Returns a group's full name, if `groups` also contains all its ancestors.
fn counted_name(groups: &BTreeMap<GroupId, Group>, id: GroupId) -> Option<String> {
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
pub fn managers(read: &impl Read, realm: &RealmId, group: GroupId) -> Result<Vec<Stored<GroupManagers>>, Abort> {
    read.all::<ManagersOfGroup>(&(realm.clone(), group))
}

/// Lists the groups that a user manages permanently, without their subgroups.
///
/// # Errors
/// When storage fails.
pub fn managed_by(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<GroupId>, Abort> {
    let managed = read.all::<GroupsManagedBy>(&(realm.clone(), user))?;
    Ok(managed.into_iter().map(|stored| stored.key.1).collect())
}
