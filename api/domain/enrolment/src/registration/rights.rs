//! Who may decide on an application.

use raft_store_core::{Abort, Denied, Read, Stored};
use woad_identity::RealmId;
use woad_identity::access::{self, Allowed, Caller, Right};
use woad_identity::realm::Realms;
use woad_identity::registration::RegistrationRequest;

/// Checks that a caller may decide on an application: for each group to which it leads or, if it leads to none, for everybody.
///
/// # Errors
/// When they may not.
pub(super) fn may_decide<'a>(
    read: &impl Read,
    realm: &'a RealmId,
    request: &RegistrationRequest,
    caller: &'a Caller,
) -> Result<Allowed<'a>, Abort> {
    access::may_admit(read, realm, &request.groups()?, caller)
}

/// Whether a caller may decide on any application, and so is no stranger.
pub(super) fn is_trusted(read: &impl Read, realm: &Stored<Realms>, caller: &Caller) -> Result<bool, Abort> {
    match access::may(read, &realm.key, caller, Right::DecideRegistration(None)) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// The same as an answer.
pub(super) fn decides(
    read: &impl Read,
    realm: &RealmId,
    request: &RegistrationRequest,
    caller: &Caller,
) -> Result<bool, Abort> {
    match may_decide(read, realm, request, caller) {
        Ok(_) => Ok(true),
        // Whose session has ended is told so, and not that nothing waits.
        Err(abort) if matches!(abort.denial(), Some(Denied::Needs(_) | Denied::Outranked)) => Ok(false),
        Err(abort) => Err(abort),
    }
}
