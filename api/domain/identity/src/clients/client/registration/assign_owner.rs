//! Lets administrators add and remove a client's owners.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::record::{are_tables_available, load_registration};
use super::{MAX_CLIENTS_PER_USER, MAX_OWNERS, owner};
use crate::access::{self, Caller};
use crate::clients::client::{self, ClientNotFoundError};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId, UserId};
use crate::users::user;
use crate::{TxResult, fail};

/// An error from adding an owner to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OwnerError {
    /// The client does not exist.
    #[error(transparent)]
    ClientNotFound(#[from] ClientNotFoundError),
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The client already has [`MAX_OWNERS`] owners.
    #[error("the client has {MAX_OWNERS} owners, which is the limit: remove one of them first")]
    TooManyOwners,
    /// The user already owns [`MAX_CLIENTS_PER_USER`] clients.
    #[error("this user has {MAX_CLIENTS_PER_USER} clients, which is the limit")]
    TooManyClients,
    /// Nodes of the previous release do not support owners.
    #[error("clients can have owners once the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
}

impl ClassifiedError for OwnerError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::ClientNotFound(error) => error.kind(),
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::TooManyOwners => (ErrorClass::Unprocessable, "too-many-owners"),
            Self::TooManyClients => (ErrorClass::Unprocessable, "too-many-clients"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Makes a user an owner of a client. Idempotent.
///
/// # Errors
/// Inner error: see [`OwnerError`]; nothing is written then.
pub fn add_owner(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    user_id: UserId,
    caller: &Caller,
) -> TxResult<(), OwnerError> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    if !are_tables_available(tx) {
        return fail(OwnerError::UpgradeNotFinalised);
    }
    let Some(client) = client::get(tx, realm, id)? else { return fail(ClientNotFoundError.into()) };
    if user::get(tx, realm, user_id)?.is_none() {
        return fail(OwnerError::UserNotFound);
    }
    let owners = owner::list_owners(tx, realm, id)?;
    if owner::list_accountable_owners(tx, realm, id)?.contains(&user_id) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let is_new = !owners.contains(&user_id);
    if is_new && owners.len() >= MAX_OWNERS {
        return fail(OwnerError::TooManyOwners);
    }
    if is_new && owner::is_at_client_limit(tx, realm, user_id)? {
        return fail(OwnerError::TooManyClients);
    }
    owner::add(tx, realm, id, user_id)?;
    if load_registration(tx, realm, id)?.is_some_and(|row| row.registered_by.is_empty()) {
        owner::set_registrant(tx, &client, user_id)?;
    }
    write_access.record_event(tx, "client.add_owner", id.as_str(), json!({"owner": user_id.to_string()}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a user from a client's owners; does nothing if they are not one. A client that a user registered expires
/// once it has no owner and is no longer used.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn remove_owner(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    user_id: UserId,
    caller: &Caller,
) -> TxResult<(), ClientNotFoundError> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    if client::get(tx, realm, id)?.is_none() {
        return fail(ClientNotFoundError);
    }
    if !owner::list_owners(tx, realm, id)?.contains(&user_id) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    owner::release_ownership(tx, realm, id, user_id)?;
    write_access.record_event(tx, "client.remove_owner", id.as_str(), json!({"owner": user_id.to_string()}))?;
    Ok(TxDecision::Commit(Ok(())))
}
