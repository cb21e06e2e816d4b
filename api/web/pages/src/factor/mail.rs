//! `/login/factor/mail`: where a second factor is required, users must open a link sent by email before they add their
//! first one.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;
use woad_enrolment::first_factor::{self, NotMailed};
use woad_http::page::PageCall;
use woad_http::{Services, cookie};
use woad_identity::obstacle::Obstacle;
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::pending;
use woad_identity::signin::Progress;
use woad_ui::message::{self, Message};

use super::waiting::{Waiting, realm_of};
use crate::error::PageError;
use crate::html::{around, plain};
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{login, page};

#[derive(Template)]
#[template(path = "factor_mail.html")]
struct MailTemplate {
    shell: Shell,
    words: Safe<String>,
    refusal: Option<String>,
    sent: bool,
    csrf: String,
}

/// Renders the page. It does not show the email address, because the user has so far presented only a password.
pub(super) async fn draw(
    visit: &Visit,
    waiting: &Waiting,
    (status, refusal): (StatusCode, Option<String>),
) -> Result<Response, PageError> {
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = MailTemplate {
        words: around(visit.lang, "factor-required-words", "user", &waiting.pending.user.row.user_name),
        refusal,
        sent: visit.call.query.has("sent"),
        csrf: visit.bind_to(&waiting.token).await?.proof,
        shell: Shell { failed: !status.is_success(), ..shell },
    };
    Ok(page::show(status, &template))
}

/// Handles `POST /login/factor/mail`.
pub(crate) async fn send(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut visit = Visit::new(services, call);
    let waiting = Waiting::at(&mut visit, Obstacle::FactorMissing).await?;
    if !waiting.is_own_form(&visit).await? {
        return draw(&visit, &waiting, (StatusCode::FORBIDDEN, Some(visit.lang.text("shell-expired")))).await;
    }
    let (random, caller) = (visit.random()?, visit.call.caller(None));
    let done = visit.transact(|tx| {
        let realm = realm_of(&visit, tx)?;
        first_factor::mail(tx, &realm, &waiting.token, random, &caller)
    });
    let (status, key) = match done.await? {
        Ok(()) | Err(NotMailed::NoPending) => return Ok(page::see_other("/login/factor/new?sent=true")),
        Err(NotMailed::TooMany) => (StatusCode::TOO_MANY_REQUESTS, "factor-mail-too-many"),
        Err(NotMailed::TryLater) => (StatusCode::CONFLICT, "factor-mail-failed"),
    };
    draw(&visit, &waiting, (status, Some(visit.lang.text(key)))).await
}

/// Handles `GET /login/factor/mail/{secret}`. Opening the link can take effect immediately, because an email scanner
/// lacks the sign-in cookie.
pub(crate) async fn open(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let secret = visit.call.path.first().map(String::as_str).unwrap_or_default();
    let next = OpaqueToken::from_random(&visit.random()?);
    if let Some(token) = visit.call.cookie(cookie::SIGN_IN).and_then(TokenHash::of_presented) {
        let opened = visit.transact(|tx| {
            let realm = realm_of(&visit, tx)?;
            pending::open_mail(tx, &realm, &token, secret, next.hash())
        });
        if opened.await?.is_ok() {
            return Ok(login::go_on(&visit, &next, &Progress::Missing(Obstacle::FactorMissing), None, str::to_owned));
        }
    }
    let lang = visit.lang;
    let message = Message {
        title: lang.text("factor-add"),
        words: vec![plain(&lang.text("factor-mail-elsewhere"))],
        onwards: Some(("/login".to_owned(), lang.text("login-title"))),
    };
    message::show(&visit, StatusCode::GONE, message).await
}
