//! Refresh token revocation, by the client (RFC 7009) or by grant ID. It also revokes the token's family and the access
//! tokens of its grant.

use raft_store_core::{AbortError, Tx, TxDecision};
use serde_json::json;

use super::record::RefreshFamilies;
use super::validate::find;
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::tokens::grant;
use crate::tokens::token::{DelegatedSubject, GrantId};
use crate::{TxResult, fail};

/// The outcome of a revocation. The client gets a success response in every case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefreshRevocationOutcome {
    /// The grant was revoked. No replica accepts its tokens once the transaction is committed.
    Revoked,
    /// The token was not issued by this realm, or its family has expired or was revoked.
    Unknown,
    /// The token belongs to another client, so it was not revoked.
    ClientMismatch,
}

/// Revokes a refresh token of the client, even one that was already replaced.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &ClientId,
    token: &str,
    caller: &Caller,
) -> Result<TxDecision<RefreshRevocationOutcome>, AbortError> {
    let write_access = WriteAccess::from_verified_secret(realm, caller);
    let Some(lookup) = find(tx, realm, token)? else {
        return Ok(TxDecision::NoWrite(RefreshRevocationOutcome::Unknown));
    };
    let grant = lookup.family.row.grant()?;
    if grant.client_id != client.as_str() {
        return Ok(TxDecision::NoWrite(RefreshRevocationOutcome::ClientMismatch));
    }
    let user = grant.subject()?;
    grant::revoke(tx, realm, lookup.id)?;
    let changes = json!({"client": client.as_str(), "user": user.to_string()});
    write_access.record_event(tx, "refresh.revoke", &lookup.id.to_string(), changes)?;
    Ok(TxDecision::Commit(RefreshRevocationOutcome::Revoked))
}

/// The grant has no refresh token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such refresh token")]
pub struct RefreshTokenNotFoundError;

impl ClassifiedError for RefreshTokenNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-token")
    }
}

/// Revokes a refresh token and the access tokens of its grant. No replica accepts them once this is committed. Users
/// may revoke tokens of which they are the subject.
///
/// # Errors
/// Inner error: the refresh token does not exist.
pub fn revoke_by_id(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: GrantId,
    caller: &Caller,
) -> TxResult<(), RefreshTokenNotFoundError> {
    let family = tx.get::<RefreshFamilies>(&(realm.clone(), id))?;
    let grant = family.as_ref().map(|family| family.row.grant()).transpose()?;
    let subject = grant.map(crate::tokens::grant::Grant::subject).transpose()?;
    let permission = if let Some(DelegatedSubject::User(user)) = &subject {
        Permission::ManageSessions(*user)
    } else {
        Permission::Administer
    };
    let write_access = access::authorize(tx, realm, caller, permission)?;
    let (Some(grant), Some(subject)) = (grant, subject) else { return fail(RefreshTokenNotFoundError) };
    grant::revoke(tx, realm, id)?;
    let changes = json!({"client": grant.client_id, "user": subject.to_string()});
    write_access.record_event(tx, "refresh.revoke", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
