//! The step of people whose password is temporary: they choose another one.

use raft_store_core::{Abort, Read, Revision, Tx, TxDecision};

use super::live::{LivePending, NoPending, look};
use super::record::advance;
use crate::access::{Allowed, Caller};
use crate::ids::RealmId;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::password::{self, PasswordHash};
use crate::{Decided, refuse};

/// A password that was chosen in place of a temporary one.
#[derive(Clone, Debug)]
pub struct ChosenPassword {
    /// Its hash. The caller has checked it against the realm's policy.
    pub hash: PasswordHash,
    /// The temporary password with which it was compared and found different, as in [`temporary_password`].
    pub instead_of: Revision,
}

/// The hash of the temporary password that a pending sign-in waits to have replaced, to compare the new one with, and its
/// revision; `None`: it waits for something else.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn temporary_password(read: &impl Read, pending: &LivePending) -> Result<Option<(PasswordHash, Revision)>, Abort> {
    match pending.missing {
        Some(Obstacle::TemporaryPassword) => password::stored(read, &pending.user.key.0, pending.user.key.1),
        _ => Ok(None),
    }
}

/// Sets the password that the person chose, and ends what [`password::set`] ends. The sign-in goes on under the hash of a
/// fresh token: `next`.
///
/// # Errors
/// Inner: [`NoPending`], also when the temporary password has changed meanwhile; nothing is written then.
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
