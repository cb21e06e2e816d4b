//! Deletes users: one write deletes the user, and a job removes the records that belong to them.

use raft_store_core::{Abort, Read, Stored, Table as _, TableId, Tx, TxDecision, View};

use super::end_access::end_access;
use super::record::{Status, User, Users, UsersBeingDeleted};
use super::update::forget_addresses;
use super::{administrators, lookup, status};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::tables::{OF_PEOPLE, OfPeople};
use crate::{Decided, erasure, refuse};

/// The number of rows that one step removes. Each takes about four of the 1024 mutations that a transaction may hold.
const STEP: usize = 100;

/// An error from deleting a user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DeleteUserError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// The realm would be left without an administrator.
    #[error("the realm would be left without an active administrator: add another one first")]
    LastAdministrator,
}

impl Refusal for DeleteUserError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NotFound => (Class::NotFound, "no-such-user"),
            Self::LastAdministrator => (Class::Conflict, "last-administrator"),
        }
    }
}

/// The outcome of a purge step: whether anything is left to remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purge {
    /// There is more to remove, so another step is needed.
    More,
    /// Nothing is left.
    Done,
}

/// Deletes a user. Once this commits, the user is absent everywhere, their names are free, nothing issued to them is
/// valid, and their record holds no personal data. [`purge_step`] removes the other records that belong to them.
///
/// # Errors
/// Returns [`DeleteUserError`] as the inner error, in which case nothing is written.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: UserId, caller: &Caller) -> Decided<(), DeleteUserError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return refuse(DeleteUserError::NotFound) };
    if administrators::is_last(tx, realm, &stored)? {
        return refuse(DeleteUserError::LastAdministrator);
    }
    let mut tombstone = User { created_ms: stored.row.created_ms, modified_ms: tx.now().0, ..User::default() };
    status::change(tx, realm, id, &mut tombstone, Status::Deleting, &allowed)?;
    // Cannot fail with `Taken`: a tombstone has neither a name nor an identity.
    let _ = tx.put::<Users>(stored.key, tombstone)?;
    forget_addresses(tx, realm, &stored.row)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a batch of a deleted user's records, and the user's own record last. Each table declares which records these
/// are (`OfPeople`). It is safe to run twice, or on two nodes concurrently.
///
/// # Errors
/// When storage fails.
pub fn purge_step(tx: &mut Tx<'_>, realm: &RealmId, id: UserId) -> Result<TxDecision<Purge>, Abort> {
    let purged = purge(tx, realm, id, &mut |_, _| {})?;
    Ok(if tx.has_written() { TxDecision::Commit(purged) } else { TxDecision::NoWrite(purged) })
}

/// Runs a purge step as part of a larger transaction. Calls `went` with each table and the number of records removed
/// from it.
pub(crate) fn purge(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    went: &mut dyn FnMut(TableId, usize),
) -> Result<Purge, Abort> {
    let at = (realm.clone(), id);
    match tx.get::<Users>(&at)? {
        Some(stored) if stored.row.status()? == Status::Deleting => {}
        _ => return Ok(Purge::Done),
    }
    let mut left = STEP;
    for (table, of_people) in OF_PEOPLE {
        let OfPeople::Removed(weight, remove) = of_people else { continue };
        let most = left / weight;
        let removed = remove(tx, realm, id, most)?;
        went(*table, removed);
        if removed >= most {
            return Ok(Purge::More);
        }
        left = left.saturating_sub(removed * weight);
    }
    tx.delete::<Users>(&at)?;
    went(Users::ID, 1);
    Ok(Purge::Done)
}

/// Replaces a user's record with a tombstone that says only that they are being deleted. Once this commits, the user is
/// absent everywhere.
pub(crate) fn bury(tx: &mut Tx<'_>, person: &Stored<Users>) -> Result<(), Abort> {
    let now_ms = tx.now().0;
    let row = User {
        status: Status::Deleting.stored(),
        status_changed_ms: now_ms,
        created_ms: person.row.created_ms,
        modified_ms: now_ms,
        ..User::default()
    };
    end_access(tx, &person.key)?;
    // Cannot fail with `Taken`: a tombstone has neither a name nor an identity.
    let _ = tx.put::<Users>(person.key.clone(), row)?;
    Ok(())
}

/// Lists the users, in all realms, whose deletion is not complete. Users who are being erased are left to the erasure
/// job.
///
/// # Errors
/// When storage fails.
pub fn being_deleted(view: &View<'_>) -> Result<Vec<(RealmId, UserId)>, Abort> {
    let erased = erasure::people(view)?;
    let found = view.scan_index::<UsersBeingDeleted>(&())?.into_iter().map(|stored| stored.key);
    Ok(found.filter(|key| !erased.contains(key)).collect())
}
