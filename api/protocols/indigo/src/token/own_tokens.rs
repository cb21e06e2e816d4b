//! `/api/tokens`: the tokens issued for the calling user.

use axum::Json;
use woad_http::IamError;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::protocols::oauth::refresh;
use woad_identity::tokens::grant::GrantSubject;
use woad_identity::tokens::token::GrantId;

use super::token_not_found;
use super::view::RefreshTokenView;
use crate::operation::{IamCall, Operation, OperationTable};
use crate::path::IdPath;

const ITEM_PATH: &str = "/api/tokens/refresh/{id}";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let refresh = "List the refresh tokens that clients hold for the current user, without their values";
    table
        .with(
            &Operation::get("/api/tokens/access", "Return an empty list, because access tokens are not stored"),
            list_access_tokens,
        )
        .with(&Operation::get("/api/tokens/refresh", refresh), list_refresh_tokens)
        .with(&Operation::get(ITEM_PATH, "Get a refresh token of the current user, without its value"), show)
        .with(&Operation::delete(ITEM_PATH, "Revoke a refresh token of the current user"), revoke)
}

async fn list_access_tokens(call: IamCall) -> Result<Json<Vec<String>>, IamError> {
    let user_id = call.require_user()?;
    call.read(|view| Ok(call.authorize(view, Permission::ReadOwned(user_id)).map(drop)?)).await?;
    Ok(Json(Vec::new()))
}

async fn list_refresh_tokens(call: IamCall) -> Result<Json<Vec<RefreshTokenView>>, IamError> {
    let user_id = call.require_user()?;
    let tokens = call.read(|view| {
        let tokens = call.authorize_read(view, Permission::ReadOwned(user_id))?.user_refresh_tokens(user_id)?;
        Ok(tokens.iter().map(|token| RefreshTokenView::from_token(&call.realm.row, token)).collect::<Result<_, _>>()?)
    });
    tokens.await.map(Json)
}

async fn show(call: IamCall<(), IdPath>) -> Result<Json<RefreshTokenView>, IamError> {
    let user_id = call.require_user()?;
    let text = call.path.id.as_str();
    let token = call.read(|view| {
        let reader = call.authorize_read(view, Permission::ReadOwned(user_id))?;
        let id = GrantId::parse(text).map_err(|_| token_not_found(text))?;
        let own_token = reader.refresh_token(id)?.filter(|token| belongs_to(&token.subject, user_id));
        Ok(RefreshTokenView::from_token(&call.realm.row, &own_token.ok_or_else(|| token_not_found(text))?)?)
    });
    token.await.map(Json)
}

async fn revoke(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let user_id = call.require_user()?;
    let text = call.path.id.as_str();
    let result = call.transact(|tx| {
        let reader = call.authorize_read(tx, Permission::ManageSessions(user_id))?;
        let id = GrantId::parse(text).map_err(|_| token_not_found(text))?;
        // This endpoint revokes only the caller's own tokens, even for administrators.
        reader
            .refresh_token(id)?
            .filter(|token| belongs_to(&token.subject, user_id))
            .ok_or_else(|| token_not_found(text))?;
        Ok(refresh::revoke_by_id(tx, call.realm_id(), id, &call.caller)?
            .into_inner()
            .map_err(|_| token_not_found(text))?)
    });
    result.await.map(drop)
}

fn belongs_to(subject: &GrantSubject, user: woad_identity::UserId) -> bool {
    matches!(subject, GrantSubject::User(user_id) if user_id.id() == user)
}
