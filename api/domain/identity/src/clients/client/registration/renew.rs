//! Secret rotation for a registered client.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::manage::{Managed, look};
use super::register::RegistrationError;
use crate::access::{self, Allowed, Caller, Right};
use crate::client::{self, ClientObject, ClientSecret, InvalidClient, secret};
use crate::ids::{ClientId, RealmId};
use crate::{Decided, refuse};

/// Replaces the secret of a client that the caller owns with `secret`, which must be fresh. The old secret stops
/// working immediately.
///
/// # Errors
/// Inner: see [`RegistrationError`]; nothing is written then.
pub fn renew_secret(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    caller: &Caller,
) -> Decided<ClientObject, RegistrationError> {
    let stored = match look(tx, realm, Managed { id, token: None }, caller)? {
        Ok(stored) => stored,
        Err(refused) => return refuse(refused),
    };
    if !stored.row.auth_method()?.needs_secret() {
        let why = "a method that uses a secret";
        return refuse(InvalidClient { field: "token_endpoint_auth_method", why }.into());
    }
    if access::is_privileged_client(&stored.row)? {
        access::may(tx, realm, caller, Right::ProveForClients)?;
    }
    let mut row = stored.row;
    secret::set(tx, realm, id, &mut row, secret)?;
    client::put(tx, realm, id, &row)?;
    Allowed::proven(realm, caller).record(tx, "client.rotate_secret", id.as_str(), json!({"tokens_ended": false}))?;
    Ok(TxDecision::Commit(Ok(client::object(id, &row)?)))
}
