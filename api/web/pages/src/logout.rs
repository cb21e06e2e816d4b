//! `/logout` (OpenID Connect RP-Initiated Logout 1.0), and the sign-out buttons of our own pages.
//!
//! The session is terminated without confirmation if the request has an ID token of the session's user, or comes from
//! one of our own forms. Otherwise, the user is asked to confirm.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Abort, Freshness, Read};
use url::form_urlencoded::Serializer;
use woad_http::page::{CSRF_FIELD, PageFault, SessionlessCall};
use woad_http::{Form, Services, cookie};
use woad_identity::logout::{self, Logout, LogoutAsk};
use woad_identity::session::{self, LiveSession};
use woad_identity::{client, csrf};

use crate::error::PageError;
use crate::html::around;
use crate::pending::Onwards;
use crate::saml;
use crate::saml::idp::by_way_of_applications;
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{language, page};

/// The parameter with the ID token that identifies the user whose session is meant.
const HINT: &str = "id_token_hint";
/// The maximum size in bytes of an ID token in a URL: half of the limit for a URL.
const MAX_HINT_IN_ADDRESS: usize = 4 * 1024;
/// The parameters that a client may send; the confirmation page passes them on.
const PARAMETERS: [&str; 4] = [HINT, "client_id", "post_logout_redirect_uri", "state"];

#[derive(Template)]
#[template(path = "logout.html")]
struct LogoutTemplate {
    shell: Shell,
    csrf: String,
    carried: Vec<(&'static str, String)>,
    from: Option<Safe<String>>,
    ask: Safe<String>,
    signed_in: Safe<String>,
}

fn ask(form: &Form) -> LogoutAsk<'_> {
    LogoutAsk {
        id_token_hint: form.get("id_token_hint"),
        post_logout_redirect_uri: form.get("post_logout_redirect_uri"),
        client_id: form.get("client_id"),
        state: form.get("state"),
    }
}

/// The request and the browser's session, read from one view.
struct Seen {
    logout: Logout,
    session: Option<LiveSession>,
}

fn seen(visit: &Visit, read: &impl Read, form: &Form) -> Result<Seen, Abort> {
    let logout = logout::evaluate(read, &visit.call.realm, &visit.services.keys, &ask(form))?;
    Ok(Seen { logout, session: visit.session_to_terminate(read)? })
}

/// Handles `GET /logout`.
pub(crate) async fn show(services: Services, SessionlessCall(call): SessionlessCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let Seen { logout, session } =
        visit.view(Freshness::Linearizable, |view| seen(&visit, view, &visit.call.query)).await?;
    let Some(session) = session else { return Ok(cleared(page::see_other(next(&logout)))) };
    if logout.user == Some(session.user().key.1) {
        return end(&visit, &session, next(&logout)).await;
    }
    let template = visit.view(Freshness::Local, |view| template(&visit, view, &logout, &session)).await?;
    Ok(page::show_leading(StatusCode::OK, &template, logout.redirect.is_some()))
}

fn template(visit: &Visit, read: &impl Read, logout: &Logout, session: &LiveSession) -> Result<LogoutTemplate, Abort> {
    let (lang, realm, query) = (visit.lang, &visit.call.realm.key, &visit.call.query);
    let shell = visit.shell(read)?;
    let from = match &logout.client {
        Some(id) => client::name(read, realm, id)?.map(|name| if name.is_empty() { id.to_string() } else { name }),
        None => None,
    };
    let carried = PARAMETERS.into_iter().filter_map(|name| query.get(name).map(|value| (name, value.to_owned())));
    Ok(LogoutTemplate {
        csrf: csrf::token(read, realm, session.hash())?,
        carried: carried.collect(),
        from: from.map(|name| around(lang, "logout-from", "client", &name)),
        ask: around(lang, "logout-ask", "organisation", &shell.organisation),
        signed_in: around(lang, "consent-signed-in", "user", &session.user().row.user_name),
        shell,
    })
}

/// Handles `POST /logout`, from one of our own forms or from a client. A client's request is redirected to `GET`,
/// because a browser does not send the session cookie with a cross-site form post.
pub(crate) async fn submit(services: Services, SessionlessCall(call): SessionlessCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let form = &visit.call.form;
    if !form.has(CSRF_FIELD) && PARAMETERS.into_iter().any(|name| form.has(name)) {
        return by_get(&visit).await;
    }
    let continuation = form.get("continue");
    let (own, Seen { logout, session }, onwards) = visit
        .view(Freshness::Linearizable, |view| {
            let onwards = continuation.map(|text| Onwards::open(view, &visit.call.realm, text)).transpose()?;
            Ok((visit.call.is_own_form(view)?, seen(&visit, view, form)?, onwards.flatten()))
        })
        .await?;
    if !own {
        return Err(visit.fail(PageFault::Forged));
    }
    let next = onwards.map_or_else(|| next(&logout).to_owned(), |onwards| onwards.there());
    match &session {
        Some(session) => end(&visit, session, &next).await,
        None => Ok(cleared(page::see_other(&next))),
    }
}

/// Redirects to `GET /logout` with the same parameters. An ID token that is too long for a URL is replaced by a short
/// reference to it.
async fn by_get(visit: &Visit) -> Result<Response, PageError> {
    let form = &visit.call.form;
    let long = form.get(HINT).filter(|hint| hint.len() > MAX_HINT_IN_ADDRESS);
    let short = match long {
        Some(hint) => {
            let (realm, keys) = (&visit.call.realm, &visit.services.keys);
            Some(visit.view(Freshness::Local, |view| logout::short_hint(view, realm, keys, hint)).await?)
        }
        None => None,
    };
    let said = PARAMETERS.into_iter().filter_map(|name| match &short {
        Some(short) if name == HINT => Some((name, short.as_deref()?)),
        _ => Some((name, form.get(name)?)),
    });
    let query = Serializer::new(String::new()).extend_pairs(said).finish();
    Ok(page::see_other(&format!("/logout?{query}")))
}

/// Terminates the session, unless that has already happened, and redirects to `next`: by way of its SAML IdP, if it
/// began at one, and of its SAML applications.
async fn end(visit: &Visit, session: &LiveSession, next: &str) -> Result<Response, PageError> {
    let caller = visit.call.caller(Some(session));
    let realm = &visit.call.realm.key;
    let next = &visit.view(Freshness::Local, |view| by_way_of_applications(view, session, next)).await?;
    let _already_over = visit.transact(|tx| session::sign_out(tx, realm, session.hash(), &caller)).await?;
    Ok(cleared(saml::sp::farewell(visit, session, next).await?.unwrap_or_else(|| page::see_other(next))))
}

/// Returns the client's post-logout redirect URI, or else the sign-in page.
fn next(logout: &Logout) -> &str {
    logout.redirect.as_ref().map_or("/login?done=logout", |url| url.as_str())
}

/// Makes the response also clear the session cookie.
pub(crate) fn cleared(mut response: Response) -> Response {
    if let Some(cookie) = cookie::SESSION.clear() {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}
