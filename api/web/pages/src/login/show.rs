//! `GET /login`.

use axum::response::Response;
use raft_store_core::{Freshness, View};
use url::form_urlencoded::Serializer;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};

use super::{Said, draw, provider};
use crate::error::PageError;
use crate::pending::Onwards;
use crate::visit::Visit;
use crate::{language, page};

/// The parameter that prefills the username, as in OpenID Connect.
const HINT: &str = "login_hint";

/// Returns the URL at which a user signs in with the password that they have just set.
pub(crate) fn with_new_password(user_name: &str) -> String {
    format!(
        "/login?{}",
        Serializer::new(String::new()).append_pair("done", "password").append_pair(HINT, user_name).finish()
    )
}

/// Shows the sign-in page. A user who is already signed in and was not sent by a client is redirected to their account.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let mut visit = Visit::new(services, call);
    let onwards = match visit.call.query.get("continue") {
        Some(text) => {
            let found = visit.view(Freshness::Local, |view| Onwards::open(view, &visit.call.realm, text)).await?;
            Some(found.ok_or_else(|| visit.fail(PageFault::Stale))?)
        }
        None => None,
    };
    let done = visit.call.query.get("done").map(str::to_owned);
    if let Some(onwards) = &onwards {
        visit.speak(onwards.ui_locales());
    }
    let (issuer, going) = (visit.call.query.get("aarc_idp_hint"), onwards.as_ref().map_or("", Onwards::text));
    let look = |view: &View<'_>| Ok((provider::hinted(&visit, view, issuer, going)?, provider::told(&visit, view)?));
    let refusal = match visit.view(Freshness::Local, look).await? {
        (Some(to_provider), _) => return Ok(to_provider),
        (None, refusal) => refusal,
    };
    if onwards.is_none() && done.is_none() && refusal.is_none() {
        let session = visit.view(Freshness::Local, |view| visit.session(view)).await?;
        if session.is_some() {
            return Ok(page::see_other("/home"));
        }
    }
    let notice = match done.as_deref() {
        Some("logout") => Some("login-signed-out"),
        Some("password") => Some("login-password-set"),
        Some("again") => Some("login-again"),
        Some("over") => Some("login-over"),
        _ => None,
    };
    let hint = onwards.as_ref().and_then(Onwards::request).and_then(|pending| pending.request.login_hint());
    let username = hint.or_else(|| visit.call.query.get(HINT)).unwrap_or_default().to_owned();
    let said = Said { notice: notice.map(|key| visit.lang.text(key)), refusal, username, ..Said::default() };
    draw(&visit, onwards, said).await
}
