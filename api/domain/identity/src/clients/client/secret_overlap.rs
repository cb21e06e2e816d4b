//! Rotation without an outage: the old secret stays valid beside the new one for a limited time.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Timestamp, Tx, TxDecision, View};
use serde_json::json;

use super::error::{ClientNotFoundError, ClientOperationError};
use super::load_authorized::load_authorized;
use super::record::{Clients, SecretHash};
use super::rotate_secret::SecretNotUsedError;
use super::rotation_index::ClientsByOldSecretExpiry;
use super::secret::{self, ClientSecret, SecretKey};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::{TxResult, fail};

/// Maximum time for which an old secret stays valid, in seconds: 90 days.
pub const MAX_OVERLAP_SECONDS: u32 = 90 * 86_400;

/// The reason why a rotation cannot keep the old secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SecretOverlapError {
    /// The client has no use for a secret.
    #[error(transparent)]
    SecretNotUsed(#[from] SecretNotUsedError),
    /// The time is zero, or exceeds [`MAX_OVERLAP_SECONDS`].
    #[error("the old secret can be kept for 1 second to 90 days")]
    InvalidDuration,
    /// A third secret would displace one that may be in use.
    #[error("the client already has two secrets: finish that rotation with `woadctl client revoke-old-secret`")]
    RotationInProgress,
    /// Nodes of release 0.3 would accept the old secret forever.
    #[error("the old secret can be kept once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for SecretOverlapError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::SecretNotUsed(error) => error.kind(),
            Self::InvalidDuration => (ErrorClass::Invalid, "invalid-request"),
            Self::RotationInProgress => (ErrorClass::Conflict, "rotation-in-progress"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Whether a new secret is too recent to have been deployed unnoticed, and has no recorded use.
const fn is_presumed_lost(secret: &SecretHash, now: Timestamp) -> bool {
    const RETRY_WINDOW_MS: u64 = 600_000;
    secret.last_used_ms == 0 && now.0 < secret.created_ms + RETRY_WINDOW_MS
}

/// Sets a new secret, and keeps the old one for `seconds`. Returns the old secret's expiry in milliseconds, or `None`
/// if the client had no secret.
///
/// For ten minutes, a new secret without a recorded use is replaced, so that a caller who lost it can try again.
///
/// # Errors
/// Inner error: the client does not exist, or see [`SecretOverlapError`]; nothing is written then.
pub fn rotate_secret_with_overlap(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    seconds: u32,
    caller: &Caller,
) -> TxResult<Option<u64>, ClientOperationError<SecretOverlapError>> {
    let reject = |error| fail(ClientOperationError::Other(error));
    let Some((mut row, write_access)) = load_authorized(tx, realm, id, caller)? else {
        return fail(ClientOperationError::NotFound);
    };
    if !row.auth_method()?.needs_secret() || row.saml.is_some() {
        return reject(SecretNotUsedError.into());
    }
    if !(1..=MAX_OVERLAP_SECONDS).contains(&seconds) {
        return reject(SecretOverlapError::InvalidDuration);
    }
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return reject(SecretOverlapError::UpgradeNotFinalised);
    }
    // A configuration file that is rolled back makes the old secret the current one again.
    let key = SecretKey::load(tx, realm)?;
    let others = row.valid_secrets(tx.now()).filter(|(other, _)| !key.verify(id.as_str(), secret.reveal(), other));
    let others: Vec<_> = others.collect();
    if matches!(others.as_slice(), [(current, _), _] if !is_presumed_lost(current, tx.now())) {
        return reject(SecretOverlapError::RotationInProgress);
    }
    let expires_ms = tx.now().plus_ms(u64::from(seconds) * 1000).0;
    // Repeating a rotation does not extend the old secret's validity.
    let kept_until = others.last().map(|(old, _)| old.expires_ms).filter(|until| *until != 0);
    let expires_ms = kept_until.map_or(expires_ms, |until| until.min(expires_ms));
    let old = others.last().map(|&(old, sealed)| SecretHash { expires_ms, sealed: sealed.to_vec(), ..old.clone() });
    let expiry = old.as_ref().map(|old| old.expires_ms);
    secret::set(tx, realm, id, &mut row, secret)?;
    row.secrets.extend(old);
    super::put(tx, realm, id, &row)?;
    let changes = json!({"tokens_ended": false, "old_secret_expires_ms": expiry});
    write_access.record_event(tx, "client.rotate_secret", id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(expiry)))
}

/// Revokes the secret that a rotation has kept. Does nothing if there is none.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn revoke_old_secret(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    caller: &Caller,
) -> TxResult<(), ClientNotFoundError> {
    let Some((mut row, write_access)) = load_authorized(tx, realm, id, caller)? else {
        return fail(ClientNotFoundError);
    };
    if row.secrets.len() < 2 {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    row.secrets.truncate(1);
    super::put(tx, realm, id, &row)?;
    write_access.record_event(tx, "client.revoke_old_secret", id.as_str(), json!({"tokens_ended": false}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Lists at most `limit` of the organisation's own clients that have an old secret, the next to expire first.
///
/// # Errors
/// When storage fails, or the caller may not read clients.
pub fn list_in_rotation(
    view: &View<'_>,
    realm: &RealmId,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredRecord<Clients>>, AbortError> {
    access::authorize_read(view, realm, caller, Permission::ReadClients)?;
    // Expired secrets stay in the index. The cursor that skips them needs the key of any client.
    let Some(oldest) = view.page_index::<ClientsByOldSecretExpiry>(realm, None, 1)?.pop() else {
        return Ok(Vec::new());
    };
    view.page_index::<ClientsByOldSecretExpiry>(realm, Some((&(realm.clone(), view.now().0), &oldest.key)), limit)
}
