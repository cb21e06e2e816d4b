//! The authorization endpoint, `/authorize` (RFC 6749 §3.1, OpenID Connect Core §3.1.2): responds to a client's request
//! with a code, or shows a page.
//!
//! While the user signs in or is asked for consent, the request is carried in the `continue` parameter: to `/login` and
//! back here, and to `/consent`. It is evaluated in the transaction that issues the code, so that nothing can change in
//! between.

mod request_source;

#[cfg(test)]
mod tests;

use std::sync::Arc;

use axum::response::{IntoResponse, Response};
use http::header::{LOCATION, SET_COOKIE};
use http::{HeaderValue, StatusCode};
use raft_store_core::{AbortError, Freshness, Read, StoreError, StoredRecord, Tx, TxDecision};
use woad_http::page::redirect_to_client;
use woad_http::services::RandomError;
use woad_http::{PageErrorKind, RawParametersCall, Services, cookie, render_error_page};
use woad_identity::ClientId;
use woad_identity::authentication::continuation::{self, ContinuationKind};
use woad_identity::authentication::session;
use woad_identity::clients::client::registration::document::{DocumentError, FetchedDocument};
use woad_identity::protocols::oauth::authorize::{
    self, AuthorizationRequest, AuthorizeContext, AuthorizeDecision, AuthorizeRequestError, CodeSeed, ConsentSource,
    Prompt, REQUEST_LIFETIME, RedirectUrl,
};
use woad_identity::realms::realm::{self, Realms};

use request_source::RequestSource;

/// The maximum number of characters of a parameter that are logged.
const MAX_LOGGED_CHARS: usize = 256;
/// The sign-in page.
const LOGIN_PATH: &str = "/login";
/// The registration page.
const REGISTRATION_PATH: &str = "/register";
/// The consent page.
const CONSENT_PATH: &str = "/consent";
/// The step-up page, where a signed-in user presents a second factor.
const STEP_UP_PATH: &str = "/login/step-up";
/// The page where users read and sign the acceptable use policy.
const AUP_PATH: &str = "/rules";
/// The path of this endpoint.
const PATH: &str = "/authorize";
/// The parameter that carries a pending request from page to page, as a continuation.
const CONTINUE: &str = "continue";
/// The parameter that marks the redirect of a posted request.
const FIRST_VISIT: &str = "posted";
/// The parameter with the issuer of the identity provider at which the client wants the user to sign in (AARC-G061).
/// The sign-in page reads it.
const IDP_HINT: &str = "aarc_idp_hint";

/// A failure that prevents the evaluation of a request: the browser gets an error page, not a redirect to the client.
#[derive(Debug, thiserror::Error)]
pub(crate) enum EndpointError {
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] RandomError),
    #[error(transparent)]
    Document(#[from] DocumentError),
}

/// The browser's next destination.
enum NextStep {
    /// Redirect to the client with an authorization code.
    RedirectWithCode(RedirectUrl),
    /// Redirect to the client with an error. `client` is known once the request has been evaluated for a user.
    RedirectWithError { url: RedirectUrl, error: authorize::AuthorizeError, client: Option<ClientId> },
    /// Redirect to one of our pages, with the request as a continuation.
    ContinueAt(String),
    /// No redirect: show an error page.
    ErrorPage(PageErrorKind),
}

/// A parsed request, and the continuation that carried it, if any.
struct ResolvedRequest {
    request: AuthorizationRequest,
    login_after_ms: Option<u64>,
    continuation: Option<String>,
    /// Whether the user has seen no page for this request yet.
    is_first_visit: bool,
}

