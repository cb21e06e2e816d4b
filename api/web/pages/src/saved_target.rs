//! Keeps a user's destination in a cookie while they register or reset their password, because emailed links do not
//! carry it.

use axum::response::Response;
use http::HeaderValue;
use http::header::SET_COOKIE;
use raft_store_core::{AbortError, Freshness, Read};
use woad_http::cookie;
use woad_identity::protocols::oauth::authorize::REQUEST_LIFETIME;

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::return_target::ReturnTarget;

/// Browsers store at most 4096 bytes per cookie.
const MAX_CONTINUATION_BYTES: usize = 4000;

/// Makes a response save a continuation, unless it is empty or too long.
pub(crate) fn save(mut response: Response, continuation: &str) -> Response {
    if (1..=MAX_CONTINUATION_BYTES).contains(&continuation.len()) {
        let cookie = cookie::RETURN_TARGET.set(continuation, Some(REQUEST_LIFETIME));
        response.headers_mut().extend(cookie.map(|cookie| (SET_COOKIE, cookie)));
    }
    response
}

/// Returns the destination in the page's URL or else the saved one, if it is still valid.
pub(crate) fn load(page_request: &PageRequest, read: &dyn Read) -> Result<Option<ReturnTarget>, AbortError> {
    let call = &page_request.call;
    let continuation = call.query.get("continue").or_else(|| call.cookie(cookie::RETURN_TARGET));
    continuation.map_or(Ok(None), |continuation| ReturnTarget::open(read, &call.realm, continuation))
}

/// Switches to the language that the destination's client asked for.
pub(crate) async fn apply_language(page_request: &mut PageRequest) -> Result<(), PageError> {
    let target = page_request.view(Freshness::Local, |view| load(page_request, view)).await?;
    page_request.set_language(target.as_ref().and_then(ReturnTarget::ui_locales));
    Ok(())
}

/// Returns the URL of the sign-in page that leads on to the destination.
pub(crate) async fn sign_in_url(page_request: &PageRequest) -> Result<String, PageError> {
    let target = page_request.view(Freshness::Local, |view| load(page_request, view)).await?;
    Ok(target.as_ref().map_or_else(|| "/login".to_owned(), ReturnTarget::login_url))
}

/// Returns the continuation of the destination that [`load`] finds; empty if there is none.
pub(crate) fn load_continuation(page_request: &PageRequest, read: &dyn Read) -> Result<String, AbortError> {
    Ok(load(page_request, read)?.map_or_default(|target| target.continuation().to_owned()))
}

/// Returns the header that clears the cookie, if the user is now being sent to the saved destination.
pub(crate) fn clear_if_reached(page_request: &PageRequest, target: &ReturnTarget) -> Option<HeaderValue> {
    cookie::RETURN_TARGET
        .clear()
        .filter(|_| page_request.call.cookie(cookie::RETURN_TARGET) == Some(target.continuation()))
}
