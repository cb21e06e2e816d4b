//! `/link/{token}`: a one-time link with which a user sets their password.
//!
//! Opening the link does not consume it, because programs such as email filters open links before users do.

use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::link::{self, LinkKind, LiveLink};
use woad_identity::opaque::TokenHash;
use woad_identity::password;

use crate::error::PageError;
use crate::faults::Faults;
use crate::html::around_two;
use crate::new_password::Chooser;
use crate::visit::Visit;
use crate::{language, login, mailed_link, new_password, page, shell};

async fn draw(
    visit: &Visit,
    link: &LiveLink,
    said: (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let (user_name, organisation) = (&link.user.row.user_name, shell::organisation(&visit.call.realm));
    let chooser = Chooser {
        title: match link.kind {
            LinkKind::FirstAdministrator => "link-title-administrator",
            LinkKind::SetPassword | LinkKind::NewAccount | LinkKind::ForgottenPassword => "link-title-password",
        },
        words: around_two(visit.lang, "link-words", ("user", user_name), ("organisation", &organisation)),
        user_name,
        leads_on: false,
        sign_in: None,
    };
    new_password::draw(visit, chooser, said, faults).await
}

/// Loads the link in the path, if it is still valid.
async fn look(visit: &Visit) -> Result<(TokenHash, LiveLink), PageError> {
    let hash = mailed_link::token(visit)?;
    let look = visit.view(Freshness::Linearizable, |view| link::look(view, &visit.call.realm.key, &hash)).await?;
    look.map(|link| (hash, link)).map_err(|_| visit.fail(PageFault::LinkGone))
}

/// Handles `GET /link/{token}`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let (_, link) = look(&visit).await?;
    draw(&visit, &link, (StatusCode::OK, None), Faults::none()).await
}

/// Handles `POST /link/{token}`. The link is consumed only when the password is set.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let (hash, link) = look(&visit).await?;
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form(view)).await? {
        let refusal = Some(visit.lang.text("shell-expired"));
        return draw(&visit, &link, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    let new = match new_password::of_form(&visit, &link.user.row, Faults::none()) {
        Ok(new) => new,
        Err(faults) => return draw(&visit, &link, (StatusCode::BAD_REQUEST, None), faults).await,
    };
    let (realm, user) = (&visit.call.realm.key, link.user.key.1);
    // Setting a temporary password in the meantime invalidates the link.
    let temporary = visit.view(Freshness::Linearizable, |view| password::temporary(view, realm, user)).await?;
    if let Some(temporary) = temporary
        && let Some(faults) = new_password::stays(&visit, temporary, &new).await?
    {
        return draw(&visit, &link, (StatusCode::BAD_REQUEST, None), faults).await;
    }
    let new = new_password::hash(&visit, new).await?;
    let caller = visit.call.caller(None);
    let redeemed = visit.transact(|tx| link::redeem(tx, realm, &hash, &new, &caller)).await?;
    redeemed.map_err(|_| visit.fail(PageFault::LinkGone))?;
    Ok(page::see_other(&login::with_new_password(&link.user.row.user_name)))
}
