//! Signing the acceptable use policy (AUP), for oneself or on behalf of another user.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::{SIGNATURE_REQUESTED, get};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::realms::realm::Realms;
use crate::users::user::{self, User, Users};
use crate::{RecordKey as _, TxResult, fail};

/// The maximum time, in ms, by which the clock of a client that supplies a signature time may be ahead.
const MAX_CLOCK_SKEW_MS: u64 = 5 * 60 * 1000;

/// An error from signing the AUP.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignAupError {
    /// The realm has no AUP.
    #[error("this realm has no acceptable use policy")]
    AupNotFound,
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The user read a version other than the current one.
    #[error("the acceptable use policy has changed since it was shown")]
    VersionChanged,
    /// The signature time is in the future.
    #[error("the signature time must not be in the future")]
    TimestampInFuture,
}

impl ClassifiedError for SignAupError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::AupNotFound => (ErrorClass::NotFound, "no-rules"),
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::VersionChanged => (ErrorClass::Stale, "changed"),
            Self::TimestampInFuture => (ErrorClass::Invalid, "invalid-signature"),
        }
    }
}

/// Records a user's own signature, whether or not one is due yet. `shown_version` is the
/// [`AupTerms::effective_at_ms`](super::AupTerms::effective_at_ms) of the version that the user read; `None` accepts the current
/// version.
///
/// # Errors
/// Returns [`SignAupError`] as the inner error, in which case nothing is written.
pub fn sign(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    shown_version: Option<u64>,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, SignAupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::ManageSessions(user))?;
    let Some(user) = user::get(tx, realm, user)? else { return fail(SignAupError::UserNotFound) };
    Ok(match accept(tx, user, shown_version, &write_access)? {
        Ok(signed) => TxDecision::Commit(Ok(signed)),
        Err(error) => TxDecision::NoWrite(Err(error)),
    })
}

/// Records a user's own signature, after the caller has been authorized to act as that user.
pub(crate) fn accept(
    tx: &mut Tx<'_>,
    user: StoredRecord<Users>,
    shown_version: Option<u64>,
    write_access: &WriteAccess<'_>,
) -> Result<Result<StoredRecord<Users>, SignAupError>, AbortError> {
    let Some(aup) = get(tx, user.realm_id())? else { return Ok(Err(SignAupError::AupNotFound)) };
    if shown_version.is_some_and(|shown_version| shown_version != aup.terms.effective_at_ms) {
        return Ok(Err(SignAupError::VersionChanged));
    }
    let signed_at_ms = tx.now().0;
    let id = user.id();
    write_access.record_event(tx, "rules.sign", &id.to_string(), Value::Null)?;
    write_signature(tx, user, signed_at_ms).map(Ok)
}

/// Records a signature that a user gave elsewhere: on paper, or at another server. The signature time defaults to now.
///
/// # Errors
/// Returns [`SignAupError`] as the inner error, in which case nothing is written.
pub fn sign_on_behalf(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    at_ms: Option<u64>,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, SignAupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(user) = user::get(tx, realm, user)? else { return fail(SignAupError::UserNotFound) };
    if get(tx, realm)?.is_none() {
        return fail(SignAupError::AupNotFound);
    }
    let now = tx.now().0;
    let at_ms = at_ms.unwrap_or(now);
    if at_ms > now.saturating_add(MAX_CLOCK_SKEW_MS) {
        return fail(SignAupError::TimestampInFuture);
    }
    let at_ms = at_ms.clamp(SIGNATURE_REQUESTED + 1, now);
    write_access.record_event(tx, "rules.sign_for", &user.id().to_string(), json!({ "signed_ms": at_ms }))?;
    write_signature(tx, user, at_ms).map(|signed| TxDecision::Commit(Ok(signed)))
}

/// Requires a user to sign again, and blocks them until they do. Service accounts need no signature and are not
/// blocked.
///
/// # Errors
/// Returns [`SignAupError`] as the inner error, in which case nothing is written.
pub fn require_new_signature(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, SignAupError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(user) = user::get(tx, realm, user)? else { return fail(SignAupError::UserNotFound) };
    if get(tx, realm)?.is_none() {
        return fail(SignAupError::AupNotFound);
    }
    if user.row.aup_signed_ms == SIGNATURE_REQUESTED {
        return Ok(TxDecision::NoWrite(Ok(user)));
    }
    write_access.record_event(tx, "rules.ask_again", &user.id().to_string(), Value::Null)?;
    write_signature(tx, user, SIGNATURE_REQUESTED).map(|updated| TxDecision::Commit(Ok(updated)))
}

/// Records that a new user signed the AUP with their registration request, which they sent at `sent_ms`. If the AUP has
/// changed since then, they must sign the new version like any other user. Does nothing if the realm has no AUP.
///
/// # Errors
/// When storage fails.
pub fn sign_at_registration(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: UserId,
    sent_ms: u64,
) -> Result<(), AbortError> {
    let Some(user) = user::get(tx, &realm.key, user)?.filter(|_| realm.row.rules.is_some()) else { return Ok(()) };
    write_signature(tx, user, sent_ms.max(SIGNATURE_REQUESTED + 1)).map(drop)
}

fn write_signature(
    tx: &mut Tx<'_>,
    user: StoredRecord<Users>,
    signed_ms: u64,
) -> Result<StoredRecord<Users>, AbortError> {
    let row = User { aup_signed_ms: signed_ms, modified_ms: tx.now().0, ..user.row };
    // No name or identity changes, so no unique index can conflict.
    tx.put::<Users>(user.key.clone(), row.clone())?.map_err(|_| AbortError::corrupt("user index"))?;
    Ok(StoredRecord::uncommitted(user.key, row))
}
