//! Refresh token revocation (RFC 7009), which also revokes the token's family and the access tokens of its grant.

use raft_store_core::{AbortError, Tx, TxDecision};
use serde_json::json;

use super::validate::find;
use crate::access::{Caller, WriteAccess};
use crate::ids::{ClientId, RealmId};
use crate::tokens::grant;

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
