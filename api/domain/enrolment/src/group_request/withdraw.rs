//! Withdraws a group membership request.

use raft_store_core::{Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Right};
use woad_identity::group_request::{self, GroupRequestState, GroupRequests};
use woad_identity::{Decided, RealmId, RequestId, domain};

use super::decide::may_decide;
use super::way::way;
use super::{NoRequest, refuse};

/// Deletes a request. Members can withdraw their own pending requests, and approvers can delete a request at any time.
/// No notification is sent.
///
/// # Errors
/// Inner: [`NoRequest`].
pub fn withdraw(tx: &mut Tx<'_>, realm: &RealmId, id: RequestId, caller: &Caller) -> Decided<(), NoRequest> {
    let Some(found) = group_request::get(tx, realm, id)? else {
        access::may(tx, realm, caller, Right::Provision)?;
        return refuse(NoRequest);
    };
    let (person, group) = (found.row.person()?, found.row.group()?);
    let is_own = caller.person() == Some(person) && found.row.state()? == GroupRequestState::Pending;
    let allowed = if is_own {
        access::may(tx, realm, caller, Right::ActFor(person))?
    } else {
        may_decide(tx, realm, (group, way(tx, realm, person, group)?), caller)?
    };
    tx.delete::<GroupRequests>(&found.key)?;
    let changes = json!({ "user": person.to_string(), "request": id.to_string() });
    domain::record(tx, &allowed, "group_request.withdraw", &group.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}
