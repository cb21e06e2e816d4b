//! Lets a user leave a group.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, PermissionDenial, Tx, TxDecision};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::users::group::{MembershipError, remove_member};
use woad_identity::{GroupId, RealmId, TxResult, unchecked};

/// An error that prevents a user from leaving a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeaveGroupError {
    /// The group with this full name restricts its members. It is the group to be left, or one of its subgroups.
    #[error("only a manager of {0} can remove its members")]
    Mandatory(String),
    /// The membership comes from the user's identity source.
    #[error("the membership comes from the user's identity source")]
    ManagedBySource,
}

/// Removes the caller from a group and its subgroups. Does nothing if the caller is in none of them. For
/// `free_of_cedar_denials`, see [`access::first_mandatory_group`].
///
/// # Errors
/// Inner error: see [`LeaveGroupError`]; nothing is written in that case.
pub fn leave(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    free_of_cedar_denials: &BTreeSet<GroupId>,
    caller: &Caller,
) -> TxResult<(), LeaveGroupError> {
    let user =
        caller.user_id().ok_or_else(|| AbortError::denied(PermissionDenial::MissingPermission("a user session")))?;
    access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let groups = unchecked::group::memberships_within(tx, realm, user, group)?;
    if let Some(mandatory) = access::first_mandatory_group(tx, realm, caller, &groups, free_of_cedar_denials)? {
        let name = unchecked::group::full_name(tx, realm, mandatory)?.unwrap_or_default();
        return Ok(TxDecision::NoWrite(Err(LeaveGroupError::Mandatory(name))));
    }
    Ok(remove_member(tx, realm, user, group, &unchecked::elevated_caller(caller))?.map(|result| match result {
        Err(MembershipError::ManagedBySource) => Err(LeaveGroupError::ManagedBySource),
        _ => Ok(()),
    }))
}
