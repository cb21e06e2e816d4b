//! The step of people who have to sign the realm's rules of use.

use raft_store_core::{Tx, TxDecision};

use super::live::{NoPending, look};
use super::record::advance;
use crate::access::{Allowed, Caller};
use crate::ids::RealmId;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::rules::{self, SignError};
use crate::{Decided, refuse};

/// Why the rules were not signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAccepted {
    /// No sign-in waits for it.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// They are not what the person has read, or there are none.
    #[error(transparent)]
    Rules(#[from] SignError),
}

/// Signs the version of the rules that came at `shown`, [`Terms::since_ms`](rules::Terms::since_ms). The sign-in goes on under the
/// hash of a fresh token: `next`.
///
/// # Errors
/// Inner: see [`NotAccepted`]; nothing is written then.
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
