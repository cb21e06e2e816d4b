//! The sign-in step in which a user replaces a temporary password.

use raft_store_core::{Abort, Read, Revision, Tx, TxDecision};

use super::live::{LivePending, NoPending, look};
use super::record::advance;
use crate::access::{Allowed, Caller};
use crate::ids::RealmId;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::password::{self, PasswordHash};
use crate::{Decided, refuse};

/// A password that was chosen to replace a temporary one.
#[derive(Clone, Debug)]
pub struct ChosenPassword {
    /// The hash of the new password. The caller has checked the password against the realm's policy.
    pub hash: PasswordHash,
    /// The revision of the temporary password that the new one was compared with and differs from, as returned by
    /// [`temporary_password`].
    pub instead_of: Revision,
}

/// Returns the hash and revision of the temporary password that a pending sign-in must replace, for comparison with the
/// new one. Returns `None` if the sign-in is waiting for another action.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn temporary_password(read: &impl Read, pending: &LivePending) -> Result<Option<(PasswordHash, Revision)>, Abort> {
    match pending.missing {
        Some(Obstacle::TemporaryPassword) => password::stored(read, &pending.user.key.0, pending.user.key.1),
        _ => Ok(None),
    }
}

/// Sets the password that the user chose, and revokes the same access as [`password::set`]. The sign-in continues under
/// `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: [`NoPending`], also when the temporary password has changed in the meantime. Nothing is written in that
/// case.
pub fn choose_password(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    chosen: &ChosenPassword,
    next: TokenHash,
    caller: &Caller,
) -> Decided<(), NoPending> {
    let pending = match look(tx, realm, token)? {
        Ok(pending) => pending,
        Err(none) => return refuse(none),
    };
    match temporary_password(tx, &pending)? {
        Some((_, revision)) if revision == chosen.instead_of => {}
        _ => return refuse(NoPending),
    }
    let user = pending.user.key.1;
    let caller = caller.as_user(user);
    password::change(tx, realm, user, &chosen.hash, &Allowed::proven(realm, &caller))?;
    advance(tx, realm, (token, next), pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
