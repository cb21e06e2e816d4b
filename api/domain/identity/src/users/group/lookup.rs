//! Finding groups, and who is in them.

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

/// One group.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Option<Stored<Groups>>, Abort> {
    read.get::<Groups>(&(realm.clone(), id))
}

/// The group with this full name, `a/b/c`, ignoring case, width and Unicode normal form.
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

/// A group's full name, `a/b/c`; `None`: there is no such group.
///
/// # Errors
/// When storage fails.
pub fn full_name(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Option<String>, Abort> {
    Ok(chain(read, realm, id)?.map(|chain| joined(&chain)))
}

/// The group and those above it, itself first; `None`: there is no such group.
///
/// # Errors
/// When storage fails.
pub fn chain(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Option<Vec<Stored<Groups>>>, Abort> {
    let Some(group) = get(read, realm, id)? else { return Ok(None) };
    let mut parent = group.row.parent();
    let mut chain = vec![group];
    while let Some(id) = parent {
        if chain.len() == MAX_DEPTH {
            return Err(Abort::corrupt("group chain too long"));
        }
        let group = get(read, realm, id)?.ok_or_else(|| Abort::corrupt("group without its parent"))?;
        parent = group.row.parent();
        chain.push(group);
    }
    Ok(Some(chain))
}

/// The full name of a chain that begins at its lowest group.
pub(super) fn joined(chain: &[Stored<Groups>]) -> String {
    let names: Vec<&str> = chain.iter().rev().map(|group| group.row.name.as_str()).collect();
    names.join("/")
}

/// The direct subgroups of a group (`None`: the groups without parent), by folded name.
///
/// # Errors
/// When storage fails.
pub fn subgroups(read: &impl Read, realm: &RealmId, parent: Option<GroupId>) -> Result<Vec<Stored<Groups>>, Abort> {
    read.all::<Subgroups>(&(realm.clone(), parent.unwrap_or(ROOT)))
}

/// The groups that a provisioning client knows under this id. Unguarded: for listings.
///
/// # Errors
/// When storage fails.
pub(crate) fn by_external_id(view: &View<'_>, realm: &RealmId, id: &str) -> Result<Vec<Stored<Groups>>, Abort> {
    view.scan_index::<GroupByExternalId>(&(realm.clone(), id.to_owned()))
}

/// At most `limit` groups of a realm by id, after `after`. Unguarded: for listings.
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

/// At most `limit` memberships in a group by user id, after `after`, including those that have not begun. Leaves out
/// users who are being deleted. Unguarded: for listings.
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
    // A deleted group may still have membership rows for a while. They don't count.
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

/// All memberships of a user, including those not in force yet because they, or one in a group above, have not begun.
///
/// # Errors
/// When storage fails.
pub fn memberships_of(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<Stored<Memberships>>, Abort> {
    read.all::<GroupsOfUser>(&(realm.clone(), user))
}

/// A group that a user is in now.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupOf {
    /// Its id.
    pub id: GroupId,
    /// `a/b/c`.
    pub full_name: String,
    /// Whether tokens carry it only when it is asked for by name.
    pub optional: bool,
    /// Its labels.
    pub labels: Vec<Label>,
    /// When the membership ends, cluster time in ms; zero: never.
    pub ends_ms: u64,
}

/// The groups that a user is in now, by full name: those where the membership has begun and not ended, in the group
/// itself and in every group above it.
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

/// A group's full name, if `groups` holds every group above it as well.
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

/// The managers of a group, by user id. Users who are being deleted may be among them for a while.
///
/// # Errors
/// When storage fails.
pub fn managers(read: &impl Read, realm: &RealmId, group: GroupId) -> Result<Vec<Stored<GroupManagers>>, Abort> {
    read.all::<ManagersOfGroup>(&(realm.clone(), group))
}

/// The groups that a user manages for ever, without those below them.
///
/// # Errors
/// When storage fails.
pub fn managed_by(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<GroupId>, Abort> {
    let managed = read.all::<GroupsManagedBy>(&(realm.clone(), user))?;
    Ok(managed.into_iter().map(|stored| stored.key.1).collect())
}
