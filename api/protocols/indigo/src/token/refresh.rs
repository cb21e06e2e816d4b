//! `/iam/api/refresh-tokens`: lists and revokes the refresh tokens of a realm.

use axum::Json;
use raft_store_core::{Abort, View};
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::refresh::{self, MAX_PAGE, RefreshFamilies};
use woad_identity::token::{self, GrantId};

use super::unknown;
use super::view::RefreshTokenView;
use crate::operation::{Call, ListOf, MemberCall, Operation, Operations, Page, each};

const TOO_MANY: &str = "refresh tokens, too many to list: specify a user with userId";
/// Page size when the request has no `count`.
const USUAL: i64 = 20;

const PATH: &str = "/iam/api/refresh-tokens";
const ONE: &str = "/iam/api/refresh-tokens/{id}";

pub(super) fn operations(all: Operations) -> Operations {
    let list_query = &["count", "startIndex", "userId", "clientId"];
    all.with(
        &Operation::get(PATH, "Lists the refresh tokens that clients hold, without their values").query(list_query),
        list,
    )
    .with(&Operation::delete(PATH, "Revokes all tokens of the realm"), end_all)
    .with(&Operation::get(ONE, "Returns a refresh token, without its value"), show)
    .with(&Operation::delete(ONE, "Revokes a refresh token and the access tokens of its grant"), end)
}

/// Returns the grant ids of all refresh tokens, filtered by the `userId` and `clientId` parameters if present.
async fn found(call: &MemberCall) -> Result<Vec<GrantId>, IamError> {
    let given = |name| call.text(name).filter(|value| !value.is_empty());
    let (user, client) = (given("userId"), given("clientId"));
    let is_of_client = |held: &str| client.is_none_or(|client| client == held);
    if let Some(name) = user {
        let theirs = call.read(|view| {
            let seen = call.see(view, Right::ReadRealm)?;
            let Some(person) = seen.user_by_name(name)? else { return Ok(Vec::new()) };
            let theirs = seen.refresh_tokens_of(person.key.1)?.into_iter();
            let theirs = theirs.filter(|token| is_of_client(token.client.key.1.as_str()));
            Ok(theirs.map(|token| token.family.key.1).collect())
        });
        return theirs.await;
    }
    let page = |seen: Seen<'_, View<'_>>, after: Option<&(_, GrantId)>| {
        seen.refresh_families(after.map(|(_, id)| *id), MAX_PAGE)
    };
    call.every::<RefreshFamilies, _>(Right::ReadRealm, TOO_MANY, page, |seen, family| {
        if !is_of_client(&family.row.grant()?.client_id) {
            return Ok(None);
        }
        Ok(seen.live_refresh(family)?.map(|token| token.family.key.1))
    })
    .await
}

async fn list(call: Call) -> Result<Json<ListOf<RefreshTokenView>>, IamError> {
    let page = Page::lenient(&call, USUAL)?;
    let (total, ids) = page.of_all(found(&call).await?);
    let shown = call.read(|view| {
        let seen = call.see(view, Right::ReadRealm)?;
        let one = |id| -> Result<Option<RefreshTokenView>, Abort> {
            seen.refresh_token(id)?.map(|token| RefreshTokenView::of(&call.realm.row, &token)).transpose()
        };
        Ok(each(ids.clone(), one)?)
    });
    Ok(Json(page.list(total, shown.await?).numbered()))
}

async fn show(call: Call) -> Result<Json<RefreshTokenView>, IamError> {
    let text = call.parameter(0);
    let token = call.read(|view| {
        let seen = call.see(view, Right::ReadRealm)?;
        let id = GrantId::parse(text).map_err(|_| unknown(text))?;
        Ok(RefreshTokenView::of(&call.realm.row, &seen.refresh_token(id)?.ok_or_else(|| unknown(text))?)?)
    });
    token.await.map(Json)
}

async fn end(call: Call) -> Result<(), IamError> {
    let text = call.parameter(0);
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let id = GrantId::parse(text).map_err(|_| unknown(text))?;
        Ok(refresh::end(tx, call.realm_id(), id, &call.caller)?.into_inner().map_err(|_| unknown(text))?)
    });
    done.await.map(drop)
}

async fn end_all(call: Call) -> Result<(), IamError> {
    let done = call.transact(|tx| {
        token::end_all(tx, call.realm_id(), &call.caller)?;
        Ok(())
    });
    done.await.map(drop)
}
