//! People who own clients.

use raft_store_core::{Abort, Level, Read, Stored, Tx};

use super::IDLE_MS;
use super::record::{
    ClientOwner, ClientOwners, ClientsOfOwner, OwnersOfClient, Registration, Registrations, are_there, registration,
};
use crate::client::Clients;
use crate::ids::{ClientId, RealmId, UserId};

/// Clients that a person may have registered: beyond that it is a program that registers again and again.
pub const MAX_CLIENTS_OF_PERSON: usize = 100;
/// Owners that a client may have: all of them go with it, in one transaction.
pub const MAX_OWNERS: usize = 10;

/// A client's owners.
pub(crate) fn owners(read: &impl Read, realm: &RealmId, client: &ClientId) -> Result<Vec<UserId>, Abort> {
    if !are_there(read) {
        return Ok(Vec::new());
    }
    let all = read.all::<OwnersOfClient>(&(realm.clone(), client.clone()))?;
    Ok(all.into_iter().map(|owner| owner.key.2).collect())
}

/// The owners on whose behalf a client may get tokens for itself: all but those who only approved it.
pub(crate) fn accountable_owners(read: &impl Read, realm: &RealmId, client: &ClientId) -> Result<Vec<UserId>, Abort> {
    if !are_there(read) {
        return Ok(Vec::new());
    }
    let all = read.all::<OwnersOfClient>(&(realm.clone(), client.clone()))?;
    Ok(all.into_iter().filter(|owner| !owner.row.by_consent).map(|owner| owner.key.2).collect())
}

/// The clients that a person owns.
pub(crate) fn clients_of(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Vec<ClientId>, Abort> {
    if !are_there(read) {
        return Ok(Vec::new());
    }
    let all = read.all::<ClientsOfOwner>(&(realm.clone(), user))?;
    Ok(all.into_iter().map(|owner| owner.key.1).collect())
}

/// Whether a person has as many clients as one may have.
pub(super) fn has_enough(read: &impl Read, realm: &RealmId, user: UserId) -> Result<bool, Abort> {
    Ok(read.count_bound::<ClientsOfOwner>(&(realm.clone(), user))? >= MAX_CLIENTS_OF_PERSON)
}

pub(super) fn own(tx: &mut Tx<'_>, realm: &RealmId, client: &ClientId, user: UserId) -> Result<(), Abort> {
    put(tx, (realm, client), user, false)
}

pub(super) fn put(
    tx: &mut Tx<'_>,
    (realm, client): (&RealmId, &ClientId),
    user: UserId,
    by_consent: bool,
) -> Result<(), Abort> {
    let row = ClientOwner { since_ms: tx.now().0, by_consent: by_consent && tx.level() >= Level::RELEASE_0_4 };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ClientOwners>((realm.clone(), client.clone(), user), row)?;
    Ok(())
}

/// Removes the owners of a client that is being deleted.
pub(super) fn disown(tx: &mut Tx<'_>, realm: &RealmId, client: &ClientId) -> Result<(), Abort> {
    for owner in owners(tx, realm, client)? {
        tx.delete::<ClientOwners>(&(realm.clone(), client.clone(), owner))?;
    }
    Ok(())
}

/// Writes down that a person answers for a client that registered itself, so that it stays once it was used.
pub(super) fn answer_for(tx: &mut Tx<'_>, client: &Stored<Clients>, user: UserId) -> Result<(), Abort> {
    let (realm, id) = &client.key;
    if registration(tx, realm, id)?.is_some() {
        let ends_ms = if client.row.last_used_ms == 0 { tx.now().plus_ms(IDLE_MS).0 } else { 0 };
        let row = Registration { registered_by: user.0.to_vec(), ends_ms };
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Registrations>((realm.clone(), id.clone()), row)?;
    }
    Ok(())
}

/// Takes a client from an owner. One that a person registered and nobody owns any more goes when nobody uses it; for one that
/// others own, another owner answers.
pub(crate) fn release(tx: &mut Tx<'_>, realm: &RealmId, client: &ClientId, user: UserId) -> Result<(), Abort> {
    // With the registration access token they could replace the credentials, and use the other owners' permissions.
    if let Some(Stored { key, mut row, .. }) = tx.get::<Clients>(&(realm.clone(), client.clone()))?
        && !row.owner_scope.is_empty()
        && accountable_owners(tx, realm, client)?.contains(&user)
    {
        (row.registration_access_token_hash, row.previous_registration_token_hash) = (Vec::new(), Vec::new());
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Clients>(key, row)?;
    }
    tx.delete::<ClientOwners>(&(realm.clone(), client.clone(), user))?;
    let registered = registration(tx, realm, client)?.filter(|row| !row.registered_by.is_empty());
    let Some(registered) = registered else { return Ok(()) };
    let row = match owners(tx, realm, client)?.first() {
        None => Registration { registered_by: Vec::new(), ends_ms: tx.now().plus_ms(IDLE_MS).0 },
        Some(other) if registered.person()? == Some(user) => {
            Registration { registered_by: other.0.to_vec(), ..registered }
        }
        Some(_) => return Ok(()),
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Registrations>((realm.clone(), client.clone()), row)?;
    Ok(())
}

/// Takes at most `limit` clients from a person who is being deleted; answers how many.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    let all = clients_of(tx, realm, user)?;
    for client in all.iter().take(limit) {
        release(tx, realm, client, user)?;
    }
    Ok(all.len().min(limit))
}
