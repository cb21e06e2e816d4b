//! The pages that SAML needs on both sides, towards institutes and towards applications.

use askama::filters::Safe;
use axum::response::Response;
use http::header::{REFRESH, SET_COOKIE};
use http::{HeaderValue, StatusCode};
use woad_http::cookie;
use woad_identity::opaque::OpaqueToken;

use crate::error::PageError;
use crate::html::{around, escaped, plain};
use crate::message::{self, Message};
use crate::visit::Visit;

pub(crate) const SIGNED_OUT: &str = "/login?done=logout";

/// An id for a message of ours.
pub(crate) fn fresh_id(visit: &Visit) -> Result<String, PageError> {
    Ok(format!("_{}", OpaqueToken::from_random(&visit.random()?).reveal()))
}

/// Says that a message counts for nothing. The reason is in English, since it is its sender's administrators who have to act on it.
pub(crate) async fn refused(
    visit: &Visit,
    words: &str,
    reason: &str,
    is_malformed: bool,
) -> Result<Response, PageError> {
    let lang = visit.lang;
    let message = Message {
        title: lang.text("saml-refused-title"),
        words: vec![plain(&lang.text(words)), Safe(format!("<code lang=\"en\">{}</code>", escaped(reason)))],
        onwards: Some(("/login".to_owned(), lang.text("login-title"))),
    };
    message::show(visit, if is_malformed { StatusCode::BAD_REQUEST } else { StatusCode::FORBIDDEN }, message).await
}

/// Leads to the address at which somebody is signed out of something with this name, and has the browser keep a text until it comes
/// back. It is no redirect, since browsers let our forms lead nowhere else.
pub(crate) async fn leave(visit: &Visit, (name, address): (&str, String), kept: &str) -> Result<Response, PageError> {
    let (lang, refresh) = (visit.lang, HeaderValue::from_str(&format!("0; url={address}")));
    let message = Message {
        title: lang.text("saml-leaving-title"),
        words: vec![around(lang, "saml-leaving", "provider", name)],
        onwards: Some((address, lang.text("saml-leaving-onwards"))),
    };
    let mut response = message::show(visit, StatusCode::OK, message).await?;
    response.headers_mut().extend(refresh.map(|refresh| (REFRESH, refresh)));
    response.headers_mut().extend(cookie::DEPARTURE.set(kept, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}
