//! Lets administrators assign a client's owners and its registration access token.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;

use super::record::{are_there, registration};
use super::{MAX_CLIENTS_OF_PERSON, MAX_OWNERS, owner};
use crate::access::{self, Caller};
use crate::client::{self, Client, NoSuchClient};
use crate::domain_error::{Class, Refusal};
use crate::ids::{ClientId, RealmId, UserId};
use crate::opaque::OpaqueToken;
use crate::{Decided, refuse, user};

/// An error from adding an owner to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OwnerError {
    /// The client does not exist.
    #[error(transparent)]
    NoSuchClient(#[from] NoSuchClient),
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The client already has [`MAX_OWNERS`] owners.
    #[error("the client has {MAX_OWNERS} owners, which is the limit: remove one of them first")]
    TooManyOwners,
    /// The user already owns [`MAX_CLIENTS_OF_PERSON`] clients.
    #[error("this user has {MAX_CLIENTS_OF_PERSON} clients, which is the limit")]
    TooManyClients,
    /// Nodes of the previous release do not support owners.
    #[error("clients can have owners once the cluster's upgrade is finalised")]
    TooEarly,
}

impl Refusal for OwnerError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchClient(none) => none.kind(),
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::TooManyOwners => (Class::Unfit, "too-many-owners"),
            Self::TooManyClients => (Class::Unfit, "too-many-clients"),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Makes a user an owner of a client. Idempotent.
///
/// # Errors
/// Inner: see [`OwnerError`]; nothing is written then.
pub fn add_owner(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    person: UserId,
    caller: &Caller,
) -> Decided<(), OwnerError> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    if !are_there(tx) {
        return refuse(OwnerError::TooEarly);
    }
    let Some(client) = client::get(tx, realm, id)? else { return refuse(NoSuchClient.into()) };
    if user::get(tx, realm, person)?.is_none() {
        return refuse(OwnerError::NoSuchUser);
    }
    let owners = owner::owners(tx, realm, id)?;
    if owner::accountable_owners(tx, realm, id)?.contains(&person) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let is_new = !owners.contains(&person);
    if is_new && owners.len() >= MAX_OWNERS {
        return refuse(OwnerError::TooManyOwners);
    }
    if is_new && owner::has_enough(tx, realm, person)? {
        return refuse(OwnerError::TooManyClients);
    }
    owner::own(tx, realm, id, person)?;
    if registration(tx, realm, id)?.is_some_and(|row| row.registered_by.is_empty()) {
        owner::answer_for(tx, &client, person)?;
    }
    allowed.record(tx, "client.add_owner", id.as_str(), json!({"owner": person.to_string()}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a user from a client's owners; does nothing if they are not one. A client that a user registered expires
/// once it has no owner and is no longer used.
///
/// # Errors
/// Inner: the client does not exist.
pub fn remove_owner(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    person: UserId,
    caller: &Caller,
) -> Decided<(), NoSuchClient> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    if client::get(tx, realm, id)?.is_none() {
        return refuse(NoSuchClient);
    }
    if !owner::owners(tx, realm, id)?.contains(&person) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    owner::release(tx, realm, id, person)?;
    allowed.record(tx, "client.remove_owner", id.as_str(), json!({"owner": person.to_string()}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Replaces or removes a client's registration access token. Its previous tokens stop working immediately.
///
/// # Errors
/// Inner: the client does not exist.
pub fn set_token(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    token: Option<&OpaqueToken>,
    caller: &Caller,
) -> Decided<Client, NoSuchClient> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    let Some(stored) = client::get(tx, realm, id)? else { return refuse(NoSuchClient) };
    let row = Client {
        registration_access_token_hash: token.map(|token| token.hash().as_bytes().to_vec()).unwrap_or_default(),
        previous_registration_token_hash: Vec::new(),
        ..stored.row
    };
    client::put(tx, realm, id, &row)?;
    let what = if token.is_some() { "replaced" } else { "withdrawn" };
    allowed.record(tx, "client.set_token", id.as_str(), json!({"registration_access_token": what}))?;
    Ok(TxDecision::Commit(Ok(row)))
}
