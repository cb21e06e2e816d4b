//! `/authorize` (RFC 6749 §3.1, OpenID Connect Core §3.1.2): answers a client's request with a code, or shows a page.
//!
//! While the user signs in or is asked for consent, the request travels in the parameter `continue`: to `/login` and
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

/// Characters of a parameter that are logged.
const MAX_LOGGED: usize = 256;
/// Where people sign in.
const LOGIN_PATH: &str = "/login";
/// Where people are asked for consent.
const CONSENT_PATH: &str = "/consent";
/// Where people who are signed in show a second factor.
const STEP_UP_PATH: &str = "/login/step-up";
/// Where they read and sign the rules of use.
const RULES_PATH: &str = "/rules";
/// This endpoint.
const PATH: &str = "/authorize";
/// The parameter that carries a pending request from page to page, as a continuation.
const CONTINUE: &str = "continue";
/// The issuer of the provider at which the client wants people to sign in (AARC-G061). The sign-in page reads it.
const IDP_HINT: &str = "aarc_idp_hint";

/// A failure of the server itself: the browser gets an error page, not a redirect to the client.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NoAnswer {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

/// Where the browser goes.
enum Next {
    /// To the client, with a code.
    Code(RedirectUrl),
    /// To the client, with an error.
    Client(RedirectUrl, authorize::AuthorizeError),
    /// To a page of ours, with the request.
    Onwards(&'static str, String),
    /// Nowhere: it is shown an error page.
    Page(PageFault),
}

/// A parsed request, and the continuation that it came in, if any.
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

    /// Sends the request on to a page of ours. If it came in a continuation, that one is used again, because it says
    /// when the request was made.
    fn onwards(self, read: &impl Read, realm: &Stored<Realms>, path: &'static str) -> Result<Next, Abort> {
        let text = match self.continuation {
            Some(text) => text,
            None => continuation::write(read, &realm.key, Kind::Authorization, &self.request.to_bytes())?,
        };
        Ok(Next::Onwards(path, text))
    }
}

/// The next step for an evaluation that needs neither sign-in nor consent.
fn told(evaluation: Evaluation) -> Next {
    match evaluation {
        Evaluation::RedirectError { url, error } => Next::Client(url, error),
        Evaluation::Refused(fault) => Next::Page(fault.into()),
        // Never reached: the callers handle all but `Grant` themselves, and are never given that.
        Evaluation::Login(_)
        | Evaluation::SecondFactor
        | Evaluation::Rules
        | Evaluation::Consent(_)
        | Evaluation::Grant(_) => Next::Page(PageFault::BadRequest),
    }
}

/// `GET /authorize`.
pub(crate) async fn show(services: Services, call: ParametersCall) -> Response {
    let mut opener = None;
    let next = match Came::of(&services, &call, &mut opener).await {
        Ok(Came::Faulty(RequestFault::Page(fault))) => return refused(&services, &call, fault),
        Ok(came) => go(&services, &call, &came).await,
        Err(error) => Err(error),
    };
    let mut response = respond(&services, &call, next);
    // Also with an error page: the request may have been opened all the same.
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

/// `POST /authorize`: redirects to the same request by `GET`. A browser does not send the session cookie along with a
/// form that another site posts, but does when it follows the redirect.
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
        // All our pages trust a continuation. So write one only for a client that exists, and a redirect URI that is
        // its own.
        match authorize::destination(view, &call.page.realm, &resolved.request)? {
            Ok(_) => resolved.onwards(view, &call.page.realm, PATH),
            Err(fault) => Ok(Next::Page(fault.into())),
        }
    });
    let next = looked.await.map(|done| done.answer).map_err(NoAnswer::from);
    respond(&services, &call, next)
}

fn refused(services: &Services, call: &ParametersCall, fault: authorize::PageFault) -> Response {
    tracing::info!(reason = %fault, "authorization refused");
    page(services, call, fault.into())
}

fn respond(services: &Services, call: &ParametersCall, next: Result<Next, NoAnswer>) -> Response {
    match next {
        Ok(Next::Code(url)) => to_client(services.pages.as_ref(), &call.page, &url),
        Ok(Next::Client(url, error)) => {
            tracing::info!(reason = %error, error = error.code(), "authorization refused");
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
            tracing::info!(reason = fault.name(), "authorization refused");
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

/// Logs client and redirect URI as they were sent: an operator finds them by the reference on the error page. The page
/// repeats neither, since anybody may have written the link that led to it. Query and fragment of the URI are logged as
/// `?...`: if an application sends the address of its current page, a code may be in there.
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
        reason = "no such redirect URI",
        client_id,
        redirect_uri,
        "the redirect URI is not registered for this client"
    );
}

fn page(services: &Services, call: &ParametersCall, fault: PageFault) -> Response {
    error_page(services.pages.as_ref(), &call.page.error(fault))
}

/// 303: the browser follows by `GET`, and does not send the posted form again (RFC 9700 §4.12).
fn see_other(url: &str) -> Response {
    // Our own URLs are visible ASCII.
    HeaderValue::from_str(url).map_or_else(
        |_| StatusCode::BAD_REQUEST.into_response(),
        |url| (StatusCode::SEE_OTHER, [(LOCATION, url)]).into_response(),
    )
}
