//! The sign-in step in which a user fills in profile fields that the realm has started to require.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::record::advance;
use super::validation::{InvalidPendingSignInError, LivePendingSignIn, validate};
use crate::access::Caller;
use crate::opaque_token::TokenHash;
use crate::realms::realm::{self, ProfileField, ProfileFields, Realms};
use crate::users::access_blocker::AccessBlocker;
use crate::users::user::{self, InvalidUserError, Provenance, UserPatch};
use crate::{RecordKey as _, TxResult, fail};

/// An error from the step that completes the profile.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CompleteProfileError {
    /// The sign-in is waiting for another action, or is no longer valid.
    #[error(transparent)]
    InvalidSignIn(#[from] InvalidPendingSignInError),
    /// These fields are empty or invalid.
    #[error("{} fields are missing or invalid", .0.len())]
    InvalidFields(Vec<(ProfileField, Option<InvalidUserError>)>),
}

/// Returns the fields that a pending sign-in is waiting for; empty if it is waiting for another action.
///
/// # Errors
/// When storage fails.
pub fn missing_fields(read: &dyn Read, pending: &LivePendingSignIn) -> Result<Vec<ProfileField>, AbortError> {
    if pending.required_action != Some(AccessBlocker::ProfileIncomplete) {
        return Ok(Vec::new());
    }
    let realm = realm::get(read, pending.user.realm_id())?;
    Ok(realm.map_or_default(|realm| realm.row.profile_fields().missing(&pending.user.row)))
}

/// Fills in only the missing fields. `value` returns the user's input for each field. The sign-in continues under
/// `next`, the hash of a fresh token. `realm` must be read in the same transaction.
///
/// # Errors
/// Inner error: see [`CompleteProfileError`]. Nothing is written in that case.
pub fn complete_profile(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    token: &TokenHash,
    value: impl Fn(&ProfileField) -> String,
    next: TokenHash,
    caller: &Caller,
) -> TxResult<(), CompleteProfileError> {
    let pending = match validate(tx, &realm.key, token)? {
        Ok(pending) => pending,
        Err(error) => return fail(error.into()),
    };
    let missing = missing_fields(tx, &pending)?;
    if missing.is_empty() {
        return fail(InvalidPendingSignInError.into());
    }
    let id = pending.user.id();
    // A patch replaces all attributes at once.
    let attributes = missing.iter().any(|field| field.attribute().is_some());
    let attributes = attributes.then(|| pending.user.row.attributes.clone());
    let mut patch = UserPatch { attributes, ..UserPatch::default() };
    let mut errors = Vec::new();
    for field in missing {
        let value = value(&field);
        match ProfileFields::set(&field, &value, &mut patch) {
            Ok(()) if !value.trim().is_empty() => {}
            Ok(()) => errors.push((field, None)),
            Err(invalid) => errors.push((field, Some(invalid))),
        }
    }
    if !errors.is_empty() {
        return fail(CompleteProfileError::InvalidFields(errors));
    }
    // An authenticated user may fill in the required fields, even in a realm where users cannot edit their own profile.
    let caller = caller.as_user(id).elevated();
    let changed = user::update(tx, realm, id, &patch, None, Provenance::SelfService, &caller)?;
    if changed.into_inner().is_err() {
        // Cannot happen: each value was validated, and none of them can conflict with another user's.
        return fail(InvalidPendingSignInError.into());
    }
    advance(tx, &realm.key, token, next, pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
