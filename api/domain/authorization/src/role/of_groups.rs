//! Reads a role together with the groups that hold it, in the form that configuration files use.

use raft_store_core::Read;
use woad_identity::access::Right;
use woad_identity::app_role::{AssignmentsOfGroups, Catalogues, RoleName};
use woad_identity::role::Holder;
use woad_identity::{Caller, RealmId};

use super::define::RoleFields;
use crate::find;
use crate::refused::Done;

/// The groups that hold a role, with their full names.
type Groups = Vec<(String, Holder)>;

/// Returns a role and the groups that hold it without a start or an end, ordered by full name. Returns `None` if the
/// role does not exist.
pub fn with_groups(
    read: &impl Read,
    realm: &RealmId,
    role: &RoleName,
    caller: &Caller,
) -> Done<Option<(RoleFields, Groups)>> {
    find::may(read, realm, caller, Right::ReadRealm)?;
    let mut catalogues = Catalogues::new(read, realm);
    let Some(definition) = catalogues.role(role)?.cloned() else { return Ok(None) };
    let mut groups = Vec::new();
    for given in read.all::<AssignmentsOfGroups>(&AssignmentsOfGroups::of(realm))? {
        if given.key.2 == *role && (given.row.born, given.row.starts_ms, given.row.ends_ms) == (definition.born, 0, 0) {
            groups.extend(find::name_of(read, realm, given.key.1)?.map(|name| (name, given.key.1)));
        }
    }
    groups.sort();
    let mut includes = Vec::new();
    for (other, born) in definition.includes {
        if catalogues.live(&super::named(&other)?, born)?.is_some() {
            includes.push(other);
        }
    }
    Ok(Some((
        RoleFields { description: definition.description, includes, needs_approval: definition.needs_approval },
        groups,
    )))
}
