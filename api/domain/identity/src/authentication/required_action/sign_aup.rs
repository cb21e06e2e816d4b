//! The sign-in step in which a user signs the realm's acceptable use policy (AUP).

use raft_store_core::{Tx, TxDecision};

use super::record::advance;
use super::validation::{InvalidPendingSignInError, validate};
use crate::access::{Caller, WriteAccess};
use crate::ids::RealmId;
use crate::lifecycle::aup::{self, SignAupError};
use crate::opaque_token::TokenHash;
use crate::users::access_blocker::AccessBlocker;
use crate::{RecordKey as _, TxResult, fail};

/// An error from the step that signs the AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignAupStepError {
    /// No sign-in is waiting for a signature.
    #[error(transparent)]
    InvalidSignIn(#[from] InvalidPendingSignInError),
    /// The AUP is not the version that the user has read, or the realm has none.
    #[error(transparent)]
    SigningFailed(#[from] SignAupError),
}

/// Signs the AUP version that took effect at `shown_version_ms` (see [`AupTerms::effective_at_ms`](aup::AupTerms::effective_at_ms)).
/// The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: see [`SignAupStepError`]. Nothing is written in that case.
pub fn sign_aup(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    shown_version_ms: u64,
    next: TokenHash,
    caller: &Caller,
) -> TxResult<(), SignAupStepError> {
    let pending = match validate(tx, realm, token)? {
        Ok(pending) if pending.required_action == Some(AccessBlocker::AupUnsigned) => pending,
        Ok(_) => return fail(InvalidPendingSignInError.into()),
        Err(invalid) => return fail(invalid.into()),
    };
    let caller = caller.as_user(pending.user.id());
    if let Err(error) =
        aup::accept(tx, pending.user, Some(shown_version_ms), &WriteAccess::from_verified_secret(realm, &caller))?
    {
        return fail(error.into());
    }
    advance(tx, realm, token, next, pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
