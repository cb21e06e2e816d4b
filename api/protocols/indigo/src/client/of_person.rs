//! `/iam/account/{id}/clients`: the clients that a user owns.

use axum::Json;
use raft_store_core::Abort;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::client::object;
use woad_identity::{ClientId, UserId};

use super::view::OwnClientView;
use crate::fields::{account, no_account};
use crate::operation::{Call, ListOf, MemberCall, Operation, Operations, Page, USUAL, each};

const PAGE: &[&str] = &["count", "startIndex"];

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get("/iam/account/me/clients", "List the clients that you own").query(PAGE), mine)
        .with(&Operation::get("/iam/account/{id}/clients", "List the clients that a user owns").query(PAGE), list)
}

async fn page(call: &MemberCall, owner: UserId) -> Result<Json<ListOf<OwnClientView>>, IamError> {
    let page = Page::lenient(call, USUAL)?;
    let owned = call.read(|view| {
        let seen = call.see(view, Right::ReadOwned(owner))?;
        seen.user(owner)?.ok_or_else(|| no_account(&owner.to_string()))?;
        let (total, clients) = page.of_all(seen.clients_of(owner)?);
        let one = |id: ClientId| -> Result<Option<OwnClientView>, Abort> {
            Ok(seen.client(&id)?.map(|client| object(&id, &client.row)).transpose()?.map(OwnClientView::from))
        };
        Ok(page.list(total, each(clients, one)?))
    });
    owned.await.map(Json)
}

async fn mine(call: Call) -> Result<Json<ListOf<OwnClientView>>, IamError> {
    page(&call, call.person()?).await
}

async fn list(call: Call) -> Result<Json<ListOf<OwnClientView>>, IamError> {
    page(&call, account(&call, 0)?).await
}
