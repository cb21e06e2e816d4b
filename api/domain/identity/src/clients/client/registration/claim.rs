//! Lets a user claim the ownership of a client: at its first consent, or with its registration access token.

use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::manage::{ManagementRequest, load_authorized};
use super::owner::{self, MAX_OWNERS, OwnershipOrigin, is_at_client_limit, list_owners, put};
use super::record::{are_tables_available, load_registration};
use super::register::RegistrationError;
use crate::access::{self, Caller, Permission};
use crate::clients::client::{self, ClientObject, Clients};
use crate::ids::{RealmId, UserId};
use crate::{TxResult, fail};

/// The prefix of the name of every client that `oidc-agent` registers.
const OIDC_AGENT_PREFIX: &str = "oidc-agent:";

/// Makes the first user who consents to a self-registered `oidc-agent` client its owner, as INDIGO IAM does. The client
/// still expires when it is no longer used.
pub(crate) fn claim(tx: &mut Tx<'_>, client: &StoredRecord<Clients>, user: UserId) -> Result<(), AbortError> {
    let (realm, id) = &client.key;
    if !client.row.client_name.starts_with(OIDC_AGENT_PREFIX)
        || client.row.trust.is_some()
        || client.row.document.is_some()
        || !are_tables_available(tx)
    {
        return Ok(());
    }
    let registered_itself = load_registration(tx, realm, id)?.is_some_and(|row| row.registered_by.is_empty());
    if registered_itself
        && access::can_claim_client(&client.row)?
        && list_owners(tx, realm, id)?.is_empty()
        && !is_at_client_limit(tx, realm, user)?
    {
        put(tx, realm, id, user, OwnershipOrigin::Consent)?;
    }
    Ok(())
}

/// Makes the caller, who holds the client's registration access token, an owner of the client.
///
/// # Errors
/// Inner error: see [`RegistrationError`]; nothing is written then.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    request: ManagementRequest<'_>,
    caller: &Caller,
) -> TxResult<ClientObject, RegistrationError> {
    let Some(user_id) = caller.user_id() else { return fail(RegistrationError::LoginRequired) };
    let by_user = access::authorize(tx, realm, caller, Permission::OwnClients)?;
    if request.token.is_none() {
        return fail(RegistrationError::InvalidToken);
    }
    let stored = match load_authorized(tx, realm, request, caller)? {
        Ok(stored) => stored,
        Err(error) => return fail(error),
    };
    let client = client::to_object(request.id, &stored.row)?;
    let owners = list_owners(tx, realm, request.id)?;
    if owner::list_accountable_owners(tx, realm, request.id)?.contains(&user_id) {
        return Ok(TxDecision::NoWrite(Ok(client)));
    }
    if !access::can_claim_client(&stored.row)? {
        return fail(RegistrationError::Privileged);
    }
    let is_new = !owners.contains(&user_id);
    if is_new && owners.len() >= MAX_OWNERS {
        return fail(RegistrationError::TooManyOwners);
    }
    if is_new && is_at_client_limit(tx, realm, user_id)? {
        return fail(RegistrationError::TooManyClients);
    }
    owner::add(tx, realm, request.id, user_id)?;
    owner::set_registrant(tx, &stored, user_id)?;
    by_user.record_event(tx, "client.redeem", request.id.as_str(), json!({"owner": user_id.to_string()}))?;
    Ok(TxDecision::Commit(Ok(client)))
}