impl ResolvedRequest {
    fn resolve(
        services: &Services,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        call: &RawParametersCall,
        source: &RequestSource,
        document: Option<&Arc<FetchedDocument>>,
    ) -> Result<Result<Self, NextStep>, AbortError> {
        let new_request = |request: AuthorizationRequest| Self {
            request: request.with_document(document.cloned()),
            login_after_ms: None,
            continuation: None,
            is_first_visit: true,
        };
        let parsed = match source {
            RequestSource::Plain(parsed) => Ok(parsed.as_ref().clone()),
            RequestSource::Signed(signed, fetched) => signed.verify(read, realm, fetched.as_ref())?,
            RequestSource::Pushed(request) => return Ok(Ok(new_request(request.as_ref().clone()))),
            RequestSource::Invalid(error) => Err(error.clone()),
            RequestSource::Continuation(text) => {
                return Ok(Self::from_continuation(read, realm, call, text, document)?
                    .ok_or(NextStep::ErrorPage(PageErrorKind::Stale)));
            }
        };
        Ok(match parsed {
            Ok(parsed) => Ok(new_request(parsed.resolve(read, realm, &services.keys)?)),
            Err(AuthorizeRequestError::Redirect(error)) => {
                Err(next_step(authorize::evaluate_error(read, realm, &error, document.map(Arc::as_ref))?))
            }
            Err(AuthorizeRequestError::Page(error)) => Err(NextStep::ErrorPage(error.into())),
        })
    }

    fn from_continuation(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        call: &RawParametersCall,
        text: &str,
        document: Option<&Arc<FetchedDocument>>,
    ) -> Result<Option<Self>, AbortError> {
        let Some(verified_token) =
            continuation::verify(read, &realm.key, ContinuationKind::Authorization, text, REQUEST_LIFETIME)?
        else {
            return Ok(None);
        };
        let request =
            authorize::resume(read, &realm.key, &verified_token.payload, call.page.pushed_request_binding().as_ref())?;
        let request = request.map(|request| request.with_document(document.cloned()));
        let login_after_ms = Some(verified_token.issued_ms);
        let continuation = Some(text.to_owned());
        let is_first_visit = call.parameters.iter().any(|(name, _)| name == FIRST_VISIT);
        Ok(request.map(|request| Self { request, login_after_ms, continuation, is_first_visit }))
    }

    /// Forwards the request to one of our pages. If it arrived in a continuation, that continuation is reused, because
    /// it records when the request was made.
    fn forward_to(
        self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        path: &'static str,
    ) -> Result<NextStep, AbortError> {
        let text = match self.continuation {
            Some(text) => text,
            None => continuation::sign(read, &realm.key, ContinuationKind::Authorization, &self.request.to_bytes())?,
        };
        // These choose only the first page, so that a user who comes back can sign in another way.
        let hint = self.request.idp_hint().filter(|_| self.is_first_visit);
        let registers = self.is_first_visit && self.request.prompts().has(Prompt::Create);
        let (path, parameter) = match (path, hint) {
            (PATH, _) if registers || hint.is_some() => (PATH, Some((FIRST_VISIT, "true"))),
            (LOGIN_PATH, Some(hint)) => (LOGIN_PATH, Some((IDP_HINT, hint))),
            (LOGIN_PATH, None) if registers => (REGISTRATION_PATH, None),
            _ => (path, None),
        };
        let mut url = url::form_urlencoded::Serializer::for_suffix(format!("{path}?{CONTINUE}={text}"), path.len() + 1);
        Ok(NextStep::ContinueAt(url.extend_pairs(parameter).finish()))
    }
}

/// Returns the next step for an evaluation that needs neither sign-in nor consent.
fn next_step(evaluation: AuthorizeDecision) -> NextStep {
    match evaluation {
        AuthorizeDecision::RedirectError { url, error } => NextStep::RedirectWithError { url, error, client: None },
        AuthorizeDecision::ErrorPage(failure) => NextStep::ErrorPage(failure.into()),
        // Unreachable: the callers handle all of these except `Grant` themselves, and never receive `Grant`.
        AuthorizeDecision::Login(_)
        | AuthorizeDecision::SecondFactor
        | AuthorizeDecision::SignAup
        | AuthorizeDecision::ClientAccessDenied(_)
        | AuthorizeDecision::Consent(_)
        | AuthorizeDecision::Grant(_) => NextStep::ErrorPage(PageErrorKind::BadRequest),
    }
}

