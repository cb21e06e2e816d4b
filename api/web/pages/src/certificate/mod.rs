//! Browser client certificates: `/login/certificate` signs in with one, and `/account/certificate` links one to an
//! account.
//!
//! Browsers are asked for a certificate on a dedicated port, and then send it with every request to that port.
//! Following a link to these pages therefore changes nothing: they show the certificate, and only their form acts on
//! it. Afterwards the user returns to the port they came from. Cookies apply to all ports of a host, so the session is
//! the same.

mod link;
mod presented;
mod sign_in;
mod tls_port;
mod unlink;

pub(crate) use link::{show as show_link, submit as link};
pub(crate) use presented::browser_certificate;
pub(crate) use sign_in::{show as show_sign_in, submit as sign_in};
pub(crate) use tls_port::certificate_host;
pub(crate) use unlink::unlink;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_identity::users::user::CertificateIdentity;
use woad_ui::menu::Menu;

use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::PageRequest;
use crate::time_format::{self, FormattedTime};
use presented::CertificateRejection;
use tls_port::ReturnHost;

#[derive(Template)]
#[template(path = "certificate.html")]
struct CertificatePage {
    layout: PageLayout,
    title: String,
    error: Option<CertificateRejection>,
    certificate: Option<CertificateView>,
    prompt: String,
    submit: String,
    csrf: String,
    from: Option<String>,
    continuation: Option<String>,
    /// The URL and label of an alternative link.
    alternative_link: (String, String),
}

/// A certificate in human-readable form.
struct CertificateView {
    subject: String,
    issuer: String,
    expires_on: Option<FormattedTime>,
}

/// The texts that a page shows along with the certificate.
struct CertificatePageText {
    title: &'static str,
    /// The description of what the form does.
    prompt: String,
    submit: &'static str,
    alternative_link: (String, &'static str),
}

/// Renders the page, with a form unless there is an error. It has the navigation menu if a user is signed in, unless
/// they came from another port: the menu's links would keep them on this port, where their browser presents its
/// certificate every time.
async fn render(
    page_request: &PageRequest,
    origin: &ReturnHost,
    menu: Option<Menu>,
    continuation: Option<&str>,
    certificate_result: Result<&CertificateIdentity, (StatusCode, CertificateRejection)>,
    text: CertificatePageText,
) -> Result<Response, PageError> {
    let lang = page_request.lang;
    let binding = page_request.bind_csrf().await?;
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let (status, certificate, rejection) = match certificate_result {
        Ok(certificate) => (StatusCode::OK, Some(certificate), None),
        Err((status, rejection)) => (status, None, Some(rejection)),
    };
    let template = CertificatePage {
        layout: PageLayout { failed: rejection.is_some(), menu, ..layout },
        title: lang.text(text.title),
        error: rejection,
        certificate: certificate.map(|certificate| CertificateView {
            subject: certificate.subject.to_openssl_form(),
            issuer: certificate.issuer.to_openssl_form(),
            expires_on: certificate
                .not_after()
                .map(|not_after| time_format::format_date(lang, not_after.saturating_mul(1000))),
        }),
        prompt: text.prompt,
        submit: lang.text(text.submit),
        csrf: binding.token,
        from: origin.from.as_ref().map(|from| from.as_str().to_owned()),
        continuation: continuation.map(str::to_owned),
        alternative_link: (text.alternative_link.0, lang.text(text.alternative_link.1)),
    };
    if template.layout.menu.is_some() {
        return Ok(page::render_console(status, &template));
    }
    // The response to the form redirects to another port, which browsers treat as another site here.
    let mut response = page::render_redirecting(status, &template, origin.from.is_some() || continuation.is_some());
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
