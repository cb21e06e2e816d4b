//! `/iam/account/{id}/clients`: the clients that a user owns.

use axum::Json;
use raft_store_core::AbortError;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::clients::client::to_object;
use woad_identity::{ClientId, UserId};

use super::view::OwnedClientView;
use crate::labels_and_attributes::{account_not_found, parse_account_id};
use crate::operation::{
    AuthenticatedCall, DEFAULT_PAGE_SIZE, IamCall, ListResponse, Operation, OperationTable, PageRange, load_each,
};
use crate::path::IdPath;

const PAGE_PARAMS: &[&str] = &["count", "startIndex"];

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get("/iam/account/me/clients", "List the clients that you own").query(PAGE_PARAMS), list_own)
        .with(
            &Operation::get("/iam/account/{id}/clients", "List the clients that a user owns").query(PAGE_PARAMS),
            list,
        )
}

async fn list_page(call: &AuthenticatedCall, owner: UserId) -> Result<Json<ListResponse<OwnedClientView>>, IamError> {
    let page = PageRange::parse_lenient(call, DEFAULT_PAGE_SIZE)?;
    let owned = call.read(|view| {
        let access = call.authorize_read(view, Permission::ReadOwned(owner))?;
        access.user(owner)?.ok_or_else(|| account_not_found(&owner.to_string()))?;
        let (total, clients) = page.slice(access.owned_clients(owner)?);
        let load = |id: ClientId| -> Result<Option<OwnedClientView>, AbortError> {
            Ok(access.client(&id)?.map(|client| to_object(&id, &client.row)).transpose()?.map(OwnedClientView::from))
        };
        Ok(page.to_response(total, load_each(clients, load)?))
    });
    owned.await.map(Json)
}

async fn list_own(call: IamCall) -> Result<Json<ListResponse<OwnedClientView>>, IamError> {
    list_page(&call, call.require_user()?).await
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<ListResponse<OwnedClientView>>, IamError> {
    list_page(&call, parse_account_id(&call.path.id)?).await
}
