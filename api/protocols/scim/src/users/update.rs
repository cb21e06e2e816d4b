//! Steps shared by every operation that changes a user.

use raft_store_core::{AbortError, StoredRecord, Tx};
use woad_identity::Caller;
use woad_identity::access::WriteAccess;
use woad_identity::text::fold;
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::user::{self, Email, Provenance, User, UserPatch, Users};

use super::UserAccess;
use super::password::PasswordChange;
use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::etag::Preconditions;

/// Loads the user, provided that the caller may change the record and the `If-Match` and `If-None-Match` conditions
/// hold.
pub(super) fn load_for_update<'c>(
    tx: &Tx<'_>,
    call: &'c ScimCall,
    access: UserAccess,
    conditions: &Preconditions,
) -> Result<(WriteAccess<'c>, StoredRecord<Users>), HandlerError<ScimApiError>> {
    let write_access = call.authorize(tx, access.permission())?;
    let read_access = write_access.read_access(tx);
    let stored = read_access.user(access.id())?.ok_or_else(ScimApiError::not_found)?;
    conditions.check(|| read_access.user_revision(&stored))?;
    Ok((write_access, stored))
}

/// Writes the fields and the password atomically.
pub(super) fn write_user(
    tx: &mut Tx<'_>,
    call: &ScimCall,
    access: UserAccess,
    before: &StoredRecord<Users>,
    patch: UserPatch,
    password: &PasswordChange,
) -> Result<(), HandlerError<ScimApiError>> {
    let provenance = match access {
        UserAccess::Provisioning(_) => Provenance::Provisioning,
        UserAccess::SelfService(_) => Provenance::SelfService,
    };
    let realm = call.load_realm(tx)?;
    let patch = keep_unverified_emails(patch, &before.row);
    let stored = match call.scim_source(tx)? {
        Some(source) => source.update_user(tx, &realm, access.id(), &patch).into_result()?,
        None => user::update(tx, &realm, access.id(), &patch, None, provenance, &call.caller).into_result()?,
    };
    password.check_policy(&realm, &stored)?;
    password.write(tx, &stored, &effective_caller(tx, call, access)?)
}

/// Returns the caller on whose authority this user is changed.
pub(super) fn effective_caller(tx: &Tx<'_>, call: &ScimCall, access: UserAccess) -> Result<Caller, AbortError> {
    call.scim_source(tx)?
        .map_or_else(|| Ok(call.caller.clone()), |source| source.authorize_user(tx, access.id()).cloned())
}

/// Keeps existing unverified email addresses unverified: a client does not verify an address by sending the record
/// back.
fn keep_unverified_emails(mut patch: UserPatch, before: &User) -> UserPatch {
    let was_unverified = |email: &Email| {
        let has_same_address = |old: &&Email| fold::email(&old.value) == fold::email(&email.value);
        before.emails.iter().find(has_same_address).is_some_and(|old| !old.verified)
    };
    for email in patch.emails.iter_mut().flatten() {
        email.verified = !was_unverified(email);
    }
    patch
}
