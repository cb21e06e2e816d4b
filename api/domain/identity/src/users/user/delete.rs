//! Deletes users: one write deletes the user, and a job removes the records that belong to them.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, TableId, Tx, TxDecision, View};

use super::record::{User, UserStatus, Users, UsersBeingDeleted};
use super::revoke_access::revoke_access;
use super::update::remove_unused_email_sets;
use super::{administrators, lookup, status};
use crate::access::{self, Caller, Permission};
use crate::authentication::session::user_view;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::erasure;
use crate::tables::{PERSONAL_DATA, PersonalData};
use crate::{TxResult, fail};

/// The number of rows that one step removes. Each takes about four of the 1024 mutations that a transaction may hold.
const BATCH_SIZE: usize = 100;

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

impl ClassifiedError for DeleteUserError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::LastAdministrator => (ErrorClass::Conflict, "last-administrator"),
        }
    }
}

/// The outcome of a purge step: whether anything is left to remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PurgeProgress {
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
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: UserId, caller: &Caller) -> TxResult<(), DeleteUserError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(DeleteUserError::NotFound) };
    if administrators::is_last_administrator(tx, realm, &stored)? {
        return fail(DeleteUserError::LastAdministrator);
    }
    let mut tombstone = User { created_ms: stored.row.created_ms, modified_ms: tx.now().0, ..User::default() };
    status::transition(tx, realm, id, &mut tombstone, UserStatus::Deleting, &write_access)?;
    // Cannot fail with `DuplicateKeyError`: a tombstone has neither a name nor an identity.
    let _ = tx.put::<Users>(stored.key, tombstone)?;
    remove_unused_email_sets(tx, realm, &stored.row)?;
    user_view::end_all(tx, realm, id)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a batch of a deleted user's records, and the user's own record last. Each table declares which records these
/// are (`PersonalData`). It is safe to run twice, or on two nodes concurrently.
///
/// # Errors
/// When storage fails.
pub fn purge_step(tx: &mut Tx<'_>, realm: &RealmId, id: UserId) -> Result<TxDecision<PurgeProgress>, AbortError> {
    let purged = purge(tx, realm, id, &mut |_, _| {})?;
    Ok(if tx.has_written() { TxDecision::Commit(purged) } else { TxDecision::NoWrite(purged) })
}

/// Runs a purge step as part of a larger transaction. Calls `on_removed` with each table and the number of records
/// removed from it.
pub(crate) fn purge(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    on_removed: &mut dyn FnMut(TableId, usize),
) -> Result<PurgeProgress, AbortError> {
    let key = (realm.clone(), id);
    match tx.get::<Users>(&key)? {
        Some(stored) if stored.row.status()? == UserStatus::Deleting => {}
        _ => return Ok(PurgeProgress::Done),
    }
    let mut budget = BATCH_SIZE;
    for (table, user_data) in PERSONAL_DATA {
        let PersonalData::Purged(weight, remove) = user_data else { continue };
        let limit = budget / weight;
        let removed = remove(tx, realm, id, limit)?;
        on_removed(*table, removed);
        if removed >= limit {
            return Ok(PurgeProgress::More);
        }
        budget = budget.saturating_sub(removed * weight);
    }
    tx.delete::<Users>(&key)?;
    on_removed(Users::ID, 1);
    Ok(PurgeProgress::Done)
}

/// Replaces a user's record with a tombstone that says only that they are being deleted. Once this commits, the user is
/// absent everywhere.
pub(crate) fn write_tombstone(tx: &mut Tx<'_>, user: &StoredRecord<Users>) -> Result<(), AbortError> {
    let now_ms = tx.now().0;
    let row = User {
        status: UserStatus::Deleting.to_stored(),
        status_changed_ms: now_ms,
        created_ms: user.row.created_ms,
        modified_ms: now_ms,
        ..User::default()
    };
    revoke_access(tx, &user.key)?;
    user_view::end_all(tx, &user.key.0, user.key.1)?;
    // Cannot fail with `DuplicateKeyError`: a tombstone has neither a name nor an identity.
    let _ = tx.put::<Users>(user.key.clone(), row)?;
    Ok(())
}

/// Lists the users of a realm whose deletion is not complete. Users who are being erased are left to the erasure job.
///
/// # Errors
/// When storage fails.
pub fn list_being_deleted(view: &View<'_>, realm: &RealmId) -> Result<Vec<UserId>, AbortError> {
    // The index key is empty, so an entry begins with the user's key.
    let keys = view.list_index_keys::<UsersBeingDeleted>(realm, usize::MAX)?;
    if keys.is_empty() {
        return Ok(Vec::new());
    }
    let erased = erasure::users_being_erased(view, realm)?;
    Ok(keys.into_iter().map(|(_, id)| id).filter(|id| !erased.contains(id)).collect())
}
