//! Token revocation (RFC 7009).

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::{Value, json};

use super::claims::verify;
use super::jti::Jti;
use super::live::{Inactive, live};
use super::revoked::{RevokedToken, RevokedTokens, SKEW_SECONDS};
use crate::access::{self, Allowed, Caller, Right};
use crate::client::AuthenticatedClient;
use crate::domain_error::{Class, Refusal};
use crate::ids::RealmId;
use crate::keys::{KeyCache, TokenFault};
use crate::realm::{RealmNotBefore, Realms, Settings};
use crate::refresh::{self, RefreshRevocation};
use crate::{Decided, refuse};

/// The outcome of a revocation. The client gets a success response in every case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Revocation {
    /// The token was revoked. No replica reports it as active once the transaction is committed.
    Revoked,
    /// The token was already inactive.
    Dead(Inactive),
    /// The token was not issued by this realm.
    Unknown(TokenFault),
    /// The refresh token was not issued by this realm, or its family has expired or was revoked.
    UnknownRefresh,
    /// The token belongs to another client, so it was not revoked.
    NotTheCallers,
}

impl From<RefreshRevocation> for Revocation {
    fn from(revocation: RefreshRevocation) -> Self {
        match revocation {
            RefreshRevocation::Revoked => Self::Revoked,
            RefreshRevocation::Unknown => Self::UnknownRefresh,
            RefreshRevocation::NotTheCallers => Self::NotTheCallers,
        }
    }
}

/// Revokes a client's token: a single access token, or a refresh token with its whole grant. Nothing is written unless
/// the token is active.
///
/// # Errors
/// When storage fails.
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    client: &AuthenticatedClient,
    token: &str,
    caller: &Caller,
) -> Result<TxDecision<Revocation>, Abort> {
    if refresh::is_refresh_token(token) {
        return Ok(match refresh::revoke(tx, &realm.key, client.id(), token, caller)? {
            TxDecision::Commit(done) => TxDecision::Commit(done.into()),
            TxDecision::NoWrite(done) => TxDecision::NoWrite(done.into()),
        });
    }
    let token = match verify(tx, realm, keys, token)? {
        Ok(token) => token,
        Err(fault) => return Ok(TxDecision::NoWrite(Revocation::Unknown(fault))),
    };
    if &token.client != client.id() {
        return Ok(TxDecision::NoWrite(Revocation::NotTheCallers));
    }
    if let Err(dead) = live(tx, &realm.key, &token)? {
        return Ok(TxDecision::NoWrite(Revocation::Dead(dead)));
    }
    let row = RevokedToken {
        client_id: token.client.to_string(),
        expires_ms: token.claims.exp.saturating_add(SKEW_SECONDS).saturating_mul(1000),
        revoked_ms: tx.now().0,
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RevokedTokens>((realm.key.clone(), token.claims.jti.clone()), row)?;
    let changes = json!({"client": token.client.as_str(), "sub": token.claims.sub, "exp": token.claims.exp});
    Allowed::proven(&realm.key, caller).record(tx, "token.revoke", &token.claims.jti, changes)?;
    Ok(TxDecision::Commit(Revocation::Revoked))
}

/// No token with this ID can have been issued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not the id of an access token of this realm")]
pub struct NoSuchToken;

impl Refusal for NoSuchToken {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-token")
    }
}

/// Revokes the access token with this `jti`, which an administrator found in a log. Tokens are not stored, so there is
/// no way to know whether it was issued; the ID is rejected for the longest possible token lifetime.
///
/// # Errors
/// Inner: no token can have this ID.
pub fn revoke_by_id(tx: &mut Tx<'_>, realm: &RealmId, id: &str, caller: &Caller) -> Decided<(), NoSuchToken> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if !Jti::parse(id).is_ok_and(|jti| jti.revision <= tx.revision()) {
        return refuse(NoSuchToken);
    }
    let at = (realm.clone(), id.to_owned());
    if tx.get::<RevokedTokens>(&at)?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let longest = u64::from(Settings::MAX_ACCESS_TOKEN).saturating_add(SKEW_SECONDS).saturating_mul(1000);
    let row =
        RevokedToken { client_id: String::new(), expires_ms: tx.now().plus_ms(longest).0, revoked_ms: tx.now().0 };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RevokedTokens>(at, row)?;
    allowed.record(tx, "token.revoke", id, Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Revokes all tokens that the realm has issued so far, in one write.
///
/// # Errors
/// When storage fails.
pub fn end_all(tx: &mut Tx<'_>, realm: &RealmId, caller: &Caller) -> Result<TxDecision<()>, Abort> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    tx.touch::<RealmNotBefore>(realm);
    allowed.record(tx, "realm.end_tokens", realm.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(()))
}
