//! Lets a user leave a group.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Denied, Tx, TxDecision};
use woad_identity::access::{self, Caller, Right};
use woad_identity::group::{MemberError, remove_member};
use woad_identity::{Decided, GroupId, RealmId, domain};

/// An error that prevents a user from leaving a group.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LeaveGroupError {
    /// The group with this full name restricts its members. It is the group to be left, or one of its subgroups.
    #[error("only a manager of {0} can remove its members")]
    Mandatory(String),
    /// The membership comes from the user's identity source.
    #[error("the membership comes from the user's identity source")]
    FromSource,
}

/// Removes the caller from a group and its subgroups. Does nothing if the caller is in none of them. For
/// `free_of_cedar_denials`, see [`access::first_mandatory_group`].
///
/// # Errors
/// Inner: see [`LeaveGroupError`]; nothing is written in that case.
pub fn leave(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    free_of_cedar_denials: &BTreeSet<GroupId>,
    caller: &Caller,
) -> Decided<(), LeaveGroupError> {
    let user = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a user session")))?;
    access::may(tx, realm, caller, Right::ActFor(user))?;
    let groups = domain::group::memberships_within(tx, realm, user, group)?;
    if let Some(mandatory) = access::first_mandatory_group(tx, realm, caller, &groups, free_of_cedar_denials)? {
        let name = domain::group::full_name(tx, realm, mandatory)?.unwrap_or_default();
        return Ok(TxDecision::NoWrite(Err(LeaveGroupError::Mandatory(name))));
    }
    Ok(remove_member(tx, realm, user, group, &domain::entrusted(caller))?.map(|result| match result {
        Err(MemberError::Owned) => Err(LeaveGroupError::FromSource),
        _ => Ok(()),
    }))
}
