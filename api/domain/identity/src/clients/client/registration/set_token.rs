//! Lets administrators replace or remove a client's registration access token.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use crate::access::{self, Caller};
use crate::clients::client::{self, Client, ClientNotFoundError};
use crate::ids::{ClientId, RealmId};
use crate::opaque_token::OpaqueToken;
use crate::{TxResult, fail};

/// Replaces or removes a client's registration access token. Its previous tokens stop working immediately.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn set_token(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    token: Option<&OpaqueToken>,
    caller: &Caller,
) -> TxResult<Client, ClientNotFoundError> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    let Some(stored) = client::get(tx, realm, id)? else { return fail(ClientNotFoundError) };
    let row = Client {
        registration_access_token_hash: token.map_or_default(|token| token.hash().as_bytes().to_vec()),
        previous_registration_token_hash: Vec::new(),
        ..stored.row
    };
    client::put(tx, realm, id, &row)?;
    let outcome = if token.is_some() { "replaced" } else { "withdrawn" };
    write_access.record_event(tx, "client.set_token", id.as_str(), json!({"registration_access_token": outcome}))?;
    Ok(TxDecision::Commit(Ok(row)))
}
