//! Permanent roles of users. INDIGO IAM's authorities are granted and revoked here.

use raft_store_core::Tx;

use super::grant_and_revoke::{RoleError, grant, has_permanently, revoke};
use super::kind::{Role, RoleHolder};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// Grants a role permanently to a user who does not yet have it permanently.
///
/// # Errors
/// Returns [`RoleError::HeldPermanently`] as the inner error if the user already has the role permanently, or else any
/// error of [`grant`]. Nothing is written in either case.
pub fn grant_permanently(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    user: UserId,
    caller: &Caller,
) -> TxResult<(), RoleError> {
    access::authorize(tx, realm, caller, Permission::Administer)?;
    if has_permanently(tx, realm, role, user)? {
        return fail(RoleError::HeldPermanently);
    }
    grant(tx, realm, role, RoleHolder::User(user), None, caller)
}

/// Revokes a role, whether permanent or temporary. Does nothing if the user does not have it.
///
/// # Errors
/// Returns any other error of [`revoke`] as the inner error, in which case nothing is written.
pub fn revoke_if_held(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    user: UserId,
    caller: &Caller,
) -> TxResult<(), RoleError> {
    let revoked = revoke(tx, realm, role, RoleHolder::User(user), caller)?;
    Ok(revoked.map(|outcome| if outcome == Err(RoleError::NotHeld) { Ok(()) } else { outcome }))
}
