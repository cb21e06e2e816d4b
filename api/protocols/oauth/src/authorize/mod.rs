//! The authorization endpoint, `/authorize` (RFC 6749 §3.1, OpenID Connect Core §3.1.2): responds to a client's request
//! with a code, or shows a page.
//!
//! While the user signs in or is asked for consent, the request is carried in the `continue` parameter: to `/login` and
//! back here, and to `/consent`. It is evaluated in the transaction that issues the code, so that nothing can change in
//! between.

mod came;

#[cfg(test)]
mod tests;

use axum::response::{IntoResponse, Response};
use http::header::{LOCATION, SET_COOKIE};
use http::{HeaderValue, StatusCode};
use raft_store_core::{Abort, Freshness, Read, StoreError, Stored, Tx, TxDecision};
use woad_http::page::to_client;
use woad_http::services::NoRandomness;
use woad_http::{PageFault, ParametersCall, Services, cookie, error_page};
use woad_identity::authorize::{
    self, Arrival, AuthorizationRequest, CodeSeed, Consented, Evaluation, MAX_WAIT, RedirectUrl, RequestFault,
};
use woad_identity::continuation::{self, Kind};
use woad_identity::realm::{self, Realms};
use woad_identity::session;

use came::Came;

/// The maximum number of characters of a parameter that are logged.
const MAX_LOGGED: usize = 256;
/// The sign-in page.
const LOGIN_PATH: &str = "/login";
/// The consent page.
const CONSENT_PATH: &str = "/consent";
/// The step-up page, where a signed-in user presents a second factor.
const STEP_UP_PATH: &str = "/login/step-up";
/// The page where users read and sign the acceptable use policy.
const RULES_PATH: &str = "/rules";
/// The path of this endpoint.
const PATH: &str = "/authorize";
/// The parameter that carries a pending request from page to page, as a continuation.
const CONTINUE: &str = "continue";
/// The parameter with the issuer of the identity provider at which the client wants the user to sign in (AARC-G061).
/// The sign-in page reads it.
const IDP_HINT: &str = "aarc_idp_hint";

/// A failure of the server itself: the browser gets an error page, not a redirect to the client.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NoAnswer {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

/// The browser's next destination.
enum Next {
    /// Redirect to the client with an authorization code.
    Code(RedirectUrl),
    /// Redirect to the client with an error.
    Client(RedirectUrl, authorize::AuthorizeError),
    /// Redirect to one of our pages, with the request as a continuation.
    Onwards(&'static str, String),
    /// No redirect: show an error page.
    Page(PageFault),
}

/// A parsed request, and the continuation that carried it, if any.
struct Resolved {
    request: AuthorizationRequest,
    login_after_ms: Option<u64>,
    continuation: Option<String>,
}

impl Resolved {
    fn of(
        services: &Services,
        read: &impl Read,
        realm: &Stored<Realms>,
        (call, came): (&ParametersCall, &Came),
    ) -> Result<Result<Self, Next>, Abort> {
        let fresh = |request| Self { request, login_after_ms: None, continuation: None };
        let parsed = match came {
            Came::Open(parsed) => Ok(parsed.as_ref().clone()),
            Came::Signed(signed, fetched) => signed.verify(read, realm, fetched.as_ref())?,
            Came::Pushed(request) => return Ok(Ok(fresh(request.as_ref().clone()))),
            Came::Faulty(fault) => Err(fault.clone()),
            Came::Back(text) => return Ok(Self::back(read, realm, call, text)?.ok_or(Next::Page(PageFault::Stale))),
        };
        Ok(match parsed {
            Ok(parsed) => Ok(fresh(parsed.resolve(read, realm, &services.keys)?)),
            Err(RequestFault::Redirect(fault)) => Err(told(authorize::refused(read, realm, &fault)?)),
            Err(RequestFault::Page(fault)) => Err(Next::Page(fault.into())),
        })
    }

    fn back(
        read: &impl Read,
        realm: &Stored<Realms>,
        call: &ParametersCall,
        text: &str,
    ) -> Result<Option<Self>, Abort> {
        let Some(opened) = continuation::open(read, &realm.key, Kind::Authorization, text, MAX_WAIT)? else {
            return Ok(None);
        };
        let request = authorize::resume(read, &realm.key, &opened.payload, call.page.opener().as_ref())?;
        let (login_after_ms, continuation) = (Some(opened.issued_ms), Some(text.to_owned()));
        Ok(request.map(|request| Self { request, login_after_ms, continuation }))
    }

