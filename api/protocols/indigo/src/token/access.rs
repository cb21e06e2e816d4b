//! `/iam/api/access-tokens`. Access tokens are not stored, so the list is always empty, but a token can be revoked by
//! its ID.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::tokens::token;

use super::token_not_found;
use crate::operation::{DEFAULT_PAGE_SIZE, IamCall, ListResponse, Operation, OperationTable, PageRange};
use crate::path::IdPath;

const PATH: &str = "/iam/api/access-tokens";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let list_query = &["count", "startIndex", "userId", "clientId"];
    let revoke = Operation::delete("/iam/api/access-tokens/{id}", "Revoke an access token by its `jti`");
    table
        .with(
            &Operation::get(PATH, "Return an empty list, because access tokens are not stored").query(list_query),
            list,
        )
        .with(&revoke, revoke_one)
}

async fn list(call: IamCall) -> Result<Json<ListResponse<String>>, IamError> {
    let page = PageRange::parse_lenient(&call, DEFAULT_PAGE_SIZE)?;
    call.read(|view| Ok(call.authorize(view, Permission::ReadRealm).map(drop)?)).await?;
    Ok(Json(page.to_response(0, Vec::new()).with_page_numbers()))
}

async fn revoke_one(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let id = call.path.id.as_str();
    let result = call.transact(|tx| {
        let revoked = token::revoke_by_id(tx, call.realm_id(), id, &call.caller)?.into_inner();
        Ok(revoked.map_err(|_| token_not_found(id))?)
    });
    result.await.map(drop)
}