/// Handles `GET /authorize`.
pub(crate) async fn handle_get(services: Services, call: RawParametersCall) -> Response {
    let mut browser_token = None;
    let next = match RequestSource::load(&services, &call, &mut browser_token).await {
        Ok(RequestSource::Invalid(AuthorizeRequestError::Page(failure))) => return reject(&services, &call, failure),
        Ok(source) => authorize_request(&services, &call, &source).await,
        Err(error) => Err(error),
    };
    let mut response = respond(&services, &call, next);
    // Set the cookie on an error page too: the pushed request may have been opened regardless.
    if let Some(browser_token) = browser_token.and_then(|token| cookie::PUSHED_REQUEST.set(token.reveal(), None)) {
        response.headers_mut().append(SET_COOKIE, browser_token);
    }
    response
}

async fn authorize_request(
    services: &Services,
    call: &RawParametersCall,
    source: &RequestSource,
) -> Result<NextStep, EndpointError> {
    let document = source.load_document(services, call).await?;
    let seed = CodeSeed { code: services.random()?, grant: services.random()? };
    let request = call.page.context.store_request();
    Ok(services
        .store
        .transact(&request, |tx| evaluate(services, tx, call, source, document.as_ref(), &seed))
        .await?
        .value)
}

fn evaluate(
    services: &Services,
    tx: &mut Tx<'_>,
    call: &RawParametersCall,
    source: &RequestSource,
    document: Option<&Arc<FetchedDocument>>,
    seed: &CodeSeed,
) -> Result<TxDecision<NextStep>, AbortError> {
    let Some(realm) = realm::get(tx, &call.page.realm.key)? else {
        return Ok(TxDecision::NoWrite(NextStep::ErrorPage(PageErrorKind::NotFound)));
    };
    let resolved = match ResolvedRequest::resolve(services, tx, &realm, call, source, document)? {
        Ok(resolved) => resolved,
        Err(next) => return Ok(TxDecision::NoWrite(next)),
    };
    let session = match &call.page.session {
        Some(hash) => session::validate(tx, &realm.key, hash)?.ok(),
        None => None,
    };
    let context = AuthorizeContext {
        request: &resolved.request,
        session: session.as_ref(),
        login_after_ms: resolved.login_after_ms,
    };
    let caller = call.page.caller(session.as_ref());
    let next = match authorize::approve(tx, &realm, &context, ConsentSource::Existing, seed, &caller)? {
        TxDecision::Commit(Ok(url)) => {
            if let Some(session) = &session {
                // It does not matter whether `touch` wrote anything: the code is written, so the transaction commits
                // anyway.
                let _ = session::touch(tx, &realm, session.hash())?;
            }
            return Ok(TxDecision::Commit(NextStep::RedirectWithCode(url)));
        }
        TxDecision::NoWrite(Ok(url)) => NextStep::RedirectWithCode(url),
        TxDecision::Commit(Err(needed)) | TxDecision::NoWrite(Err(needed)) => match *needed {
            AuthorizeDecision::Login(_) => resolved.forward_to(tx, &realm, LOGIN_PATH)?,
            AuthorizeDecision::SecondFactor => resolved.forward_to(tx, &realm, STEP_UP_PATH)?,
            AuthorizeDecision::SignAup => resolved.forward_to(tx, &realm, AUP_PATH)?,
            AuthorizeDecision::Consent(_) | AuthorizeDecision::ClientAccessDenied(_) => {
                resolved.forward_to(tx, &realm, CONSENT_PATH)?
            }
            AuthorizeDecision::RedirectError { url, error } => {
                NextStep::RedirectWithError { url, error, client: ClientId::parse(resolved.request.client_id()).ok() }
            }
            other => next_step(other),
        },
    };
    Ok(TxDecision::NoWrite(next))
}

/// Handles `POST /authorize` by redirecting to the same request with `GET`. A browser does not send the session cookie
/// with a cross-site form post, but does when it follows the redirect.
pub(crate) async fn handle_post(services: Services, call: RawParametersCall) -> Response {
    if let Some(query) = request_source::pushed_request_query(&call.parameters) {
        return see_other(&format!("{PATH}?{query}"));
    }
    let source = match RequestSource::load(&services, &call, &mut None).await {
        Ok(RequestSource::Invalid(AuthorizeRequestError::Page(failure))) => return reject(&services, &call, failure),
        Ok(source) => source,
        Err(error) => return respond(&services, &call, Err(error)),
    };
    let document = match source.load_document(&services, &call).await {
        Ok(document) => document,
        Err(error) => return respond(&services, &call, Err(error)),
    };
    let request = call.page.context.store_request();
    let lookup = services.store.view(&request, Freshness::Linearizable, |view| {
        let resolved =
            match ResolvedRequest::resolve(&services, view, &call.page.realm, &call, &source, document.as_ref())? {
                Ok(resolved) => resolved,
                Err(next) => return Ok(next),
            };
        // All our pages trust a continuation, so create one only for an existing client and one of its registered
        // redirect URIs.
        match authorize::resolve_redirect_uri(view, &call.page.realm, &resolved.request)? {
            Ok(_) => resolved.forward_to(view, &call.page.realm, PATH),
            Err(failure) => Ok(NextStep::ErrorPage(failure.into())),
        }
    });
    let next = lookup.await.map(|outcome| outcome.value).map_err(EndpointError::from);
    respond(&services, &call, next)
}