    /// Forwards the request to one of our pages. If it arrived in a continuation, that continuation is reused, because
    /// it records when the request was made.
    fn onwards(self, read: &impl Read, realm: &Stored<Realms>, path: &'static str) -> Result<Next, Abort> {
        let text = match self.continuation {
            Some(text) => text,
            None => continuation::write(read, &realm.key, Kind::Authorization, &self.request.to_bytes())?,
        };
        Ok(Next::Onwards(path, text))
    }
}

/// Returns the next step for an evaluation that needs neither sign-in nor consent.
fn told(evaluation: Evaluation) -> Next {
    match evaluation {
        Evaluation::RedirectError { url, error } => Next::Client(url, error),
        Evaluation::Refused(fault) => Next::Page(fault.into()),
        // Unreachable: the callers handle all of these except `Grant` themselves, and never receive `Grant`.
        Evaluation::Login(_)
        | Evaluation::SecondFactor
        | Evaluation::Rules
        | Evaluation::Consent(_)
        | Evaluation::Grant(_) => Next::Page(PageFault::BadRequest),
    }
}

/// Handles `GET /authorize`.
pub(crate) async fn show(services: Services, call: ParametersCall) -> Response {
    let mut opener = None;
    let next = match Came::of(&services, &call, &mut opener).await {
        Ok(Came::Faulty(RequestFault::Page(fault))) => return refused(&services, &call, fault),
        Ok(came) => go(&services, &call, &came).await,
        Err(error) => Err(error),
    };
    let mut response = respond(&services, &call, next);
    // Set the cookie on an error page too: the pushed request may have been opened regardless.
    if let Some(opener) = opener.and_then(|token| cookie::REQUEST.set(token.reveal(), None)) {
        response.headers_mut().append(SET_COOKIE, opener);
    }
    response
}

async fn go(services: &Services, call: &ParametersCall, came: &Came) -> Result<Next, NoAnswer> {
    let seed = CodeSeed { code: services.random()?, grant: services.random()? };
    let request = call.page.context.request();
    Ok(services.store.transact(&request, |tx| evaluate(services, tx, call, came, &seed)).await?.answer)
}

fn evaluate(
    services: &Services,
    tx: &mut Tx<'_>,
    call: &ParametersCall,
    came: &Came,
    seed: &CodeSeed,
) -> Result<TxDecision<Next>, Abort> {
    let Some(realm) = realm::get(tx, &call.page.realm.key)? else {
        return Ok(TxDecision::NoWrite(Next::Page(PageFault::NotFound)));
    };
    let resolved = match Resolved::of(services, tx, &realm, (call, came))? {
        Ok(resolved) => resolved,
        Err(next) => return Ok(TxDecision::NoWrite(next)),
    };
    let session = match &call.page.session {
        Some(hash) => session::live(tx, &realm.key, hash)?.ok(),
        None => None,
    };
    let arrival =
        Arrival { request: &resolved.request, session: session.as_ref(), login_after_ms: resolved.login_after_ms };
    let caller = call.page.caller(session.as_ref());
    let next = match authorize::approve(tx, &realm, &arrival, Consented::Before, seed, &caller)? {
        TxDecision::Commit(Ok(url)) => {
            if let Some(session) = &session {
                // It does not matter whether `touch` wrote anything: the code is written, so the transaction commits
                // anyway.
                let _ = session::touch(tx, &realm, session.hash())?;
            }
            return Ok(TxDecision::Commit(Next::Code(url)));
        }
        TxDecision::NoWrite(Ok(url)) => Next::Code(url),
        TxDecision::Commit(Err(needed)) | TxDecision::NoWrite(Err(needed)) => match *needed {
            Evaluation::Login(_) => resolved.onwards(tx, &realm, LOGIN_PATH)?,
            Evaluation::SecondFactor => resolved.onwards(tx, &realm, STEP_UP_PATH)?,
            Evaluation::Rules => resolved.onwards(tx, &realm, RULES_PATH)?,
            Evaluation::Consent(_) => resolved.onwards(tx, &realm, CONSENT_PATH)?,
            other => told(other),
        },
    };
    Ok(TxDecision::NoWrite(next))
}

/// Handles `POST /authorize` by redirecting to the same request with `GET`. A browser does not send the session cookie
/// with a cross-site form post, but does when it follows the redirect.
pub(crate) async fn submit(services: Services, call: ParametersCall) -> Response {
    if let Some(query) = came::query_of_pushed(&call.parameters) {
        return see_other(&format!("{PATH}?{query}"));
    }
    let came = match Came::of(&services, &call, &mut None).await {
        Ok(Came::Faulty(RequestFault::Page(fault))) => return refused(&services, &call, fault),
        Ok(came) => came,
        Err(error) => return respond(&services, &call, Err(error)),
    };
    let request = call.page.context.request();
    let looked = services.store.view(&request, Freshness::Linearizable, |view| {
        let resolved = match Resolved::of(&services, view, &call.page.realm, (&call, &came))? {
            Ok(resolved) => resolved,
            Err(next) => return Ok(next),
        };
        // All our pages trust a continuation, so create one only for an existing client and one of its registered
        // redirect URIs.
        match authorize::destination(view, &call.page.realm, &resolved.request)? {
            Ok(_) => resolved.onwards(view, &call.page.realm, PATH),
            Err(fault) => Ok(Next::Page(fault.into())),
        }
    });
    let next = looked.await.map(|done| done.answer).map_err(NoAnswer::from);
    respond(&services, &call, next)
}

fn refused(services: &Services, call: &ParametersCall, fault: authorize::PageFault) -> Response {
    tracing::info!(reason = %fault, "authorization request rejected");
    page(services, call, fault.into())
}

fn respond(services: &Services, call: &ParametersCall, next: Result<Next, NoAnswer>) -> Response {
    match next {
        Ok(Next::Code(url)) => to_client(services.pages.as_ref(), &call.page, &url),
        Ok(Next::Client(url, error)) => {
            tracing::info!(reason = %error, error = error.code(), "authorization request rejected");
            to_client(services.pages.as_ref(), &call.page, &url)
        }
        Ok(Next::Onwards(path, text)) => {
            let hint = call
                .parameters
                .iter()
                .find(|(name, value)| path == LOGIN_PATH && name == IDP_HINT && value.len() <= MAX_LOGGED);
            let mut address =
                url::form_urlencoded::Serializer::for_suffix(format!("{path}?{CONTINUE}={text}"), path.len() + 1);
            see_other(&address.extend_pairs(hint).finish())
        }
        Ok(Next::Page(fault)) => {
            tracing::info!(reason = fault.name(), "authorization request rejected");
            if fault == PageFault::RedirectUri {
                log_redirect(&call.parameters);
            }
            page(services, call, fault)
        }
        Err(NoAnswer::Random(_)) => page(services, call, PageFault::Unavailable),
        Err(NoAnswer::Store(error)) => {
            let page = call.page.error(PageFault::Unavailable).of_store(error);
            error_page(services.pages.as_ref(), &page)
        }
    }
}

/// Logs the client ID and redirect URI as they were sent; an operator finds them by the reference on the error page.
/// The page shows neither, since anyone may have crafted the link that led to it. The URI's query and fragment are
/// logged as `?...`: if an application sends the URL of its current page, they may contain a code.
fn log_redirect(parameters: &[(String, String)]) {
    let sent = |name: &str| {
        let value = parameters.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str());
        let value = value.unwrap_or_default();
        let end = value.find(['?', '#']);
        let (shown, rest) = end.map_or((value, ""), |end| (value.get(..end).unwrap_or_default(), "?..."));
        shown.chars().take(MAX_LOGGED).chain(rest.chars()).collect::<String>()
    };
    let (client_id, redirect_uri) = (sent("client_id"), sent("redirect_uri"));
    tracing::info!(
        reason = "unregistered redirect URI",
        client_id,
        redirect_uri,
        "the redirect URI is not registered for this client"
    );
}

fn page(services: &Services, call: &ParametersCall, fault: PageFault) -> Response {
    error_page(services.pages.as_ref(), &call.page.error(fault))
}

/// Returns a 303 redirect, which the browser follows with `GET` without resending the posted form (RFC 9700 §4.12).
fn see_other(url: &str) -> Response {
    // Our own URLs are visible ASCII.
    HeaderValue::from_str(url).map_or_else(
        |_| StatusCode::BAD_REQUEST.into_response(),
        |url| (StatusCode::SEE_OTHER, [(LOCATION, url)]).into_response(),
    )
}
