//! `/api/tokens`: the tokens issued for the calling user.

use axum::Json;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::grant::Behind;
use woad_identity::refresh;
use woad_identity::token::GrantId;

use super::unknown;
use super::view::RefreshTokenView;
use crate::operation::{Call, Operation, Operations};

const ONE: &str = "/api/tokens/refresh/{id}";

pub(super) fn operations(all: Operations) -> Operations {
    let refresh = "Lists the refresh tokens that clients hold for the current user, without their values";
    all.with(&Operation::get("/api/tokens/access", "Returns an empty list, because access tokens are not stored"), access)
        .with(&Operation::get("/api/tokens/refresh", refresh), list)
        .with(&Operation::get(ONE, "Returns a refresh token of the current user, without its value"), show)
        .with(&Operation::delete(ONE, "Revokes a refresh token of the current user"), end)
}

async fn access(call: Call) -> Result<Json<Vec<String>>, IamError> {
    let person = call.person()?;
    call.read(|view| Ok(call.may(view, Right::ReadOwned(person)).map(drop)?)).await?;
    Ok(Json(Vec::new()))
}

async fn list(call: Call) -> Result<Json<Vec<RefreshTokenView>>, IamError> {
    let person = call.person()?;
    let tokens = call.read(|view| {
        let tokens = call.see(view, Right::ReadOwned(person))?.refresh_tokens_of(person)?;
        Ok(tokens.iter().map(|token| RefreshTokenView::of(&call.realm.row, token)).collect::<Result<_, _>>()?)
    });
    tokens.await.map(Json)
}

async fn show(call: Call) -> Result<Json<RefreshTokenView>, IamError> {
    let (person, text) = (call.person()?, call.parameter(0));
    let token = call.read(|view| {
        let seen = call.see(view, Right::ReadOwned(person))?;
        let id = GrantId::parse(text).map_err(|_| unknown(text))?;
        let theirs = seen.refresh_token(id)?.filter(|token| is_about(&token.behind, person));
        Ok(RefreshTokenView::of(&call.realm.row, &theirs.ok_or_else(|| unknown(text))?)?)
    });
    token.await.map(Json)
}

async fn end(call: Call) -> Result<(), IamError> {
    let (person, text) = (call.person()?, call.parameter(0));
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::ActFor(person))?;
        let id = GrantId::parse(text).map_err(|_| unknown(text))?;
        // This endpoint revokes only the caller's own tokens, even for administrators.
        seen.refresh_token(id)?.filter(|token| is_about(&token.behind, person)).ok_or_else(|| unknown(text))?;
        Ok(refresh::end(tx, call.realm_id(), id, &call.caller)?.into_inner().map_err(|_| unknown(text))?)
    });
    done.await.map(drop)
}

fn is_about(behind: &Behind, user: woad_identity::UserId) -> bool {
    matches!(behind, Behind::Person(person) if person.key.1 == user)
}
