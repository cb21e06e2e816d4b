//! Assigns an owner to a client at its first consent.

use raft_store_core::{AbortError, StoredRecord, Tx};

use super::owner::{is_at_client_limit, list_owners, put};
use super::record::{are_tables_available, load_registration};
use crate::access;
use crate::clients::client::Clients;
use crate::ids::UserId;

/// The prefix of the name of every client that `oidc-agent` registers.
const OIDC_AGENT_PREFIX: &str = "oidc-agent:";

/// Makes the first user who consents to a self-registered `oidc-agent` client its owner, as INDIGO IAM does. The client
/// still expires when it is no longer used.
pub(crate) fn claim(tx: &mut Tx<'_>, client: &StoredRecord<Clients>, user: UserId) -> Result<(), AbortError> {
    let (realm, id) = &client.key;
    if !client.row.client_name.starts_with(OIDC_AGENT_PREFIX) || client.row.trust.is_some() || !are_tables_available(tx)
    {
        return Ok(());
    }
    let registered_itself = load_registration(tx, realm, id)?.is_some_and(|row| row.registered_by.is_empty());
    if registered_itself
        && access::can_claim_client(&client.row)?
        && list_owners(tx, realm, id)?.is_empty()
        && !is_at_client_limit(tx, realm, user)?
    {
        put(tx, realm, id, user, true)?;
    }
    Ok(())
}
