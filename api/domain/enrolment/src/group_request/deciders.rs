//! Who is asked to decide.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Level, Read, Stored};
use woad_identity::domain::{group, user};
use woad_identity::group::MembersOfGroup;
use woad_identity::group_request::GroupRequest;
use woad_identity::role::{Holder, RolesOverGroup};
use woad_identity::user::Users;
use woad_identity::{GroupId, RealmId, UserId};

use super::way::{Way, way};

/// People who are asked by a role of their group: more would leave it to each other.
const MAX_BY_GROUP: usize = 20;

/// Those who get mail about a request: the managers of the group that lets the person in; if there are none, those of the next
/// group above that has some, or else the realm's administrators. Nobody, if there is nothing to decide any more.
///
/// # Errors
/// When storage fails.
pub fn deciders(read: &impl Read, realm: &RealmId, request: &GroupRequest) -> Result<Vec<Stored<Users>>, Abort> {
    match way(read, realm, request.person()?, request.group()?)? {
        Way::Through(topmost) => in_charge(read, realm, topmost),
        Way::NoGroup | Way::Inside => Ok(Vec::new()),
    }
}

/// Who looks after a group: its managers, or else those above it, or else the administrators.
pub(crate) fn in_charge(read: &impl Read, realm: &RealmId, id: GroupId) -> Result<Vec<Stored<Users>>, Abort> {
    for group in group::chain(read, realm, id)?.unwrap_or_default() {
        let found = managers(read, realm, group.key.1)?;
        if !found.is_empty() {
            return Ok(found);
        }
    }
    user::active_administrators(read, realm)
}

/// The managers of a group who may sign in: for ever, for a time, or by a group.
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
