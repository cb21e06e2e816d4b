//! The step of people who have a second factor: they show it.

use raft_store_core::{Stored, Tx, TxDecision};

use super::live::{NoPending, look};
use super::record::advance;
use crate::access::{Allowed, Caller};
use crate::factor::{self, Assertion, NotProved};
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::session::Amr;
use crate::{Decided, refuse};

/// What somebody shows.
#[derive(Clone, Copy)]
pub enum ShownFactor<'a> {
    /// A code of their app or a recovery code, as they typed it.
    Code(&'a str),
    /// The answer of a passkey to a [challenge](factor::challenge) for this sign-in.
    Passkey(&'a Assertion),
}

impl std::fmt::Debug for ShownFactor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ShownFactor")
    }
}

/// Why the sign-in does not go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FactorRefused {
    /// No sign-in waits for a factor.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// What was shown.
    #[error(transparent)]
    NotProved(#[from] NotProved),
}

/// Accepts a factor. The sign-in goes on under the hash of a fresh token: `next`.
///
/// # Errors
/// Inner: see [`FactorRefused`]; a wrong code is counted.
pub fn show_factor(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    shown: ShownFactor<'_>,
    next: TokenHash,
    caller: &Caller,
) -> Decided<(), FactorRefused> {
    let pending = match look(tx, &realm.key, token)? {
        Ok(pending) if pending.missing == Some(Obstacle::FactorNotShown) => pending,
        _ => return refuse(NoPending.into()),
    };
    let user = pending.user.key.1;
    let caller = caller.as_user(user);
    let allowed = Allowed::proven(&realm.key, &caller);
    let proved = match shown {
        ShownFactor::Code(typed) => {
            factor::check_code(tx, &realm.key, user, typed, &allowed)?.map(|()| vec![Amr::OneTimePassword])
        }
        ShownFactor::Passkey(assertion) => {
            factor::check_passkey(tx, realm, (user, token), (assertion, false), &allowed)?.map_err(NotProved::from)
        }
    };
    match proved {
        Ok(methods) => {
            advance(tx, &realm.key, (token, next), pending.record, &methods)?;
            Ok(TxDecision::Commit(Ok(())))
        }
        Err(reason) if tx.has_written() => Ok(TxDecision::Commit(Err(reason.into()))),
        Err(reason) => refuse(reason.into()),
    }
}
