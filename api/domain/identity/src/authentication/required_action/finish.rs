//! Turns a pending sign-in into a session.

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::record::PendingSignIns;
use super::validation::{InvalidPendingSignInError, validate};
use crate::access::Caller;
use crate::authentication::session;
use crate::authentication::signin::{self, NewSession, SignInProgress};
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::{TxResult, fail};

/// Creates the session and consumes the pending sign-in if no action is required any more. Otherwise returns the
/// required action and writes nothing. The session carries the authentication evidence of all steps. `realm` must be
/// read in the same transaction.
///
/// # Errors
/// Inner error: [`InvalidPendingSignInError`].
pub fn finish(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<SignInProgress, InvalidPendingSignInError> {
    let pending = match validate(tx, &realm.key, token)? {
        Ok(pending) => pending,
        Err(error) => return fail(error),
    };
    if let Some(required_action) = pending.required_action {
        return Ok(TxDecision::NoWrite(Ok(SignInProgress::ActionRequired(required_action))));
    }
    tx.delete::<PendingSignIns>(&(realm.key.clone(), *token))?;
    let mut completed =
        signin::complete_pending(tx, realm, pending.user, new, &pending.record.evidence, device, caller)?;
    if !pending.record.trusted_device.is_empty() {
        completed.session = session::set_trusted_device(tx, &completed.session, pending.record.trusted_device)?;
    }
    if let Some(idp_session) = &pending.record.idp_session {
        session::set_idp_session(tx, &realm.key, &new.params.hash, idp_session)?;
    }
    Ok(TxDecision::Commit(Ok(SignInProgress::SignedIn(Box::new(completed)))))
}
