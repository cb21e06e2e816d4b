//! The certificate of a browser: `/login/certificate` signs in with it, `/account/certificate` links it to an account.
//!
//! Browsers are asked for a certificate at a port of its own, and then send it with every request there. So nothing happens
//! by a link to these pages: they show the certificate, and a form of theirs acts. Afterwards the person returns to the port
//! they came from. Cookies belong to a host with all its ports, so the session is the same.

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
    /// Where else the person can go, and what that is called.
    other: (String, String),
}

/// A certificate as people read it.
struct Shown {
    subject: String,
    issuer: String,
    ends: Option<Moment>,
}

/// What a page says beside the certificate.
struct Words {
    title: &'static str,
    /// What the form does.
    question: String,
    submit: &'static str,
    other: (String, &'static str),
}

/// The page, with a form unless something is refused. It has the navigation if somebody is signed in, but for those who came here
/// from another port: links would keep them at this one, where their browser shows its certificate each time.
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
    // The answer to the form leads to another port, which browsers take for another site here.
    let mut response = page::show_leading(status, &template, place.from.is_some() || continuation.is_some());
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}
