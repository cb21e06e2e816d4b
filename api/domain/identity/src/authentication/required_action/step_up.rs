//! Step-up authentication: starts a pending sign-in from a session, because a client requires a second factor or the
//! user wants to add one.

use raft_store_core::{Read as _, Tx, TxDecision};

use super::record::{PendingSignIn, SignInPurpose, create};
use super::validation::validate;
use crate::authentication::{factor, session};
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::users::access_blocker::AccessBlocker;
use crate::{TxResult, access, fail};

/// An error from starting a step-up.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StepUpError {
    /// The session has ended, or is too old to add a factor.
    #[error("the user must sign in again")]
    ReauthenticationRequired,
    /// The session is already authenticated with a second factor.
    #[error("the session already has a second factor")]
    AlreadyMultiFactor,
    /// The upgrade is not finalised, and nodes of the previous release would not ask for a factor.
    #[error("the cluster's upgrade is not finalised")]
    UpgradeNotFinalised,
}

/// Creates a pending sign-in with a session's authentication evidence, under the hash of a fresh token, and returns its
/// required action. The sign-in cannot outlive the session, which it eventually replaces.
///
/// # Errors
/// Inner error: see [`StepUpError`].
pub fn step_up(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    session: &TokenHash,
    purpose: SignInPurpose,
    return_to: &str,
    token: TokenHash,
) -> TxResult<AccessBlocker, StepUpError> {
    if !factor::is_available(tx) {
        return fail(StepUpError::UpgradeNotFinalised);
    }
    let Ok(live) = session::validate(tx, realm, session)? else { return fail(StepUpError::ReauthenticationRequired) };
    let user = live.user().key.1;
    if purpose != SignInPurpose::NewFactor && live.has_second_factor() {
        return fail(StepUpError::AlreadyMultiFactor);
    }
    // A browser that was left open must not be enough to add a factor.
    let adds_factor = purpose == SignInPurpose::NewFactor || factor::get(tx, realm, user)?.is_empty();
    if adds_factor && !access::can_add_credential(&live, tx.now(), access::FormStage::Showing) {
        return fail(StepUpError::ReauthenticationRequired);
    }
    let row = PendingSignIn {
        user: user.0.to_vec(),
        evidence: live.record().evidence(),
        return_to: return_to.to_owned(),
        purpose: purpose.stored(),
        session: session.as_bytes().to_vec(),
        ..PendingSignIn::default()
    };
    create(tx, realm, token, row)?;
    let required_action = validate(tx, realm, &token)?.ok().and_then(|pending| pending.required_action);
    Ok(TxDecision::Commit(required_action.ok_or(StepUpError::ReauthenticationRequired)))
}
