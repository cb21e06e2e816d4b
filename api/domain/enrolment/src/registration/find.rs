//! Looks up a single registration request.

use raft_store_core::{AbortError, Read};
use woad_identity::access::Caller;
use woad_identity::lifecycle::registration::{self, RequestStatus};
use woad_identity::users::user::LinkedIdentity;
use woad_identity::{RealmId, RequestId};

use super::list::{ResolvedRegistration, resolve};
use super::permissions::can_decide;

/// Finds a registration request, pending or decided. Returns `None` if it does not exist or the caller may not decide
/// it.
///
/// # Errors
/// When the caller is denied for a reason other than permission or rank (such as an expired session), or storage fails.
pub fn find_request(
    read: &dyn Read,
    realm: &RealmId,
    id: RequestId,
    caller: &Caller,
) -> Result<Option<ResolvedRegistration>, AbortError> {
    match registration::get(read, realm, id)? {
        Some(stored) if can_decide(read, realm, &stored.row, caller)? => resolve(read, stored).map(Some),
        _ => Ok(None),
    }
}

/// Returns whether a request with this email address and upstream account is waiting for approval. The caller has
/// authenticated the account.
///
/// # Errors
/// When storage fails.
pub fn is_awaiting_approval(
    read: &dyn Read,
    realm: &RealmId,
    email: &str,
    account: &LinkedIdentity,
) -> Result<bool, AbortError> {
    for request in registration::list_by_email(read, realm, email)? {
        if request.row.account_elsewhere.as_ref() == Some(account) && request.row.status()? == RequestStatus::Confirmed
        {
            return Ok(true);
        }
    }
    Ok(false)
}
