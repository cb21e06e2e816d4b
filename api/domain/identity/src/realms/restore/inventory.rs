//! Counts the records of a restored state, and checks their referential integrity.

use raft_store_core::{Abort, Index as _, Read as _, Stored, View};
use serde::Serialize;

use super::walk::Walk;
use crate::client::Clients;
use crate::client::registration::ClientOwners;
use crate::group::{GroupManagers, GroupRemains, Groups, Memberships};
use crate::ids::{GroupId, RealmId, UserId};
use crate::keys::{self, KeyState};
use crate::role::{GivenRoles, Holder};
use crate::user::{UserByName, Users};
use crate::{group, realm, voms};

/// Maximum number of errors reported. A corrupt state can have one for every record.
const MOST_FAULTS: usize = 20;

/// The record counts of a state, and the inconsistencies found in it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Inventory {
    /// The number of realms.
    pub realms: u64,
    /// The number of users in all realms.
    pub people: u64,
    /// The number of groups.
    pub groups: u64,
    /// The number of group memberships.
    pub memberships: u64,
    /// The number of clients.
    pub clients: u64,
    /// Descriptions of the first inconsistent records.
    pub faults: Vec<String>,
}

impl Inventory {
    fn fault(&mut self, what: impl FnOnce() -> String) {
        if self.faults.len() < MOST_FAULTS {
            self.faults.push(what());
        }
    }
}

/// Reads all realms, users, groups, memberships, group managers, roles, clients and VOs. Checks that every reference
/// points to an existing record, that users can be found by name, and that every realm can sign tokens.
///
/// # Errors
/// When storage fails.
pub fn inventory(view: &View<'_>) -> Result<Inventory, Abort> {
    let mut found = Inventory::default();
    for realm in realm::list(view)? {
        found.realms += 1;
        let alg = realm.row.access_token_alg()?;
        let mut signs = false;
        for key in keys::list(view, &realm.key)? {
            signs |= key.row.alg()? == alg && key.row.state()? == KeyState::Active;
        }
        if !signs {
            found.fault(|| format!("realm {} has no active key for {}", realm.key, alg.name()));
        }
    }
    people(view, &mut found)?;
    groups(view, &mut found)?;
    for vo in voms::list(view)? {
        in_realm(view, &vo.key.0, &mut found, || format!("VO {}", vo.key.1))?;
    }
    let mut clients = Walk::<Clients>::new();
    while let Some(some) = clients.next(view)? {
        for client in some {
            found.clients += 1;
            let (of, id) = &client.key;
            in_realm(view, of, &mut found, || format!("client {id}"))?;
        }
    }
    let mut owners = Walk::<ClientOwners>::new();
    while let Some(some) = owners.next(view)? {
        for Stored { key: (of, client, person), .. } in some {
            let person_is_there = view.get::<Users>(&(of.clone(), person))?.is_some();
            if !person_is_there || view.get::<Clients>(&(of.clone(), client.clone()))?.is_none() {
                found.fault(|| {
                    format!("client {client} of realm {of} is owned by user {person}, but one of them does not exist")
                });
            }
        }
    }
    Ok(found)
}

fn in_realm(view: &View<'_>, id: &RealmId, found: &mut Inventory, what: impl Fn() -> String) -> Result<(), Abort> {
    if realm::get(view, id)?.is_none() {
        found.fault(|| format!("{} belongs to realm {id}, which does not exist", what()));
    }
    Ok(())
}

fn people(view: &View<'_>, found: &mut Inventory) -> Result<(), Abort> {
    let mut people = Walk::<Users>::new();
    while let Some(some) = people.next(view)? {
        for person in some {
            found.people += 1;
            let (of, id) = &person.key;
            in_realm(view, of, found, || format!("user {id}"))?;
            for name in UserByName::keys(&person.key, &person.row) {
                if view.find::<UserByName>(&name)?.is_none_or(|named| named.key != person.key) {
                    found.fault(|| format!("user {id} of realm {of} cannot be found by name"));
                }
            }
        }
    }
    Ok(())
}

fn groups(view: &View<'_>, found: &mut Inventory) -> Result<(), Abort> {
    let mut groups = Walk::<Groups>::new();
    while let Some(some) = groups.next(view)? {
        for one in some {
            found.groups += 1;
            let (of, id) = &one.key;
            in_realm(view, of, found, || format!("group {id}"))?;
            if let Some(parent) = one.row.parent()
                && group::get(view, of, parent)?.is_none()
            {
                found.fault(|| format!("group {id} of realm {of} has a parent group that does not exist"));
            }
        }
    }
    let mut memberships = Walk::<Memberships>::new();
    while let Some(some) = memberships.next(view)? {
        for one in some {
            found.memberships += 1;
            let (of, person, group) = one.key;
            belongs(view, found, "a membership", (&of, person, group))?;
        }
    }
    let mut roles = Walk::<GivenRoles>::new();
    while let Some(some) = roles.next(view)? {
        for one in some {
            let (of, holder, role) = one.key;
            let holder_is_there = match holder {
                Holder::Person(id) => view.get::<Users>(&(of.clone(), id))?.is_some(),
                Holder::Group(id) => group::get(view, &of, id)?.is_some(),
            };
            let is_managed = role.group().map(|id| group::get(view, &of, id)).transpose()?;
            if !holder_is_there || is_managed.is_some_and(|group| group.is_none()) {
                found.fault(|| format!("the role {role} of {holder} in realm {of} refers to a user or group that does not exist"));
            }
        }
    }
    let mut managers = Walk::<GroupManagers>::new();
    while let Some(some) = managers.next(view)? {
        for one in some {
            let (of, group, person) = one.key;
            belongs(view, found, "a manager", (&of, person, group))?;
        }
    }
    Ok(())
}

/// Checks that the user and the group of a record exist. Users and groups are deleted in steps, so the remains of one
/// are not an inconsistency.
fn belongs(
    view: &View<'_>,
    found: &mut Inventory,
    what: &str,
    (of, person, id): (&RealmId, UserId, GroupId),
) -> Result<(), Abort> {
    if view.get::<Users>(&(of.clone(), person))?.is_none() {
        found.fault(|| format!("{what} of group {id} of realm {of} refers to user {person}, who does not exist"));
    }
    let is_there = group::get(view, of, id)?.is_some() || view.get::<GroupRemains>(&(of.clone(), id))?.is_some();
    if !is_there {
        found.fault(|| format!("{what} of user {person} of realm {of} refers to group {id}, which does not exist"));
    }
    Ok(())
}
