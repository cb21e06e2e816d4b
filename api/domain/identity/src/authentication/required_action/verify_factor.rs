//! The sign-in step in which a user presents their second factor.

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::record::advance;
use super::validation::{InvalidPendingSignInError, validate};
use crate::access::{Caller, WriteAccess};
use crate::authentication::factor::{self, Assertion, VerifyFactorError};
use crate::authentication::session::Amr;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::users::access_blocker::AccessBlocker;
use crate::{RecordKey as _, TxResult, fail};

/// The factor that a user presents.
#[derive(Clone, Copy)]
pub enum PresentedFactor<'a> {
    /// A code from the user's app or a recovery code, as entered.
    Code(&'a str),
    /// A passkey's response to a [challenge](factor::issue_challenge) of this sign-in.
    Passkey(&'a Assertion),
}

impl std::fmt::Debug for PresentedFactor<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("ShownFactor")
    }
}

/// An error from the step that verifies a factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum VerifyFactorStepError {
    /// No sign-in is waiting for a factor.
    #[error(transparent)]
    InvalidSignIn(#[from] InvalidPendingSignInError),
    /// The presented factor was rejected.
    #[error(transparent)]
    VerificationFailed(#[from] VerifyFactorError),
}

/// Verifies a factor. The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: see [`VerifyFactorStepError`]. A wrong code is counted.
pub fn verify_factor(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    presented: PresentedFactor<'_>,
    next: TokenHash,
    caller: &Caller,
) -> TxResult<(), VerifyFactorStepError> {
    let pending = match validate(tx, &realm.key, token)? {
        Ok(pending) if pending.required_action == Some(AccessBlocker::FactorNotVerified) => pending,
        _ => return fail(InvalidPendingSignInError.into()),
    };
    let user = pending.user.id();
    let caller = caller.as_user(user);
    let write_access = WriteAccess::from_verified_secret(&realm.key, &caller);
    let result = match presented {
        PresentedFactor::Code(input) => {
            factor::verify_code(tx, &realm.key, user, input, &write_access)?.map(|()| vec![Amr::OneTimePassword])
        }
        PresentedFactor::Passkey(assertion) => {
            factor::verify_passkey(tx, realm, user, token, assertion, factor::PasskeyUse::SecondFactor, &write_access)?
                .map_err(VerifyFactorError::from)
        }
    };
    match result {
        Ok(methods) => {
            advance(tx, &realm.key, token, next, pending.record, &methods)?;
            Ok(TxDecision::Commit(Ok(())))
        }
        Err(reason) if tx.has_written() => Ok(TxDecision::Commit(Err(reason.into()))),
        Err(reason) => fail(reason.into()),
    }
}
