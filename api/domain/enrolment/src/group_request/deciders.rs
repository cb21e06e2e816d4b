//! Determines who is asked to decide a group membership request.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Level, Read, Stored};
use woad_identity::domain::{group, user};
use woad_identity::group::MembersOfGroup;
use woad_identity::group_request::GroupRequest;
use woad_identity::role::{Holder, RolesOverGroup};
use woad_identity::user::Users;
use woad_identity::{GroupId, RealmId, UserId};

use super::way::{Way, way};

/// The maximum number of members who are asked because their group holds the role. With more, each would leave the
/// decision to the others.
const MAX_BY_GROUP: usize = 20;

/// Returns the users who are emailed about a request: the managers of the topmost group that the user would join, or
/// else those of the nearest ancestor that has managers, or else the realm's administrators. The list is empty if there
/// is nothing left to decide.
///
/// # Errors
/// When storage fails.
pub fn deciders(read: &impl Read, realm: &RealmId, request: &GroupRequest) -> Result<Vec<Stored<Users>>, Abort> {
    match way(read, realm, request.person()?, request.group()?)? {
        Way::Through(topmost) => in_charge(read, realm, topmost),
        Way::NoGroup | Way::Inside => Ok(Vec::new()),
    }
}

/// Returns the users responsible for a group: its managers, or else those of its nearest ancestor that has any, or else
/// the administrators.
pub(crate) fn in_charge(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Vec<Stored<Users>>, Abort> {
    for group in group::chain(read, realm, id)?.unwrap_or_default() {
        let found = managers(read, realm, group.key.1)?;
        if !found.is_empty() {
            return Ok(found);
        }
    }
    user::active_administrators(read, realm)
}

/// Returns a group's managers who may sign in, whether their role is permanent, temporary or held through a group.
fn managers(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Vec<Stored<Users>>, Abort> {
    let mut all: BTreeSet<UserId> = group::managers(read, realm, id)?.into_iter().map(|one| one.key.2).collect();
    if read.level() >= Level::PEOPLE {
        for given in read.all::<RolesOverGroup>(&(realm.clone(), id))? {
            match given.key.1 {
                Holder::Person(person) => drop(all.insert(person)),
                Holder::Group(holder) => {
                    let members = read.all::<MembersOfGroup>(&(realm.clone(), holder))?.into_iter();
                    all.extend(members.take(MAX_BY_GROUP).map(|member| member.key.1));
                }
            }
        }
    }
    let mut found = Vec::new();
    for person in all {
        found.extend(user::get(read, realm, person)?.filter(|person| user::is_active(&person.row, read.now())));
    }
    Ok(found)
}
