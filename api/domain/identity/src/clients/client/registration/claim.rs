//! Assigns an owner to a client at its first consent.

use raft_store_core::{Abort, Stored, Tx};

use super::owner::{has_enough, owners, put};
use super::record::{are_there, registration};
use crate::access;
use crate::client::Clients;
use crate::ids::UserId;

/// The prefix of the name of every client that `oidc-agent` registers.
const OIDC_AGENT: &str = "oidc-agent:";

/// Makes the first user who consents to a self-registered `oidc-agent` client its owner, as INDIGO IAM does. The client
/// still expires when it is no longer used.
pub(crate) fn claim(tx: &mut Tx<'_>, client: &Stored<Clients>, user: UserId) -> Result<(), Abort> {
    let (realm, id) = &client.key;
    if !client.row.client_name.starts_with(OIDC_AGENT) || client.row.trust.is_some() || !are_there(tx) {
        return Ok(());
    }
    let registered_itself = registration(tx, realm, id)?.is_some_and(|row| row.registered_by.is_empty());
    if registered_itself
        && access::can_claim_client(&client.row)?
        && owners(tx, realm, id)?.is_empty()
        && !has_enough(tx, realm, user)?
    {
        put(tx, (realm, id), user, true)?;
    }
    Ok(())
}
