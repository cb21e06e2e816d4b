//! Client ownership.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord, Tx};

use super::IDLE_LIFETIME_MS;
use super::record::{
    ClientOwner, ClientOwners, ClientRegistration, ClientsOfOwner, OwnersOfClient, Registrations, are_tables_available,
    load_registration,
};
use crate::RecordKey as _;
use crate::clients::client::Clients;
use crate::ids::{ClientId, RealmId, UserId};

/// Maximum number of clients that a user may register. More than that suggests a program that registers repeatedly.
pub const MAX_CLIENTS_PER_USER: usize = 100;
/// Maximum number of owners of a client. All of them are deleted with it, in one transaction.
pub const MAX_OWNERS: usize = 10;

pub(crate) fn list_owners(read: &dyn Read, realm: &RealmId, client: &ClientId) -> Result<Vec<UserId>, AbortError> {
    if !are_tables_available(read) {
        return Ok(Vec::new());
    }
    let owners = read.all::<OwnersOfClient>(&(realm.clone(), client.clone()))?;
    Ok(owners.into_iter().map(|owner| owner.user_id()).collect())
}

/// Returns the owners on whose behalf a client may get tokens for itself: all except those who became owners only by
/// consenting.
pub(crate) fn list_accountable_owners(
    read: &dyn Read,
    realm: &RealmId,
    client: &ClientId,
) -> Result<Vec<UserId>, AbortError> {
    if !are_tables_available(read) {
        return Ok(Vec::new());
    }
    let owners = read.all::<OwnersOfClient>(&(realm.clone(), client.clone()))?;
    Ok(owners.into_iter().filter(|owner| !owner.row.by_consent).map(|owner| owner.user_id()).collect())
}

/// Returns the clients that a user owns.
pub(crate) fn list_owned_clients(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<ClientId>, AbortError> {
    if !are_tables_available(read) {
        return Ok(Vec::new());
    }
    let ownerships = read.all::<ClientsOfOwner>(&(realm.clone(), user))?;
    Ok(ownerships.into_iter().map(|owner| owner.key.1).collect())
}

/// Whether a user owns the maximum number of clients.
pub(super) fn is_at_client_limit(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<bool, AbortError> {
    Ok(read.count_bound::<ClientsOfOwner>(&(realm.clone(), user))? >= MAX_CLIENTS_PER_USER)
}

pub(super) fn add(tx: &mut Tx<'_>, realm: &RealmId, client: &ClientId, user: UserId) -> Result<(), AbortError> {
    put(tx, realm, client, user, OwnershipOrigin::Assignment)
}

/// The way in which a user became an owner of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum OwnershipOrigin {
    /// The user claimed the client by giving consent.
    Consent,
    /// The user was added as an owner.
    Assignment,
}

pub(super) fn put(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &ClientId,
    user: UserId,
    origin: OwnershipOrigin,
) -> Result<(), AbortError> {
    let row = ClientOwner {
        since_ms: tx.now().0,
        by_consent: origin == OwnershipOrigin::Consent && tx.level() >= ClusterLevel::RELEASE_0_4,
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ClientOwners>((realm.clone(), client.clone(), user), row)?;
    Ok(())
}

/// Removes the owners of a client that is being deleted.
pub(super) fn remove_all(tx: &mut Tx<'_>, realm: &RealmId, client: &ClientId) -> Result<(), AbortError> {
    for owner in list_owners(tx, realm, client)? {
        tx.delete::<ClientOwners>(&(realm.clone(), client.clone(), owner))?;
    }
    Ok(())
}

/// Records that a user is responsible for a self-registered client, so that it is kept once it has been used.
pub(super) fn set_registrant(tx: &mut Tx<'_>, client: &StoredRecord<Clients>, user: UserId) -> Result<(), AbortError> {
    let (realm, id) = &client.key;
    if load_registration(tx, realm, id)?.is_some() {
        let expires_ms = if client.row.last_used_ms == 0 { tx.now().plus_ms(IDLE_LIFETIME_MS).0 } else { 0 };
        let row = ClientRegistration { registered_by: user.0.to_vec(), expires_at_ms: expires_ms };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Registrations>((realm.clone(), id.clone()), row)?;
    }
    Ok(())
}

/// Removes an owner from a client. A user-registered client with no remaining owner expires when it is no longer used;
/// otherwise another owner becomes responsible for it.
pub(crate) fn release_ownership(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    client: &ClientId,
    user: UserId,
) -> Result<(), AbortError> {
    // With the registration access token, the former owner could replace the credentials or claim the client again.
    if let Some(StoredRecord { key, mut row, .. }) = tx.get::<Clients>(&(realm.clone(), client.clone()))?
        && !row.registration_access_token_hash.is_empty()
        && list_accountable_owners(tx, realm, client)?.contains(&user)
    {
        row.registration_access_token_hash = Vec::new();
        row.previous_registration_token_hash = Vec::new();
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<Clients>(key, row)?;
    }
    tx.delete::<ClientOwners>(&(realm.clone(), client.clone(), user))?;
    let registered = load_registration(tx, realm, client)?.filter(|row| !row.registered_by.is_empty());
    let Some(registered) = registered else { return Ok(()) };
    let row = match list_owners(tx, realm, client)?.first() {
        None => ClientRegistration { registered_by: Vec::new(), expires_at_ms: tx.now().plus_ms(IDLE_LIFETIME_MS).0 },
        Some(other) if registered.registrant()? == Some(user) => {
            ClientRegistration { registered_by: other.0.to_vec(), ..registered }
        }
        Some(_) => return Ok(()),
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Registrations>((realm.clone(), client.clone()), row)?;
    Ok(())
}

/// Removes a user who is being deleted from at most `limit` clients, and returns their number.
pub(crate) fn purge_ownerships(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    limit: usize,
) -> Result<usize, AbortError> {
    let clients = list_owned_clients(tx, realm, user)?;
    for client in clients.iter().take(limit) {
        release_ownership(tx, realm, client, user)?;
    }
    Ok(clients.len().min(limit))
}
