//! Roles that people have for ever: INDIGO IAM's authorities are given and taken back here.

use raft_store_core::Tx;

use super::change::{RoleError, grant, has_for_ever, withdraw};
use super::kind::{Holder, Role};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

/// Gives a role for ever to a person who does not have it so yet.
///
/// # Errors
/// Inner: [`RoleError::ForEver`] when they have it already, or why [`grant`] refused; nothing is written then.
pub fn give(tx: &mut Tx<'_>, realm: &RealmId, role: Role, person: UserId, caller: &Caller) -> Decided<(), RoleError> {
    access::may(tx, realm, caller, Right::Administer)?;
    if has_for_ever(tx, realm, role, person)? {
        return refuse(RoleError::ForEver);
    }
    grant(tx, realm, role, Holder::Person(person), None, caller)
}

/// Takes back a role, also one that was given for a time. Nothing happens if the person does not have it.
///
/// # Errors
/// Inner: why [`withdraw`] refused; nothing is written then.
pub fn take_back(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    person: UserId,
    caller: &Caller,
) -> Decided<(), RoleError> {
    let withdrawn = withdraw(tx, realm, role, Holder::Person(person), caller)?;
    Ok(withdrawn.map(|outcome| if outcome == Err(RoleError::NotHeld) { Ok(()) } else { outcome }))
}
