//! Looks up a single registration request for an approver.

use raft_store_core::{Abort, Read};
use woad_identity::access::Caller;
use woad_identity::{RealmId, RequestId, registration};

use super::list::{Application, show};
use super::rights::decides;

/// Finds a registration request, pending or decided. Returns `None` if it does not exist or the caller may not decide
/// it.
///
/// # Errors
/// When storage fails.
pub fn one(read: &impl Read, realm: &RealmId, id: RequestId, caller: &Caller) -> Result<Option<Application>, Abort> {
    match registration::get(read, realm, id)? {
        Some(found) if decides(read, realm, &found.row, caller)? => show(read, found).map(Some),
        _ => Ok(None),
    }
}
