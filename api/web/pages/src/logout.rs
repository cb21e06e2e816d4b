//! `/logout` (OpenID Connect RP-Initiated Logout 1.0), and the sign-out buttons of our own pages.
//!
//! The session is terminated without confirmation if a valid request has an ID token of the session's user, or comes
//! from one of our own forms. Otherwise, the user is asked to confirm.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Freshness, Read};
use url::form_urlencoded::Serializer;
use woad_http::page::{CSRF_FIELD, PageErrorKind, SessionlessCall};
use woad_http::{Form, Services, cookie};
use woad_identity::authentication::csrf;
use woad_identity::authentication::logout::{self, LogoutParams, ValidatedLogout};
use woad_identity::authentication::session::{self, LiveSession};
use woad_identity::clients::client;

use crate::error::PageError;
use crate::html::message_with_text;
use crate::layout::PageLayout;
use crate::login::provider;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;
use crate::saml::idp::front_channel_logout_url;
use crate::{language_switcher, page};

/// The parameter with the ID token that identifies the user whose session is meant.
const ID_TOKEN_HINT: &str = "id_token_hint";
/// The maximum size in bytes of an ID token in a URL: half of the limit for a URL.
const MAX_HINT_BYTES_IN_URL: usize = 4 * 1024;
/// The parameters that a client may send; the confirmation page passes them on.
const PARAMETERS: [&str; 4] = [ID_TOKEN_HINT, "client_id", "post_logout_redirect_uri", "state"];

#[derive(Template)]
#[template(path = "logout.html")]
struct LogoutPage {
    layout: PageLayout,
    csrf: String,
    hidden_fields: Vec<(&'static str, String)>,
    from: Option<Safe<String>>,
    is_redirect_rejected: bool,
    prompt: Safe<String>,
    signed_in_notice: Safe<String>,
}

fn parse_logout_request(form: &Form) -> LogoutParams<'_> {
    LogoutParams {
        id_token_hint: form.get("id_token_hint"),
        post_logout_redirect_uri: form.get("post_logout_redirect_uri"),
        client_id: form.get("client_id"),
        state: form.get("state"),
    }
}

/// The request and the browser's session, read from one view.
struct LogoutContext {
    logout: ValidatedLogout,
    session: Option<LiveSession>,
}

fn load_context(page_request: &PageRequest, read: &dyn Read, form: &Form) -> Result<LogoutContext, AbortError> {
    let logout =
        logout::evaluate(read, &page_request.call.realm, &page_request.services.keys, &parse_logout_request(form))?;
    Ok(LogoutContext { logout, session: page_request.session_to_terminate(read)? })
}

/// Handles `GET /logout`.
pub(crate) async fn show(services: Services, SessionlessCall(call): SessionlessCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    let LogoutContext { logout, session } = page_request
        .view(Freshness::Linearizable, |view| load_context(&page_request, view, &page_request.call.query))
        .await?;
    let Some(session) = session else { return Ok(clear_session_cookie(page::see_other(post_logout_url(&logout)))) };
    if logout.user == Some(session.user().key.1) {
        return terminate_session(&page_request, &session, post_logout_url(&logout)).await;
    }
    let template =
        page_request.view(Freshness::Local, |view| build_page(&page_request, view, &logout, &session)).await?;
    Ok(page::render_redirecting(StatusCode::OK, &template, logout.redirect.is_some()))
}

fn build_page(
    page_request: &PageRequest,
    read: &dyn Read,
    logout: &ValidatedLogout,
    session: &LiveSession,
) -> Result<LogoutPage, AbortError> {
    let lang = page_request.lang;
    let realm = &page_request.call.realm.key;
    let query = &page_request.call.query;
    let layout = page_request.layout(read)?;
    let from = match &logout.client {
        Some(id) => client::load_name(read, realm, id)?.map(|name| if name.is_empty() { id.to_string() } else { name }),
        None => None,
    };
    let forwarded_parameters =
        PARAMETERS.into_iter().filter_map(|name| query.get(name).map(|value| (name, value.to_owned())));
    Ok(LogoutPage {
        csrf: csrf::issue_token(read, realm, session.hash())?,
        hidden_fields: forwarded_parameters.collect(),
        from: from.map(|name| message_with_text(lang, "logout-from", "client", &name)),
        is_redirect_rejected: logout.redirect.is_none()
            && query.get("post_logout_redirect_uri").is_some_and(|uri| !uri.is_empty()),
        prompt: message_with_text(lang, "logout-ask", "organisation", &layout.organisation),
        signed_in_notice: message_with_text(lang, "consent-signed-in", "user", &session.user().row.user_name),
        layout,
    })
}

