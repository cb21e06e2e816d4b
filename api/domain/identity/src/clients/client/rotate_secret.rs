//! Rotates a client's secret.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::error::ClientOperationError;
use super::put;
use super::record::{Client, ClientNotBefore};
use super::secret::{self, ClientSecret};
use crate::access::{self, Caller};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::{TxResult, fail};

/// The secret cannot be rotated because the client's authentication method uses none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the client's authentication method uses no secret")]
pub struct SecretNotUsedError;

impl ClassifiedError for SecretNotUsedError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::Conflict, "no-secret-used")
    }
}

/// The credentials that rotating a secret revokes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RevocationScope {
    /// Only the old secret.
    SecretOnly,
    /// The old secret, and every token issued so far.
    IncludingTokens,
}

/// Whether `secret` is the client's current secret. Only for callers who may replace it.
///
/// # Errors
/// When the caller may not manage the client, or storage fails.
pub fn is_current_secret(
    read: &dyn Read,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    caller: &Caller,
) -> Result<bool, AbortError> {
    access::authorize_client_management(read, realm, caller, id)?;
    let hashes = super::get(read, realm, id)?.map_or_default(|client| client.row.secrets);
    let key = secret::SecretKey::load(read, realm)?;
    Ok(hashes.first().is_some_and(|current| key.verify(id.as_str(), secret.reveal(), current)))
}

/// Replaces the client's secret with `secret`, which must be fresh. The old secret stops working immediately.
///
/// # Errors
/// Inner error: the client does not exist or uses no secret.
pub fn rotate_secret(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    revocation: RevocationScope,
    caller: &Caller,
) -> TxResult<Client, ClientOperationError<SecretNotUsedError>> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    let Some(StoredRecord { mut row, .. }) = super::get(tx, realm, id)? else {
        return fail(ClientOperationError::NotFound);
    };
    if !row.auth_method()?.needs_secret() {
        return fail(ClientOperationError::Other(SecretNotUsedError));
    }
    secret::set(tx, realm, id, &mut row, secret)?;
    put(tx, realm, id, &row)?;
    let revokes_tokens = revocation == RevocationScope::IncludingTokens;
    if revokes_tokens {
        tx.touch::<ClientNotBefore>(&(realm.clone(), id.clone()));
    }
    write_access.record_event(tx, "client.rotate_secret", id.as_str(), json!({"tokens_ended": revokes_tokens}))?;
    Ok(TxDecision::Commit(Ok(row)))
}
