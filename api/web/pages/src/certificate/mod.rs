//! Browser client certificates: `/login/certificate` signs in with one, and `/account/certificate` links one to an
//! account.
//!
//! Browsers are asked for a certificate on a dedicated port, and then send it with every request to that port.
//! Following a link to these pages therefore changes nothing: they show the certificate, and only their form acts on
//! it. Afterwards the user returns to the port they came from. Cookies apply to all ports of a host, so the session is
//! the same.

mod entrance;
mod link;
mod presented;
mod sign_in;
mod unlink;

pub(crate) use entrance::offered;
pub(crate) use link::{show as show_link, submit as link};
pub(crate) use presented::own;
pub(crate) use sign_in::{show as show_sign_in, submit as sign_in};
pub(crate) use unlink::unlink;

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::Freshness;
use woad_identity::user::CertificateIdentity;
use woad_ui::menu::Menu;

use crate::error::PageError;
use crate::moment::{self, Moment};
use crate::page;
use crate::shell::Shell;
use crate::visit::Visit;
use entrance::Place;
use presented::Refusal;

#[derive(Template)]
#[template(path = "certificate.html")]
struct CertificateTemplate {
    shell: Shell,
    title: String,
    refusal: Option<Refusal>,
    certificate: Option<Shown>,
    question: String,
    submit: String,
    csrf: String,
    from: Option<String>,
    continuation: Option<String>,
    /// The URL and label of an alternative link.
    other: (String, String),
}

/// A certificate in human-readable form.
struct Shown {
    subject: String,
    issuer: String,
    ends: Option<Moment>,
}

/// The texts that a page shows along with the certificate.
struct Words {
    title: &'static str,
    /// The description of what the form does.
    question: String,
    submit: &'static str,
    other: (String, &'static str),
}

/// Renders the page, with a form unless there is an error. It has the navigation menu if a user is signed in, unless
/// they came from another port: the menu's links would keep them on this port, where their browser presents its
/// certificate every time.
async fn draw(
    visit: &Visit,
    place: &Place,
    menu: Option<Menu>,
    continuation: Option<&str>,
    found: Result<&CertificateIdentity, (StatusCode, Refusal)>,
    words: Words,
) -> Result<Response, PageError> {
    let lang = visit.lang;
    let binding = visit.bind().await?;
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let (status, certificate, refusal) = match found {
        Ok(certificate) => (StatusCode::OK, Some(certificate), None),
        Err((status, refusal)) => (status, None, Some(refusal)),
    };
    let template = CertificateTemplate {
        shell: Shell { failed: refusal.is_some(), menu, ..shell },
        title: lang.text(words.title),
        refusal,
        certificate: certificate.map(|certificate| Shown {
            subject: certificate.subject.readable(),
            issuer: certificate.issuer.readable(),
            ends: certificate.ends().map(|at| moment::day(lang, at.saturating_mul(1000))),
        }),
        question: words.question,
        submit: lang.text(words.submit),
        csrf: binding.proof,
        from: place.from.as_ref().map(|from| from.as_str().to_owned()),
        continuation: continuation.map(str::to_owned),
        other: (words.other.0, lang.text(words.other.1)),
    };
    if template.shell.menu.is_some() {
        return Ok(page::show_console(status, &template));
    }
    // The response to the form redirects to another port, which browsers treat as another site here.
    let mut response = page::show_leading(status, &template, place.from.is_some() || continuation.is_some());
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
