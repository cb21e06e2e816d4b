//! The sign-in step in which a user replaces a temporary password.

use raft_store_core::{AbortError, Read, Revision, Tx, TxDecision};

use super::record::advance;
use super::validation::{InvalidPendingSignInError, LivePendingSignIn, validate};
use crate::access::{Caller, WriteAccess};
use crate::authentication::password::{self, PasswordHash};
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::users::access_blocker::AccessBlocker;
use crate::{RecordKey as _, TxResult, fail};

/// A password that was chosen to replace a temporary one.
#[derive(Clone, Debug)]
pub struct ChosenPassword {
    /// The hash of the new password. The caller has checked the password against the realm's policy.
    pub hash: PasswordHash,
    /// The revision of the temporary password that the new one was compared with and differs from, as returned by
    /// [`load_temporary_password`].
    pub replaces_revision: Revision,
}

/// Returns the hash and revision of the temporary password that a pending sign-in must replace, for comparison with the
/// new one. Returns `None` if the sign-in is waiting for another action.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_temporary_password(
    read: &dyn Read,
    pending: &LivePendingSignIn,
) -> Result<Option<(PasswordHash, Revision)>, AbortError> {
    match pending.required_action {
        Some(AccessBlocker::TemporaryPassword) => password::load_hash(read, pending.user.realm_id(), pending.user.id()),
        _ => Ok(None),
    }
}

/// Sets the password that the user chose, and revokes the same access as [`password::set()`]. The sign-in continues
/// under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: [`InvalidPendingSignInError`], also when the temporary password has changed in the meantime. Nothing is
/// written in that case.
pub fn choose_password(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    chosen: &ChosenPassword,
    next: TokenHash,
    caller: &Caller,
) -> TxResult<(), InvalidPendingSignInError> {
    let pending = match validate(tx, realm, token)? {
        Ok(pending) => pending,
        Err(error) => return fail(error),
    };
    match load_temporary_password(tx, &pending)? {
        Some((_, revision)) if revision == chosen.replaces_revision => {}
        _ => return fail(InvalidPendingSignInError),
    }
    let user = pending.user.id();
    let caller = caller.as_user(user);
    password::change(tx, realm, user, &chosen.hash, &WriteAccess::from_verified_secret(realm, &caller))?;
    advance(tx, realm, token, next, pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
