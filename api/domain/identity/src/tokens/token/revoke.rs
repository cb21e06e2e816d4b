//! Token revocation (RFC 7009).

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::active::{InactiveTokenReason, check_active};
use super::jti::Jti;
use super::revoked_token::{RevokedToken, RevokedTokens, SKEW_SECONDS};
use super::verify::verify;
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::clients::client::AuthenticatedClient;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::protocols::oauth::refresh::{self, RefreshRevocationOutcome};
use crate::realms::realm::{RealmNotBefore, Realms, Settings};
use crate::tokens::keys::{KeyCache, TokenVerificationError};
use crate::{TxResult, fail};

/// The outcome of a revocation. The client gets a success response in every case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RevocationOutcome {
    /// The token was revoked. No replica reports it as active once the transaction is committed.
    Revoked,
    /// The token was already inactive, and will stay so.
    AlreadyInactive(InactiveTokenReason),
    /// The token was not issued by this realm.
    Unknown(TokenVerificationError),
    /// The refresh token was not issued by this realm, or its family has expired or was revoked.
    UnknownRefresh,
    /// The token belongs to another client, so it was not revoked.
    ClientMismatch,
}

impl From<RefreshRevocationOutcome> for RevocationOutcome {
    fn from(revocation: RefreshRevocationOutcome) -> Self {
        match revocation {
            RefreshRevocationOutcome::Revoked => Self::Revoked,
            RefreshRevocationOutcome::Unknown => Self::UnknownRefresh,
            RefreshRevocationOutcome::ClientMismatch => Self::ClientMismatch,
        }
    }
}

/// Revokes a client's token: a single access token, or a refresh token with its whole grant. Nothing is written if
/// the token can never be active again.
///
/// # Errors
/// When storage fails.
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    client: &AuthenticatedClient,
    token: &str,
    caller: &Caller,
) -> Result<TxDecision<RevocationOutcome>, AbortError> {
    if refresh::is_refresh_token(token) {
        return Ok(match refresh::revoke(tx, &realm.key, client.id(), token, caller)? {
            TxDecision::Commit(outcome) => TxDecision::Commit(outcome.into()),
            TxDecision::NoWrite(outcome) => TxDecision::NoWrite(outcome.into()),
        });
    }
    let token = match verify(tx, realm, keys, token)? {
        Ok(token) => token,
        Err(error) => return Ok(TxDecision::NoWrite(RevocationOutcome::Unknown(error))),
    };
    if &token.client != client.id() {
        return Ok(TxDecision::NoWrite(RevocationOutcome::ClientMismatch));
    }
    if let Err(reason) = check_active(tx, &realm.key, &token)?
        && reason.is_permanent()
    {
        return Ok(TxDecision::NoWrite(RevocationOutcome::AlreadyInactive(reason)));
    }
    let row = RevokedToken {
        client_id: token.client.to_string(),
        expires_ms: token.claims.exp.saturating_add(SKEW_SECONDS).saturating_mul(1000),
        revoked_ms: tx.now().0,
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RevokedTokens>((realm.key.clone(), token.claims.jti.clone()), row)?;
    let changes = json!({"client": token.client.as_str(), "sub": token.claims.sub, "exp": token.claims.exp});
    WriteAccess::from_verified_secret(&realm.key, caller).record_event(
        tx,
        "token.revoke",
        &token.claims.jti,
        changes,
    )?;
    Ok(TxDecision::Commit(RevocationOutcome::Revoked))
}

/// No token with this ID can have been issued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not the id of an access token of this realm")]
pub struct TokenNotFoundError;

impl ClassifiedError for TokenNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-token")
    }
}

/// Revokes the access token with this `jti`, which an administrator found in a log. Tokens are not stored, so there is
/// no way to know whether it was issued; the ID is rejected for the longest possible token lifetime.
///
/// # Errors
/// Inner error: no token can have this ID.
pub fn revoke_by_id(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> TxResult<(), TokenNotFoundError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let current = crate::realms::realm::token_revision(tx, realm)?;
    if !Jti::parse(id).is_ok_and(|jti| jti.revision.0 <= current) {
        return fail(TokenNotFoundError);
    }
    let key = (realm.clone(), id.to_owned());
    if tx.get::<RevokedTokens>(&key)?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let retention_ms = u64::from(Settings::MAX_ACCESS_TOKEN_SECONDS).saturating_add(SKEW_SECONDS).saturating_mul(1000);
    let row =
        RevokedToken { client_id: String::new(), expires_ms: tx.now().plus_ms(retention_ms).0, revoked_ms: tx.now().0 };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RevokedTokens>(key, row)?;
    write_access.record_event(tx, "token.revoke", id, Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Revokes all tokens that the realm has issued so far, in one write.
///
/// # Errors
/// When the caller lacks the permission, or storage fails.
pub fn revoke_all(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<TxDecision<()>, AbortError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    tx.touch::<RealmNotBefore>(realm);
    write_access.record_event(tx, "realm.end_tokens", realm.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(()))
}
