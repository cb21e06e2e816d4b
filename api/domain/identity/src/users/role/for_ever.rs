//! Permanent roles of users. INDIGO IAM's authorities are granted and revoked here.

use raft_store_core::Tx;

use super::change::{RoleError, grant, has_for_ever, withdraw};
use super::kind::{Holder, Role};
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};
use crate::{Decided, refuse};

/// Grants a role permanently to a user who does not yet have it permanently.
///
/// # Errors
/// Returns [`RoleError::ForEver`] as the inner error if the user already has the role permanently, or else any error of
/// [`grant`]. Nothing is written in either case.
pub fn give(tx: &mut Tx<'_>, realm: &RealmId, role: Role, person: UserId, caller: &Caller) -> Decided<(), RoleError> {
    access::may(tx, realm, caller, Right::Administer)?;
    if has_for_ever(tx, realm, role, person)? {
        return refuse(RoleError::ForEver);
    }
    grant(tx, realm, role, Holder::Person(person), None, caller)
}

/// Revokes a role, whether permanent or temporary. Does nothing if the user does not have it.
///
/// # Errors
/// Returns any other error of [`withdraw`] as the inner error, in which case nothing is written.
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
