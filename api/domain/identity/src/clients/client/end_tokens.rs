//! Ending the tokens that a client has, while it stays as it is.

use raft_store_core::{Read, Revision, Tx, TxDecision};
use serde_json::json;

use super::lifecycle::NoSuchClient;
use super::record::ClientNotBefore;
use crate::access::{self, Caller};
use crate::ids::{ClientId, RealmId};
use crate::{Decided, refuse};

/// Ends every refresh token of a client, and its access tokens and codes with them (RFC 7009 §2.1). No replica accepts one
/// once this is committed.
///
/// # Errors
/// Inner: no such client.
pub fn end_tokens(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, caller: &Caller) -> Decided<(), NoSuchClient> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    if super::get(tx, realm, id)?.is_none() {
        return refuse(NoSuchClient);
    }
    tx.touch::<ClientNotBefore>(&(realm.clone(), id.clone()));
    allowed.record(tx, "client.end_tokens", id.as_str(), json!({"tokens_ended": true, "refresh": true}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Ends the access tokens of a client that were issued up to a revision; its refresh tokens stay. For all that were issued
/// before a request, `until` has to be the revision of a linearizable view: the state of the transaction may be older.
///
/// # Errors
/// Inner: no such client.
pub fn end_access_tokens(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    until: Revision,
    caller: &Caller,
) -> Decided<(), NoSuchClient> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    let Some(stored) = super::get(tx, realm, id)? else { return refuse(NoSuchClient) };
    let mut row = stored.row;
    row.status_changed_revision = row.status_changed_revision.max(until.0).max(tx.revision().0);
    super::put(tx, realm, id, &row)?;
    allowed.record(tx, "client.end_tokens", id.as_str(), json!({"tokens_ended": true, "refresh": false}))?;
    Ok(TxDecision::Commit(Ok(())))
}