fn reject(services: &Services, call: &RawParametersCall, error: authorize::AuthorizePageError) -> Response {
    tracing::info!(reason = %error, "authorization request rejected");
    render_error(services, call, error.into())
}

fn respond(services: &Services, call: &RawParametersCall, next: Result<NextStep, EndpointError>) -> Response {
    match next {
        Ok(NextStep::RedirectWithCode(url)) => redirect_to_client(services.page_renderer.as_ref(), &call.page, &url),
        Ok(NextStep::RedirectWithError { url, error, client }) => {
            if let Some(decision) = error.find_rule_decision() {
                services.record_rule_denial(&call.page.realm.key, decision, client, call.page.context.client_ip());
            }
            tracing::info!(reason = %error, error = error.code(), "authorization request rejected");
            redirect_to_client(services.page_renderer.as_ref(), &call.page, &url)
        }
        Ok(NextStep::ContinueAt(url)) => see_other(&url),
        Ok(NextStep::ErrorPage(failure)) => {
            tracing::info!(reason = failure.name(), "authorization request rejected");
            if let PageErrorKind::ClientDocument(error) = failure {
                tracing::info!(reason = %error, "client metadata document rejected");
            }
            if failure == PageErrorKind::UnknownRedirectUri {
                log_unregistered_redirect_uri(&call.parameters);
            }
            render_error(services, call, failure)
        }
        Err(EndpointError::Document(error)) => render_error(services, call, PageErrorKind::ClientDocument(error)),
        Err(EndpointError::Random(_)) => render_error(services, call, PageErrorKind::Unavailable),
        Err(EndpointError::Store(error)) => {
            let page = call.page.error_page(PageErrorKind::Unavailable).with_store_error(error);
            render_error_page(services.page_renderer.as_ref(), &page)
        }
    }
}

/// Logs the client ID and redirect URI as they were sent; an operator finds them by the reference on the error page.
/// The page shows neither, since anyone may have crafted the link that led to it. The URI's query and fragment are
/// logged as `?...`: if an application sends the URL of its current page, they may contain a code.
fn log_unregistered_redirect_uri(parameters: &[(String, String)]) {
    let loggable_param = |name: &str| {
        let value = parameters.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_str());
        let value = value.unwrap_or_default();
        let end = value.find(['?', '#']);
        let (base, rest) = end.map_or((value, ""), |end| (value.get(..end).unwrap_or_default(), "?..."));
        base.chars().take(MAX_LOGGED_CHARS).chain(rest.chars()).collect::<String>()
    };
    let client_id = loggable_param("client_id");
    let redirect_uri = loggable_param("redirect_uri");
    tracing::info!(
        reason = "unregistered redirect URI",
        client_id,
        redirect_uri,
        "the redirect URI is not registered for this client"
    );
}

fn render_error(services: &Services, call: &RawParametersCall, error: PageErrorKind) -> Response {
    render_error_page(services.page_renderer.as_ref(), &call.page.error_page(error))
}

/// Returns a 303 redirect, which the browser follows with `GET` without resending the posted form (RFC 9700 §4.12).
fn see_other(url: &str) -> Response {
    // Our own URLs are visible ASCII.
    HeaderValue::from_str(url).map_or_else(
        |_| StatusCode::BAD_REQUEST.into_response(),
        |url| (StatusCode::SEE_OTHER, [(LOCATION, url)]).into_response(),
    )
}
