//! Starts an erasure with one write. A job then removes the user's traces.

use raft_store_core::{AbortError, Read, Tx, TxDecision};
use serde_json::Value;

use super::fingerprint::FingerprintHasher;
use super::notice;
use super::record::{ErasedUser, ErasedUsers, UserTraces};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::registration;
use crate::users::user::{self, DeleteUserError, User, UserNotBefore};
use crate::{RecordKey as _, TxResult, fail};

/// Erases a user, or the remaining traces of a deleted user. From the commit on they are absent everywhere, as after a
/// deletion. The job removes the rest, and the audit log then refers to them as `pseudonym`, a fresh random ID.
///
/// # Errors
/// Inner error: see [`DeleteUserError`]; nothing is written then.
pub fn erase(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    pseudonym: UserId,
    caller: &Caller,
) -> TxResult<UserId, DeleteUserError> {
    access::authorize(tx, realm, caller, Permission::Administer)?;
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(id))?;
    let stored_user = user::get(tx, realm, id)?;
    // A deleted user leaves a marker.
    if stored_user.is_none() && tx.marker::<UserNotBefore>(&(realm.clone(), id))?.is_none() {
        return fail(DeleteUserError::NotFound);
    }
    if let Some(user) = &stored_user
        && user::administrators::is_last_administrator(tx, realm, user)?
    {
        return fail(DeleteUserError::LastAdministrator);
    }
    let row = stored_user.as_ref().map_or_default(|user| user.row.clone());
    let erased = build_record(tx, realm, id, &row)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ErasedUsers>((realm.clone(), pseudonym), erased)?;
    if let Some(user) = &stored_user {
        user::write_tombstone(tx, user)?;
    }
    notice::store(tx, realm, id, pseudonym)?;
    write_access.record_event(tx, "user.erase", &pseudonym.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(pseudonym)))
}

/// Builds the initial record of an erasure.
pub(super) fn build_record(tx: &Tx<'_>, realm: &RealmId, id: UserId, row: &User) -> Result<ErasedUser, AbortError> {
    let emails: Vec<String> = row.emails.iter().map(|email| email.value.clone()).collect();
    let mut shared = Vec::new();
    for email_address in &emails {
        if user::find_by_email(tx, realm, email_address)?.iter().any(|other| other.id() != id) {
            shared.push(email_address.clone());
        }
    }
    let mut registration_requests = registration::list_by_account(tx, realm, id)?;
    for email_address in emails.iter().filter(|email_address| !shared.contains(email_address)) {
        registration_requests.extend(registration::list_by_email(tx, realm, email_address)?);
    }
    let hasher = FingerprintHasher::load(tx, realm)?;
    Ok(ErasedUser {
        fingerprints: hasher.hash_user(row, &shared).into_iter().map(Vec::from).collect(),
        id_fingerprint: hasher.hash_id(id).to_vec(),
        erased_ms: tx.now().0,
        traces: Some(UserTraces {
            id: id.0.to_vec(),
            user_name: row.user_name.clone(),
            emails,
            shared_emails: shared,
            ips: Vec::new(),
            registration_requests: registration_requests.iter().map(|request| request.id().0.to_vec()).collect(),
            later_user_names: Vec::new(),
        }),
        ..ErasedUser::default()
    })
}
