//! Revokes a client's tokens without otherwise changing the client.

use raft_store_core::{Read, Revision, Tx, TxDecision};
use serde_json::json;

use super::error::ClientNotFoundError;
use super::load_authorized::load_authorized;
use super::record::ClientNotBefore;
use crate::access::Caller;
use crate::ids::{ClientId, RealmId};
use crate::{TxResult, fail};

/// Revokes every refresh token of a client, along with its access tokens and codes (RFC 7009 §2.1). No replica accepts
/// them once this is committed.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn revoke_tokens(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    caller: &Caller,
) -> TxResult<(), ClientNotFoundError> {
    let Some((_, write_access)) = load_authorized(tx, realm, id, caller)? else {
        return fail(ClientNotFoundError);
    };
    tx.touch::<ClientNotBefore>(&(realm.clone(), id.clone()));
    write_access.record_event(tx, "client.end_tokens", id.as_str(), json!({"tokens_ended": true, "refresh": true}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Revokes the access tokens issued to a client up to a revision; its refresh tokens remain valid. To cover all tokens
/// issued before a request, `until` must be the revision of a linearizable view, because the transaction's state may be
/// older.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn revoke_access_tokens(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    until: Revision,
    caller: &Caller,
) -> TxResult<(), ClientNotFoundError> {
    let Some((mut row, write_access)) = load_authorized(tx, realm, id, caller)? else {
        return fail(ClientNotFoundError);
    };
    row.status_changed_revision = row.status_changed_revision.max(until.0).max(tx.revision().0);
    super::put(tx, realm, id, &row)?;
    write_access.record_event(tx, "client.end_tokens", id.as_str(), json!({"tokens_ended": true, "refresh": false}))?;
    Ok(TxDecision::Commit(Ok(())))
}
