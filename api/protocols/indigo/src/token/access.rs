//! `/iam/api/access-tokens`. Access tokens are not stored, so the list is always empty, but a token can be revoked by
//! its id.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::token;

use super::unknown;
use crate::operation::{Call, ListOf, Operation, Operations, Page, USUAL};

const PATH: &str = "/iam/api/access-tokens";

pub(super) fn operations(all: Operations) -> Operations {
    let list_query = &["count", "startIndex", "userId", "clientId"];
    let revoke = Operation::delete("/iam/api/access-tokens/{id}", "Revokes an access token by its `jti`");
    all.with(&Operation::get(PATH, "Returns an empty list, because access tokens are not stored").query(list_query), list)
        .with(&revoke, revoke_one)
}

async fn list(call: Call) -> Result<Json<ListOf<String>>, IamError> {
    let page = Page::lenient(&call, USUAL)?;
    call.read(|view| Ok(call.may(view, Right::ReadRealm).map(drop)?)).await?;
    Ok(Json(page.list(0, Vec::new()).numbered()))
}

async fn revoke_one(call: Call) -> Result<(), IamError> {
    let id = call.parameter(0);
    let done = call.transact(|tx| {
        let revoked = token::revoke_by_id(tx, call.realm_id(), id, &call.caller)?.into_inner();
        Ok(revoked.map_err(|_| unknown(id))?)
    });
    done.await.map(drop)
}
