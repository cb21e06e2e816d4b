//! `GET /login`: the sign-in page.

use axum::response::Response;
use raft_store_core::{Freshness, View};
use url::form_urlencoded::Serializer;
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};

use super::{LoginPageState, provider, render};
use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::{language_switcher, page, saved_target};

/// The parameter that prefills the username, as in OpenID Connect.
const LOGIN_HINT: &str = "login_hint";

/// Returns the URL at which a user signs in with the password that they have just set.
pub(crate) fn url_after_password_change(user_name: &str) -> String {
    format!(
        "/login?{}",
        Serializer::new(String::new()).append_pair("done", "password").append_pair(LOGIN_HINT, user_name).finish()
    )
}

/// Redirects to the sign-in page when the new password is set but there is no session. The user signs in with it and
/// continues from there.
pub(super) fn redirect_after_password_change(user_name: &str, target: Option<&ReturnTarget>) -> Response {
    let login = url_after_password_change(user_name);
    page::see_other(&match target {
        Some(target) => format!("{login}&continue={}", target.continuation()),
        None => login,
    })
}

/// Shows the sign-in page. A user who is already signed in and was not sent by a client is redirected to their account.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    let return_target = match page_request.call.query.get("continue") {
        Some(text) => {
            let found = page_request
                .view(Freshness::Local, |view| ReturnTarget::open(view, &page_request.call.realm, text))
                .await?;
            Some(found.ok_or_else(|| page_request.fail(PageErrorKind::Stale))?)
        }
        None if page_request.call.query.has("registered") => {
            page_request.view(Freshness::Local, |view| saved_target::load(&page_request, view)).await?
        }
        None => None,
    };
    let completed_action = page_request.call.query.get("done").map(str::to_owned);
    if let Some(return_target) = &return_target {
        page_request.set_language(return_target.ui_locales());
    }
    let issuer = page_request.call.query.get("aarc_idp_hint");
    let continuation = return_target.as_ref().map_or("", ReturnTarget::continuation);
    let load = |view: &View<'_>| {
        Ok((
            provider::redirect_to_hinted(&page_request, view, issuer, continuation)?,
            provider::failure_message(&page_request, view)?,
        ))
    };
    let (error, failed_idp) = match page_request.view(Freshness::Local, load).await? {
        (Some(to_provider), _) => return Ok(to_provider),
        (None, failure) => failure.unzip(),
    };
    if return_target.is_none() && completed_action.is_none() && error.is_none() {
        let session = page_request.view(Freshness::Local, |view| page_request.session(view)).await?;
        if let Some(session) = &session {
            return Ok(page::see_other(crate::start_page::find_path(&page_request, session).await));
        }
    }
    let notice = match completed_action.as_deref() {
        Some("logout") => Some("login-signed-out"),
        Some("password") => Some("login-password-set"),
        Some("again") => Some("login-again"),
        Some("over") => Some("login-over"),
        _ => None,
    };
    let hint = return_target.as_ref().and_then(ReturnTarget::request).and_then(|pending| pending.request.login_hint());
    let username = page_request.call.query.get(LOGIN_HINT).or(hint).unwrap_or_default().to_owned();
    let state = LoginPageState {
        notice: notice.map(|key| page_request.lang.text(key)),
        error,
        failed_idp: failed_idp.flatten(),
        username,
        ..LoginPageState::default()
    };
    render(&page_request, return_target, state).await
}
