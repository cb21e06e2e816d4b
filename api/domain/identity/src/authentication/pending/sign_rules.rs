//! The sign-in step in which a user signs the realm's acceptable use policy (AUP).

use raft_store_core::{Tx, TxDecision};

use super::live::{NoPending, look};
use super::record::advance;
use crate::access::{Allowed, Caller};
use crate::ids::RealmId;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::rules::{self, SignError};
use crate::{Decided, refuse};

/// An error from the step that signs the AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAccepted {
    /// No sign-in is waiting for a signature.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// The AUP is not the version that the user has read, or the realm has none.
    #[error(transparent)]
    Rules(#[from] SignError),
}

/// Signs the AUP version that took effect at `shown` (see [`Terms::since_ms`](rules::Terms::since_ms)). The sign-in
/// continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: see [`NotAccepted`]. Nothing is written in that case.
pub fn sign_rules(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    shown: u64,
    next: TokenHash,
    caller: &Caller,
) -> Decided<(), NotAccepted> {
    let pending = match look(tx, realm, token)? {
        Ok(pending) if pending.missing == Some(Obstacle::RulesUnsigned) => pending,
        Ok(_) => return refuse(NoPending.into()),
        Err(none) => return refuse(none.into()),
    };
    let caller = caller.as_user(pending.user.key.1);
    if let Err(error) = rules::accept(tx, pending.user, Some(shown), &Allowed::proven(realm, &caller))? {
        return refuse(error.into());
    }
    advance(tx, realm, (token, next), pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
