//! Deleting a group: only an empty one.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::json;

use super::lookup::get;
use super::record::{GroupManagers, Groups, ManagersOfGroup, MembersOfGroup, Subgroups};
use crate::access::{self, Caller, Right, Whose};
use crate::domain_error::{Class, Refusal};
use crate::ids::{GroupId, RealmId};
use crate::{Decided, app_role, organisation, refuse, role, user};

/// Membership rows that are searched for a user who is not being deleted: each is one of the 1024 guards that a
/// transaction may hold. A group with more rows counts as not empty. The job that deletes users soon removes theirs.
const MAX_GHOSTS: usize = 100;

/// Why a group was not deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeleteGroupError {
    /// There is no such group.
    #[error("no such group")]
    NotFound,
    /// It has members or subgroups.
    #[error("the group is not empty")]
    NotEmpty,
}

impl Refusal for DeleteGroupError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-group"),
            Self::NotEmpty => (Class::Conflict, "not-empty"),
        }
    }
}

/// Deletes a group without members and subgroups.
///
/// # Errors
/// Inner: see [`DeleteGroupError`]; nothing is written then.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: GroupId, caller: &Caller) -> Decided<(), DeleteGroupError> {
    let allowed = access::may(tx, realm, caller, Right::ManageGroup(id))?;
    let Some(stored) = get(tx, realm, id)? else { return refuse(DeleteGroupError::NotFound) };
    access::at_least(tx, realm, caller, Whose::Groups(&[id]))?;
    let at = (realm.clone(), id);
    if !tx.all::<Subgroups>(&at)?.is_empty() || has_members(tx, realm, id)? {
        return refuse(DeleteGroupError::NotEmpty);
    }
    for manager in tx.all::<ManagersOfGroup>(&at)? {
        tx.delete::<GroupManagers>(&manager.key)?;
    }
    role::forget_group(tx, realm, id)?;
    app_role::forget_group(tx, realm, id)?;
    organisation::forget_group(tx, realm, id, caller)?;
    tx.delete::<Groups>(&at)?;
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
