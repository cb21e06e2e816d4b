//! The permissions needed to decide a registration request.

use raft_store_core::{AbortError, PermissionDenial, Read, StoredRecord};
use woad_identity::RealmId;
use woad_identity::access::{self, Caller, Permission, WriteAccess};
use woad_identity::lifecycle::registration::RegistrationRequest;
use woad_identity::realms::realm::Realms;

/// Checks that a caller may decide a request: for each of its groups or, if it has no groups, for the whole realm.
///
/// # Errors
/// When the caller lacks permission.
pub(super) fn authorize_decision<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    request: &RegistrationRequest,
    caller: &'a Caller,
) -> Result<WriteAccess<'a>, AbortError> {
    access::authorize_admission(read, realm, &request.groups()?, caller)
}

/// Returns whether a caller may decide any request, and is therefore not treated as anonymous.
pub(super) fn can_decide_any(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<bool, AbortError> {
    match access::authorize(read, &realm.key, caller, Permission::DecideRegistration(None)) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// Returns whether a caller may decide this request.
pub(super) fn can_decide(
    read: &dyn Read,
    realm: &RealmId,
    request: &RegistrationRequest,
    caller: &Caller,
) -> Result<bool, AbortError> {
    match authorize_decision(read, realm, request, caller) {
        Ok(_) => Ok(true),
        // Other denials propagate, so that a caller whose session has ended is told that, and not that nothing is
        // pending.
        Err(abort)
            if matches!(abort.denial(), Some(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)) =>
        {
            Ok(false)
        }
        Err(abort) => Err(abort),
    }
}
