//! User account endpoints, one path per file.

mod attributes;
mod authorities;
mod end_time;
mod find;
mod groups;
mod labels;
mod linking;
mod managed_groups;
mod me;
mod search;

use raft_store_core::{Read, StoredRecord};
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::transaction_step::HandlerError;
use woad_identity::users::user::Users;

use crate::labels_and_attributes::account_not_found;
use crate::operation::{AuthenticatedCall, Operation, OperationTable};

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    [authorities::add_operations, attributes::add_operations, labels::add_operations, groups::add_operations]
        .into_iter()
        .chain([managed_groups::add_operations, search::add_operations, find::add_operations, linking::add_operations])
        .fold(table, |table, add| add(table))
        .with(&Operation::get("/iam/me/authorities", "List your own authorities"), me::list_authorities)
        .with(&Operation::put("/iam/account/{id}/endTime", "Set an account's end time"), end_time::set)
}

/// Loads a user, if the caller has this permission.
fn load_user(
    call: &AuthenticatedCall,
    read: &dyn Read,
    permission: Permission,
    id: UserId,
) -> Result<StoredRecord<Users>, HandlerError<IamError>> {
    Ok(call.authorize_read(read, permission)?.user(id)?.ok_or_else(|| account_not_found(&id.to_string()))?)
}
