//! The sign-in step in which a user presents their second factor.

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

/// The factor that a user presents.
#[derive(Clone, Copy)]
pub enum ShownFactor<'a> {
    /// A code from the user's app or a recovery code, as entered.
    Code(&'a str),
    /// A passkey's response to a [challenge](factor::challenge) of this sign-in.
    Passkey(&'a Assertion),
}

impl std::fmt::Debug for ShownFactor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ShownFactor")
    }
}

/// An error from the step that verifies a factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FactorRefused {
    /// No sign-in is waiting for a factor.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// The presented factor was rejected.
    #[error(transparent)]
    NotProved(#[from] NotProved),
}

/// Verifies a factor. The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: see [`FactorRefused`]. A wrong code is counted.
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
