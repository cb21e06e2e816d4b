//! `/iam/api/refresh-tokens`: lists and revokes the refresh tokens of a realm.

use axum::Json;
use raft_store_core::{AbortError, Read as _};
use woad_http::{IamError, WorkPacer};
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::protocols::oauth::refresh;
use woad_identity::tokens::token::{self, GrantId};

use super::refresh_scan::RefreshTokenScan;
use super::token_not_found;
use super::view::RefreshTokenView;
use crate::operation::{AuthenticatedCall, IamCall, ListResponse, Operation, OperationTable, PageRange, load_each};
use crate::path::IdPath;

/// Page size when the request has no `count`.
const DEFAULT_PAGE_SIZE: i64 = 20;

const PATH: &str = "/iam/api/refresh-tokens";
const ITEM_PATH: &str = "/iam/api/refresh-tokens/{id}";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let list_query = &["count", "startIndex", "userId", "clientId"];
    table
        .with(
            &Operation::get(PATH, "List the refresh tokens that clients hold, without their values").query(list_query),
            list,
        )
        .with(&Operation::delete(PATH, "Revoke all tokens of the realm"), revoke_all)
        .with(&Operation::get(ITEM_PATH, "Get a refresh token, without its value"), show)
        .with(&Operation::delete(ITEM_PATH, "Revoke a refresh token and the access tokens of its grant"), revoke)
}

/// Returns the number of refresh tokens, filtered by the `userId` and `clientId` parameters if present, and the grant
/// IDs of those on the page.
async fn find_page(call: &AuthenticatedCall, page: PageRange) -> Result<(usize, Vec<GrantId>), IamError> {
    let parameter = |name| call.param(name).filter(|value| !value.is_empty());
    let user = parameter("userId");
    let client = parameter("clientId");
    let matches_client = |client_id: &str| client.is_none_or(|client| client == client_id);
    if let Some(name) = user {
        let user_tokens = call.read(|view| {
            let reader = call.authorize_read(view, Permission::ReadRealm)?;
            let Some(account) = reader.user_by_name(name)? else { return Ok(Vec::new()) };
            let user_tokens = reader.user_refresh_tokens(account.id())?.into_iter();
            let user_tokens = user_tokens.filter(|token| matches_client(token.client.client_id().as_str()));
            Ok(user_tokens.map(|token| token.family.id()).collect())
        });
        return user_tokens.await.map(|ids| page.slice(ids));
    }
    let revision = call.read(|view| Ok(call.authorize_read(view, Permission::ReadRealm).map(|_| view.revision())?));
    let revision = revision.await?;
    let mut scan = RefreshTokenScan::new(client, page.range());
    let mut pacer = WorkPacer::default();
    while call.read_at(revision, |view| Ok(scan.step(call.authorize_read(view, Permission::ReadRealm)?)?)).await? {
        pacer.pause().await;
    }
    Ok((scan.total, scan.ids))
}

async fn list(call: IamCall) -> Result<Json<ListResponse<RefreshTokenView>>, IamError> {
    let page = PageRange::parse_lenient(&call, DEFAULT_PAGE_SIZE)?;
    let (total, ids) = find_page(&call, page).await?;
    let views = call.read(|view| {
        let reader = call.authorize_read(view, Permission::ReadRealm)?;
        let load_view = |id| -> Result<Option<RefreshTokenView>, AbortError> {
            reader.refresh_token(id)?.map(|token| RefreshTokenView::from_token(&call.realm.row, &token)).transpose()
        };
        Ok(load_each(ids.clone(), load_view)?)
    });
    Ok(Json(page.to_response(total, views.await?).with_page_numbers()))
}

async fn show(call: IamCall<(), IdPath>) -> Result<Json<RefreshTokenView>, IamError> {
    let text = call.path.id.as_str();
    let token = call.read(|view| {
        let reader = call.authorize_read(view, Permission::ReadRealm)?;
        let id = GrantId::parse(text).map_err(|_| token_not_found(text))?;
        Ok(RefreshTokenView::from_token(
            &call.realm.row,
            &reader.refresh_token(id)?.ok_or_else(|| token_not_found(text))?,
        )?)
    });
    token.await.map(Json)
}

async fn revoke(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let text = call.path.id.as_str();
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = GrantId::parse(text).map_err(|_| token_not_found(text))?;
        Ok(refresh::revoke_by_id(tx, call.realm_id(), id, &call.caller)?
            .into_inner()
            .map_err(|_| token_not_found(text))?)
    });
    result.await.map(drop)
}

async fn revoke_all(call: IamCall) -> Result<(), IamError> {
    let result = call.transact(|tx| {
        token::revoke_all(tx, call.realm_id(), &call.caller)?;
        Ok(())
    });
    result.await.map(drop)
}
