//! Group endpoints, one path per file.

mod attributes;
mod create_update;
mod find;
mod labels;
mod managers;
mod search;

use raft_store_core::{Read, StoredRecord};
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::transaction_step::HandlerError;
use woad_identity::users::group::Groups;

use crate::labels_and_attributes::group_not_found;
use crate::operation::{AuthenticatedCall, OperationTable};

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    [create_update::add_operations, attributes::add_operations, labels::add_operations, managers::add_operations]
        .into_iter()
        .chain([search::add_operations, find::add_operations])
        .fold(table, |table, add| add(table))
}

/// Loads a group, if the caller has this permission.
fn load_group(
    call: &AuthenticatedCall,
    read: &dyn Read,
    permission: Permission,
    id: GroupId,
) -> Result<StoredRecord<Groups>, HandlerError<IamError>> {
    Ok(call.authorize_read(read, permission)?.group(id)?.ok_or_else(|| group_not_found(&id.to_string()))?)
}