/// Handles `POST /logout`, from one of our own forms or from a client. A client's request is redirected to `GET`,
/// because a browser does not send the session cookie with a cross-site form post.
pub(crate) async fn submit(services: Services, SessionlessCall(call): SessionlessCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let form = &page_request.call.form;
    if !form.has(CSRF_FIELD) && PARAMETERS.into_iter().any(|name| form.has(name)) {
        return redirect_to_get(&page_request).await;
    }
    let continuation = form.get("continue");
    let (has_valid_csrf, LogoutContext { logout, session }, return_target) = page_request
        .view(Freshness::Linearizable, |view| {
            let return_target =
                continuation.map(|text| ReturnTarget::open(view, &page_request.call.realm, text)).transpose()?;
            Ok((
                page_request.call.has_valid_csrf(view)?,
                load_context(&page_request, view, form)?,
                return_target.flatten(),
            ))
        })
        .await?;
    if !has_valid_csrf {
        return Err(page_request.fail(PageErrorKind::CsrfFailure));
    }
    let next = return_target.map_or_else(|| post_logout_url(&logout).to_owned(), |return_target| return_target.url());
    match &session {
        Some(session) => terminate_session(&page_request, session, &next).await,
        None => Ok(clear_session_cookie(page::see_other(&next))),
    }
}

/// Redirects to `GET /logout` with the same parameters. An ID token that is too long for a URL is replaced by a short
/// reference to it.
async fn redirect_to_get(page_request: &PageRequest) -> Result<Response, PageError> {
    let form = &page_request.call.form;
    let oversized_hint = form.get(ID_TOKEN_HINT).filter(|hint| hint.len() > MAX_HINT_BYTES_IN_URL);
    let short_hint = match oversized_hint {
        Some(hint) => {
            let realm = &page_request.call.realm;
            let keys = &page_request.services.keys;
            Some(page_request.view(Freshness::Local, |view| logout::create_short_hint(view, realm, keys, hint)).await?)
        }
        None => None,
    };
    let parameters = PARAMETERS.into_iter().filter_map(|name| match &short_hint {
        Some(short) if name == ID_TOKEN_HINT => Some((name, short.as_deref()?)),
        _ => Some((name, form.get(name)?)),
    });
    let query = Serializer::new(String::new()).extend_pairs(parameters).finish();
    Ok(page::see_other(&format!("/logout?{query}")))
}

/// Terminates the session, unless that has already happened, and redirects to `next`: by way of its provider, if it
/// began at one, and of its SAML applications.
async fn terminate_session(
    page_request: &PageRequest,
    session: &LiveSession,
    next: &str,
) -> Result<Response, PageError> {
    let caller = page_request.call.caller(Some(session));
    let realm = &page_request.call.realm.key;
    let next = &page_request.view(Freshness::Local, |view| front_channel_logout_url(view, session, next)).await?;
    let _already_terminated = page_request.transact(|tx| session::sign_out(tx, realm, session.hash(), &caller)).await?;
    let by_provider = provider::redirect_to_logout(page_request, session, next).await?;
    Ok(clear_session_cookie(by_provider.unwrap_or_else(|| page::see_other(next))))
}

/// Returns the client's post-logout redirect URI, or else the sign-in page.
fn post_logout_url(logout: &ValidatedLogout) -> &str {
    logout.redirect.as_ref().map_or("/login?done=logout", |url| url.as_str())
}

/// Makes the response also clear the session cookie.
pub(crate) fn clear_session_cookie(mut response: Response) -> Response {
    if let Some(cookie) = cookie::SESSION.clear() {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}
