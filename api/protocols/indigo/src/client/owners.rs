//! `/iam/api/clients/{client}/owners`: the users who own a client.

use axum::Json;
use raft_store_core::{AbortError, Read};
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::clients::client::registration;
use woad_identity::transaction_step::TransactionStep;
use woad_identity::{ClientId, UserId};

use super::load_client;
use crate::labels_and_attributes::account_not_found;
use crate::objects::{ObjectRenderer, UserObject};
use crate::operation::{
    AuthenticatedCall, DEFAULT_PAGE_SIZE, EmptyResponse, IamCall, ListResponse, Operation, OperationTable, PageRange,
    load_each,
};
use crate::path::{ClientOwnerPath, ClientPath};

const PATH: &str = "/iam/api/clients/{client}/owners";
const ITEM_PATH: &str = "/iam/api/clients/{client}/owners/{account}";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List a client's owners").query(&["count", "startIndex"]), list)
        .with(&Operation::post(ITEM_PATH, "Add an owner to a client"), add)
        .with(&Operation::delete(ITEM_PATH, "Remove an owner from a client"), remove)
}

/// Returns whether the caller may read users. Client administrators may not, and could otherwise read any user by
/// making them an owner.
fn can_read_users(call: &AuthenticatedCall, read: &dyn Read) -> Result<bool, AbortError> {
    match call.authorize(read, Permission::ReadUsers) {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

async fn list(call: IamCall<(), ClientPath>) -> Result<Json<ListResponse<UserObject>>, IamError> {
    let page = PageRange::parse_lenient(&call, DEFAULT_PAGE_SIZE)?;
    // A client that does not exist has an empty list of owners, as in INDIGO IAM.
    let client = ClientId::parse(&call.path.client).ok();
    let owners = call.read(|view| {
        let access = call.authorize_read(view, Permission::ReadClients)?;
        let owners = client.as_ref().map(|client| access.owners(client)).transpose()?.unwrap_or_default();
        let renderer = ObjectRenderer::new(access, &call.realm.row);
        let (total, owners) = page.slice(owners);
        let show_details = can_read_users(&call, view)?;
        let load = |id| -> Result<Option<UserObject>, AbortError> {
            let Some(user) = access.user(id)? else { return Ok(None) };
            Ok(Some(if show_details { renderer.render_user(&user)? } else { renderer.render_user_identity(&user)? }))
        };
        Ok(page.to_response(total, load_each(owners, load)?))
    });
    owners.await.map(Json)
}

/// Whether a request adds or removes an owner.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum OwnerChange {
    Add,
    Remove,
}

async fn change_owner(call: &AuthenticatedCall, path: &ClientOwnerPath, change: OwnerChange) -> Result<(), IamError> {
    let result = call.transact(|tx| {
        let id = load_client(call, &path.client, tx, Permission::ManageClients)?.key.1;
        let text = path.account.as_str();
        let user = UserId::parse(text).map_err(|_| account_not_found(text))?;
        if call.authorize_read(tx, Permission::ManageClients)?.user(user)?.is_none() {
            return Err(account_not_found(text).into());
        }
        let realm = call.realm_id();
        if change == OwnerChange::Add {
            registration::add_owner(tx, realm, &id, user, &call.caller).into_result()?;
        } else {
            registration::remove_owner(tx, realm, &id, user, &call.caller).into_result()?;
        }
        Ok(())
    });
    result.await.map(drop)
}

async fn add(call: IamCall<(), ClientOwnerPath>) -> Result<EmptyResponse<201>, IamError> {
    change_owner(&call, &call.path, OwnerChange::Add).await.map(|()| EmptyResponse)
}

async fn remove(call: IamCall<(), ClientOwnerPath>) -> Result<(), IamError> {
    change_owner(&call, &call.path, OwnerChange::Remove).await
}
