//! The pages that both SAML roles need: as service provider towards IdPs, and as identity provider towards
//! applications.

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

/// Generates an ID for an outgoing SAML message.
pub(crate) fn fresh_id(visit: &Visit) -> Result<String, PageError> {
    Ok(format!("_{}", OpaqueToken::from_random(&visit.random()?).reveal()))
}

/// Renders the error page for a rejected message. The reason is in English, since the sender's administrators have to
/// act on it.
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

/// Sends the browser to the logout URL of the party with this name, and stores `kept` in a cookie until it returns.
/// This is a page with a `Refresh` header, not a redirect, because browsers do not let our forms redirect to other
/// sites.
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
