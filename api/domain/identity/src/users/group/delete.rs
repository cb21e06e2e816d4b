//! Deletes empty groups.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::lookup::get;
use super::record::{GroupManagers, Groups, ManagersOfGroup, MembersOfGroup, Subgroups};
use crate::access::{self, Allowed, Caller, Right, Whose};
use crate::domain_error::{Class, Refusal};
use crate::ids::{GroupId, RealmId};
use crate::references::cascade::cascade;
use crate::references::find::blockers;
use crate::references::{Referrers, Target};
use crate::{Decided, app_role, organisation, refuse, role, user};

/// The maximum number of membership rows searched for a user who is not being deleted. Each takes one of the 1024
/// guards that a transaction may hold. A group with more rows is treated as not empty; the job that deletes users soon
/// removes their rows.
const MAX_GHOSTS: usize = 100;

/// An error from deleting a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeleteGroupError {
    /// The group does not exist.
    #[error("no such group")]
    NotFound,
    /// The group has members or subgroups.
    #[error("the group is not empty")]
    NotEmpty,
    /// Settings or policies refer to the group.
    #[error("the group is used by {0}: remove it there first")]
    InUse(Referrers),
}

impl Refusal for DeleteGroupError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-group"),
            Self::NotEmpty => (Class::Conflict, "not-empty"),
            Self::InUse(_) => (Class::Conflict, "in-use"),
        }
    }
}

/// Deletes a group that has no members and no subgroups.
///
/// # Errors
/// Returns [`DeleteGroupError`] as the inner error, in which case nothing is written.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: GroupId, caller: &Caller) -> Decided<(), DeleteGroupError> {
    let allowed = access::may(tx, realm, caller, Right::ManageGroup(id))?;
    let Some(stored) = get(tx, realm, id)? else { return refuse(DeleteGroupError::NotFound) };
    access::at_least(tx, realm, caller, Whose::Groups(&[id]))?;
    let at = (realm.clone(), id);
    if !tx.all::<Subgroups>(&at)?.is_empty() || has_members(tx, realm, id)? {
        return refuse(DeleteGroupError::NotEmpty);
    }
    remove(tx, &stored, caller, &allowed)
}

/// Deletes a group's record with everything that depends on it, except for memberships.
pub(super) fn remove(
    tx: &mut Tx<'_>,
    stored: &Stored<Groups>,
    caller: &Caller,
    allowed: &Allowed<'_>,
) -> Decided<(), DeleteGroupError> {
    let (realm, id) = (&stored.key.0, stored.key.1);
    if !access::can_delete_referenced_group(caller, &stored.row)
        && let Some(referrers) = blockers(tx, realm, &Target::Group(id))?
    {
        return refuse(DeleteGroupError::InUse(referrers));
    }
    cascade(tx, realm, &Target::Group(id), caller)?;
    for manager in tx.all::<ManagersOfGroup>(&stored.key)? {
        tx.delete::<GroupManagers>(&manager.key)?;
    }
    role::forget_group(tx, realm, id)?;
    app_role::forget_group(tx, realm, id)?;
    organisation::forget_group(tx, realm, id, caller)?;
    tx.delete::<Groups>(&stored.key)?;
    allowed.record(tx, "group.delete", &id.to_string(), json!({ "name": stored.row.name }))?;
    Ok(TxDecision::Commit(Ok(())))
}

fn has_members(tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<bool, Abort> {
    let members = tx.all::<MembersOfGroup>(&(realm.clone(), id))?;
    if members.len() > MAX_GHOSTS {
        return Ok(true);
    }
    for member in members {
        if user::get(tx, realm, member.key.1)?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}
