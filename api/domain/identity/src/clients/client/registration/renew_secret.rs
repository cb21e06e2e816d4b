//! Secret rotation for a registered client.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::manage::{ManagementRequest, load_authorized};
use super::register::RegistrationError;
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::clients::client::{self, ClientObject, ClientSecret, InvalidClientError, secret};
use crate::ids::{ClientId, RealmId};
use crate::{TxResult, fail};

/// Replaces the secret of a client that the caller owns with `secret`, which must be fresh. The old secret stops
/// working immediately.
///
/// # Errors
/// Inner error: see [`RegistrationError`]; nothing is written then.
pub fn renew_secret(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    caller: &Caller,
) -> TxResult<ClientObject, RegistrationError> {
    let stored = match load_authorized(tx, realm, ManagementRequest { id, token: None }, caller)? {
        Ok(stored) => stored,
        Err(error) => return fail(error),
    };
    if !stored.row.auth_method()?.needs_secret() {
        let reason = "must be a method that uses a secret";
        return fail(InvalidClientError { field: "token_endpoint_auth_method", reason }.into());
    }
    if access::is_privileged_client(&stored.row)? {
        access::authorize(tx, realm, caller, Permission::ChangeClientCredentials)?;
    }
    let mut row = stored.row;
    secret::set(tx, realm, id, &mut row, secret)?;
    client::put(tx, realm, id, &row)?;
    WriteAccess::from_verified_secret(realm, caller).record_event(
        tx,
        "client.rotate_secret",
        id.as_str(),
        json!({"tokens_ended": false}),
    )?;
    Ok(TxDecision::Commit(Ok(client::to_object(id, &row)?)))
}
