//! The sign-in steps that make a browser a trusted device, and that rely on one.

use std::time::Duration;

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::record::{PendingSignIn, advance};
use super::validation::{InvalidPendingSignInError, validate};
use super::verify_factor::{PresentedFactor, VerifyFactorStepError, verify_factor};
use crate::access::{Caller, WriteAccess};
use crate::authentication::trusted_device::{self, NewTrustedDevice};
use crate::ids::RealmId;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::users::access_blocker::AccessBlocker;
use crate::{RecordKey as _, TxResult, fail};

/// Like [`verify_factor()`], and also trusts the browser. Returns for how long, or `None` if the user may not trust a
/// device or has presented a recovery code.
///
/// # Errors
/// Inner error: see [`VerifyFactorStepError`]. A wrong code is counted.
pub fn verify_factor_and_trust(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    presented: PresentedFactor<'_>,
    next: TokenHash,
    device: &NewTrustedDevice,
    caller: &Caller,
) -> TxResult<Option<Duration>, VerifyFactorStepError> {
    let Ok(pending) = validate(tx, &realm.key, token)? else { return fail(InvalidPendingSignInError.into()) };
    let recovery_codes = pending.factors(tx)?.recovery_codes;
    let decision = verify_factor(tx, realm, token, presented, next, caller)?;
    if !matches!(decision, TxDecision::Commit(Ok(()))) || pending.factors(tx)?.recovery_codes != recovery_codes {
        return Ok(decision.map(|result| result.map(|()| None)));
    }
    let caller = caller.as_user(pending.user.id());
    let write_access = WriteAccess::from_verified_secret(&realm.key, &caller);
    Ok(TxDecision::Commit(Ok(trusted_device::add(tx, &realm.row, &pending.user, device, &write_access)?)))
}

/// Skips the second factor in a trusted browser. The sign-in continues under `next`, the hash of a fresh token.
///
/// # Errors
/// Inner error: the sign-in is not waiting for a factor, it is a step-up, or its user does not trust the device.
pub fn use_trusted_device(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    token: &TokenHash,
    device: &TokenHash,
    next: TokenHash,
) -> TxResult<(), InvalidPendingSignInError> {
    let Ok(pending) = validate(tx, realm, token)? else { return fail(InvalidPendingSignInError) };
    let is_step_up = !pending.record.session.is_empty();
    if pending.required_action != Some(AccessBlocker::FactorNotVerified)
        || is_step_up
        // A sign-in rule requires the factor although the device is trusted.
        || pending.record.trusted_device == device.as_bytes()
        || !trusted_device::can_skip_factor(tx, &pending.user, device.as_bytes())?
    {
        return fail(InvalidPendingSignInError);
    }
    let record = PendingSignIn { trusted_device: device.as_bytes().to_vec(), ..pending.record };
    advance(tx, realm, token, next, record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
