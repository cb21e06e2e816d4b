//! Client endpoints, grouped into files by operation.

mod body;
mod list_by_owner;
mod list_create;
mod owners;
mod revoke_tokens;
mod search;
mod secret;
mod show_replace_delete;
mod status;
mod view;

#[cfg(test)]
mod format_test;
#[cfg(test)]
mod owners_test;

use raft_store_core::{Read, StoredRecord};
use woad_http::IamError;
use woad_identity::ClientId;
use woad_identity::access::Permission;
use woad_identity::clients::client::Clients;
use woad_identity::transaction_step::HandlerError;

use crate::operation::{AuthenticatedCall, OperationTable};

const CLIENT_PATH: &str = "/iam/api/clients/{client}";

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    [
        list_create::add_operations,
        show_replace_delete::add_operations,
        secret::add_operations,
        status::add_operations,
        revoke_tokens::add_operations,
        owners::add_operations,
    ]
    .into_iter()
    .chain([search::add_operations, list_by_owner::add_operations])
    .fold(table, |table, add| add(table))
}

/// Loads the client in the path, if the caller has this permission.
fn load_client(
    call: &AuthenticatedCall,
    text: &str,
    read: &dyn Read,
    permission: Permission,
) -> Result<StoredRecord<Clients>, HandlerError<IamError>> {
    let access = call.authorize_read(read, permission)?;
    let client_not_found = || IamError::not_found(format!("Client not found for clientId: {text}"));
    let id = ClientId::parse(text).map_err(|_| client_not_found())?;
    Ok(access.client(&id)?.ok_or_else(client_not_found)?)
}
