//! Withdraws a group membership request.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::group_request::{self, GroupRequestState, GroupRequests};
use woad_identity::{RealmId, RequestId, TxResult, unchecked};

use super::decide::authorize_decision;
use super::join_path::find_join_path;
use super::{GroupRequestNotFoundError, fail};

/// Deletes a request. Members can withdraw their own pending requests, and approvers can delete a request at any time.
/// No notification is sent.
///
/// # Errors
/// Inner error: [`GroupRequestNotFoundError`].
pub fn withdraw(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RequestId,
    caller: &Caller,
) -> TxResult<(), GroupRequestNotFoundError> {
    let Some(request) = group_request::get(tx, realm, id)? else {
        access::authorize(tx, realm, caller, Permission::Provision)?;
        return fail(GroupRequestNotFoundError);
    };
    let user_id = request.row.user()?;
    let group = request.row.group()?;
    let is_own = caller.user_id() == Some(user_id) && request.row.state()? == GroupRequestState::Pending;
    let write_access = if is_own {
        access::authorize(tx, realm, caller, Permission::ManageSessions(user_id))?
    } else {
        authorize_decision(tx, realm, group, find_join_path(tx, realm, user_id, group)?, caller)?
    };
    tx.delete::<GroupRequests>(&request.key)?;
    let changes = json!({ "user": user_id.to_string(), "request": id.to_string() });
    unchecked::record_event(tx, &write_access, "group_request.withdraw", &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
