//! The sign-in step in which a user fills in profile fields that the realm has started to require.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::live::{LivePending, NoPending, look};
use super::record::advance;
use crate::access::Caller;
use crate::obstacle::Obstacle;
use crate::opaque::TokenHash;
use crate::realm::{self, ProfileField, ProfileFields, Realms};
use crate::user::{self, InvalidUser, Provenance, UserPatch};
use crate::{Decided, refuse};

/// An error from the step that completes the profile.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ProfileNotComplete {
    /// The sign-in is waiting for another action, or is no longer valid.
    #[error(transparent)]
    NoPending(#[from] NoPending),
    /// These fields are empty or invalid.
    #[error("{} fields are missing or invalid", .0.len())]
    Fields(Vec<(ProfileField, Option<InvalidUser>)>),
}

/// Returns the fields that a pending sign-in is waiting for; empty if it is waiting for another action.
///
/// # Errors
/// When storage fails.
pub fn missing_fields(read: &impl Read, pending: &LivePending) -> Result<Vec<ProfileField>, Abort> {
    if pending.missing != Some(Obstacle::ProfileIncomplete) {
        return Ok(Vec::new());
    }
    let realm = realm::get(read, &pending.user.key.0)?;
    Ok(realm.map(|realm| realm.row.profile_fields().missing(&pending.user.row)).unwrap_or_default())
}

/// Fills in only the missing fields. `value` returns the user's input for each field. The sign-in continues under
/// `next`, the hash of a fresh token. `realm` must be read in the same transaction.
///
/// # Errors
/// Inner error: see [`ProfileNotComplete`]. Nothing is written in that case.
pub fn complete_profile(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    token: &TokenHash,
    value: impl Fn(&ProfileField) -> String,
    next: TokenHash,
    caller: &Caller,
) -> Decided<(), ProfileNotComplete> {
    let pending = match look(tx, &realm.key, token)? {
        Ok(pending) => pending,
        Err(none) => return refuse(none.into()),
    };
    let missing = missing_fields(tx, &pending)?;
    if missing.is_empty() {
        return refuse(NoPending.into());
    }
    let id = pending.user.key.1;
    // A patch replaces all attributes at once.
    let attributes = missing.iter().any(|field| field.attribute().is_some());
    let attributes = attributes.then(|| pending.user.row.attributes.clone());
    let mut patch = UserPatch { attributes, ..UserPatch::default() };
    let mut faults = Vec::new();
    for field in missing {
        let value = value(&field);
        match ProfileFields::set(&field, &value, &mut patch) {
            Ok(()) if !value.trim().is_empty() => {}
            Ok(()) => faults.push((field, None)),
            Err(invalid) => faults.push((field, Some(invalid))),
        }
    }
    if !faults.is_empty() {
        return refuse(ProfileNotComplete::Fields(faults));
    }
    // An authenticated user may fill in the required fields, even in a realm where users cannot edit their own profile.
    let caller = caller.as_user(id).entrusted();
    let changed = user::update(tx, realm, id, &patch, None, Provenance::Themselves, &caller)?;
    if changed.into_inner().is_err() {
        // Cannot happen: each value was validated, and none of them can conflict with another user's.
        return refuse(NoPending.into());
    }
    advance(tx, &realm.key, (token, next), pending.record, &[])?;
    Ok(TxDecision::Commit(Ok(())))
}
