//! The pages that both SAML roles need: as service provider towards IdPs, and as identity provider towards
//! applications.

use askama::filters::Safe;
use axum::response::Response;
use http::header::{REFRESH, SET_COOKIE};
use http::{HeaderValue, StatusCode};
use woad_http::cookie;
use woad_identity::opaque_token::OpaqueToken;
use woad_identity_sources::saml_sp::{IdpSummary, SamlIdp};
use woad_ui::i18n::Lang;
use woad_ui::urls;

use crate::error::PageError;
use crate::html::{escape_text, message_with_link, message_with_text, plain};
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;

pub(crate) const SIGNED_OUT_URL: &str = "/login?done=logout";

/// Generates an ID for an outgoing SAML message.
pub(crate) fn generate_message_id(page_request: &PageRequest) -> Result<String, PageError> {
    Ok(format!("_{}", OpaqueToken::from_random(&page_request.random()?).reveal()))
}

/// The content of the error page for a rejected message.
pub(crate) struct RejectionDetails {
    /// The reason in English, since the sender's administrators have to act on it.
    pub(crate) reason: String,
    pub(crate) is_malformed: bool,
    /// The sentence that names the sender, if that is a known IdP.
    pub(crate) sender: Option<Safe<String>>,
}

/// Names an IdP, with a link to its help page if it has one (`SAML2Int` SDP-SP12).
pub(crate) fn describe_idp(lang: Lang, idp: &SamlIdp) -> Safe<String> {
    let summary = IdpSummary::from_idp(idp);
    match idp.error_url.as_str() {
        "" => message_with_text(lang, "saml-institution", "name", summary.name(lang.tag())),
        url => message_with_link(lang, "saml-institution-help", "name", url, summary.name(lang.tag())),
    }
}

/// Renders the error page for a rejected message. The page links to the sign-in page for `continuation`.
pub(crate) async fn render_rejection(
    page_request: &PageRequest,
    [title_key, message_key]: [&str; 2],
    RejectionDetails { reason, is_malformed, sender }: RejectionDetails,
    continuation: &str,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let message = PageMessage {
        title: lang.text(title_key),
        text: [plain(&lang.text(message_key)), Safe(format!("<code lang=\"en\">{}</code>", escape_text(&reason)))]
            .into_iter()
            .chain(sender)
            .collect(),
        next: Some((urls::build("/login", &[("continue", continuation)]), lang.text("login-title"))),
    };
    message::render(page_request, if is_malformed { StatusCode::BAD_REQUEST } else { StatusCode::FORBIDDEN }, message)
        .await
}

/// Sends the browser to the logout URL of the party with this name, and stores `cookie_value` in a cookie until it
/// returns. This is a page with a `Refresh` header, not a redirect, because browsers do not let our forms redirect to
/// other sites.
pub(crate) async fn render_external_logout(
    page_request: &PageRequest,
    name: &str,
    url: String,
    cookie_value: &str,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let refresh = HeaderValue::from_str(&format!("0; url={url}"));
    let message = PageMessage {
        title: lang.text("saml-leaving-title"),
        text: vec![message_with_text(lang, "saml-leaving", "provider", name)],
        next: Some((url, lang.text("saml-leaving-onwards"))),
    };
    let mut response = message::render(page_request, StatusCode::OK, message).await?;
    response.headers_mut().extend(refresh.map(|refresh| (REFRESH, refresh)));
    response.headers_mut().extend(cookie::UPSTREAM_LOGIN.set(cookie_value, None).map(|cookie| (SET_COOKIE, cookie)));
    Ok(response)
}
