//! Enables (resumes) and disables (suspends) a client.

use raft_store_core::{Read, Tx, TxDecision};
use serde_json::Value;

use super::error::ClientNotFoundError;
use super::load_authorized::load_authorized;
use super::put;
use super::record::Client;
use crate::access::Caller;
use crate::ids::{ClientId, RealmId};
use crate::{TxResult, fail};

/// Enables or disables a client. Disabling revokes every access token issued so far, on every replica once this is
/// committed, and enabling does not restore them. Users' grants do become valid again, so users who are signed in at
/// the client stay signed in.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn set_active(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    active: bool,
    caller: &Caller,
) -> TxResult<Client, ClientNotFoundError> {
    let Some((mut row, write_access)) = load_authorized(tx, realm, id, caller)? else {
        return fail(ClientNotFoundError);
    };
    if row.active == active {
        return Ok(TxDecision::NoWrite(Ok(row)));
    }
    row.active = active;
    row.status_changed_ms = tx.now().0;
    row.status_changed_revision = tx.revision().0;
    caller.name().clone_into(&mut row.status_changed_by);
    put(tx, realm, id, &row)?;
    let action = if active { "client.enable" } else { "client.disable" };
    write_access.record_event(tx, action, id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(row)))
}
