//! Refresh token revocation (RFC 7009), which also revokes the token's family and the access tokens of its grant.

use raft_store_core::{Abort, Tx, TxDecision};
use serde_json::json;

use super::look::find;
use crate::access::{Allowed, Caller};
use crate::grant;
use crate::ids::{ClientId, RealmId};

/// The outcome of a revocation. The client gets a success response in every case.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RefreshRevocation {
    /// The grant was revoked. No replica accepts its tokens once the transaction is committed.
    Revoked,
    /// The token was not issued by this realm, or its family has expired or was revoked.
    Unknown,
    /// The token belongs to another client, so it was not revoked.
    NotTheCallers,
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
) -> Result<TxDecision<RefreshRevocation>, Abort> {
    let allowed = Allowed::proven(realm, caller);
    let Some(found) = find(tx, realm, token)? else { return Ok(TxDecision::NoWrite(RefreshRevocation::Unknown)) };
    let held = found.family.row.grant()?;
    if held.client_id != client.as_str() {
        return Ok(TxDecision::NoWrite(RefreshRevocation::NotTheCallers));
    }
    let user = held.about()?;
    grant::end(tx, realm, found.id)?;
    let changes = json!({"client": client.as_str(), "user": user.to_string()});
    allowed.record(tx, "refresh.revoke", &found.id.to_string(), changes)?;
    Ok(TxDecision::Commit(RefreshRevocation::Revoked))
}
