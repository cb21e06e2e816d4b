//! The permissions needed to decide a registration request.

use raft_store_core::{Abort, Denied, Read, Stored};
use woad_identity::RealmId;
use woad_identity::access::{self, Allowed, Caller, Right};
use woad_identity::realm::Realms;
use woad_identity::registration::RegistrationRequest;

/// Checks that a caller may decide a request: for each of its groups or, if it has none, for the whole realm.
///
/// # Errors
/// When the caller lacks permission.
pub(super) fn may_decide<'a>(
    read: &impl Read,
    realm: &'a RealmId,
    request: &RegistrationRequest,
    caller: &'a Caller,
) -> Result<Allowed<'a>, Abort> {
    access::may_admit(read, realm, &request.groups()?, caller)
}

/// Returns whether a caller may decide any request, and is therefore not treated as anonymous.
pub(super) fn is_trusted(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<bool, Abort> {
    match access::may(read, &realm.key, caller, Right::DecideRegistration(None)) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// Returns whether a caller may decide this request.
pub(super) fn decides(
    read: &impl Read,
    realm: &RealmId,
    request: &RegistrationRequest,
    caller: &Caller,
) -> Result<bool, Abort> {
    match may_decide(read, realm, request, caller) {
        Ok(_) => Ok(true),
        // Other denials propagate, so that a caller whose session has ended is told that, and not that nothing is
        // pending.
        Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => Ok(false),
        Err(abort) => Err(abort),
    }
}
