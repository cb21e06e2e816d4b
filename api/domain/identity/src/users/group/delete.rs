//! Deletes empty groups.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, Tx, TxDecision};
use serde_json::json;

use super::delete_with_members::{DeletedGroup, DeletedGroups};
use super::lookup::get;
use super::record::{GroupManagers, Groups, ManagersOfGroup, MembersOfGroup, Subgroups};
use crate::access::{self, Caller, Permission, PrivilegeHolder, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, SourceId};
use crate::references::cascade::{remove_access_group, remove_references};
use crate::references::find::list_blockers;
use crate::references::{ReferenceTarget, Referrers};
use crate::users::identity_source::GroupBindings;
use crate::users::{admin_role, app_role, organisation, user};
use crate::{RecordKey as _, TxResult, fail};

/// The maximum number of membership rows searched for a user who is not being deleted. Each takes one of the 1024
/// guards that a transaction may hold. A group with more rows is treated as not empty; the job that deletes users soon
/// removes their rows.
const MAX_STALE_MEMBERSHIPS: usize = 100;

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

impl ClassifiedError for DeleteGroupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-group"),
            Self::NotEmpty => (ErrorClass::Conflict, "not-empty"),
            Self::InUse(_) => (ErrorClass::Conflict, "in-use"),
        }
    }
}

/// Deletes a group that has no members and no subgroups.
///
/// # Errors
/// Returns [`DeleteGroupError`] as the inner error, in which case nothing is written.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: GroupId, caller: &Caller) -> TxResult<(), DeleteGroupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageGroup(id))?;
    let Some(stored) = get(tx, realm, id)? else { return fail(DeleteGroupError::NotFound) };
    access::require_rank(tx, realm, caller, PrivilegeHolder::Groups(&[id]))?;
    let key = (realm.clone(), id);
    if !tx.first::<Subgroups>(&key, 1)?.is_empty() || has_members(tx, realm, id)? {
        return fail(DeleteGroupError::NotEmpty);
    }
    remove(tx, &stored, caller, &write_access)
}

/// Deletes a group's record with everything that depends on it, except for memberships.
pub(super) fn remove(
    tx: &mut Tx<'_>,
    stored: &StoredRecord<Groups>,
    caller: &Caller,
    write_access: &WriteAccess<'_>,
) -> TxResult<(), DeleteGroupError> {
    let realm = stored.realm_id();
    let id = stored.id();
    if !access::can_delete_referenced_group(caller, &stored.row)
        && let Some(referrers) = list_blockers(tx, realm, &ReferenceTarget::Group(id))?
    {
        return fail(DeleteGroupError::InUse(referrers));
    }
    remove_references(tx, realm, &ReferenceTarget::Group(id), caller)?;
    if remove_access_group(tx, realm, id, &caller.elevated())? == user::PurgeProgress::More {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<DeletedGroups>(stored.key.clone(), DeletedGroup { deleted_ms: tx.now().0 })?;
    }
    for manager in tx.all::<ManagersOfGroup>(&stored.key)? {
        tx.delete::<GroupManagers>(&manager.key)?;
    }
    admin_role::purge_group(tx, realm, id)?;
    app_role::purge_group(tx, realm, id)?;
    organisation::purge_group(tx, realm, id, caller)?;
    if let Ok(source) = SourceId::parse(&stored.row.source)
        && tx.level() >= GroupBindings::SINCE
    {
        tx.delete::<GroupBindings>(&GroupBindings::key(realm, &source, id, None))?;
    }
    tx.delete::<Groups>(&stored.key)?;
    write_access.record_event(tx, "group.delete", &id.to_string(), json!({ "name": stored.row.name }))?;
    Ok(TxDecision::Commit(Ok(())))
}

fn has_members(tx: &Tx<'_>, realm: &RealmId, id: GroupId) -> Result<bool, AbortError> {
    let members = tx.first::<MembersOfGroup>(&(realm.clone(), id), MAX_STALE_MEMBERSHIPS + 1)?;
    if members.len() > MAX_STALE_MEMBERSHIPS {
        return Ok(true);
    }
    for member in members {
        if user::get(tx, realm, member.user_id())?.is_some() {
            return Ok(true);
        }
    }
    Ok(false)
}
