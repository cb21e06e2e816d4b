//! `/forgotten`: a user identifies their account and receives an email with a link for choosing a new password.
//!
//! The response is the same whether or not the account exists.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, TxDecision};
use url::form_urlencoded::Serializer;
use woad_enrolment::forgotten_password::{self, MAX_ACCOUNTS};
use woad_enrolment::letter::Fresh;
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::realm::{self, Realm};
use woad_identity::text;

use crate::error::PageError;
use crate::faults::Faults;
use crate::html::plain;
use crate::input::Input;
use crate::message::{self, Message};
use crate::shell::Shell;
use crate::visit::Visit;
use crate::{language, page, shell, support};

/// The form field, and the query parameter that prefills it.
const LOGIN: &str = "username";

#[derive(Template)]
#[template(path = "forgotten.html")]
struct ForgottenTemplate {
    shell: Shell,
    refusal: Option<String>,
    faults: Faults,
    csrf: String,
    login: Input,
}

/// Returns the page's URL with this username prefilled, or `None` if the realm sends no email.
pub(crate) fn offered(realm: &Realm, username: &str) -> Option<String> {
    let query = || Serializer::new(String::new()).append_pair(LOGIN, username).finish();
    let address = if username.is_empty() { "/forgotten".to_owned() } else { format!("/forgotten?{}", query()) };
    forgotten_password::is_offered(realm).then_some(address)
}

async fn draw(
    visit: &Visit,
    username: &str,
    (status, refusal): (StatusCode, Option<String>),
    faults: Faults,
) -> Result<Response, PageError> {
    let binding = visit.bind().await?;
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    let template = ForgottenTemplate {
        refusal,
        faults,
        csrf: binding.proof,
        login: Input {
            value: username.to_owned(),
            max: 320,
            ..Input::line(LOGIN, visit.lang.text("login-username"), "username")
        },
        shell: Shell { failed: !status.is_success(), ..shell },
    };
    let mut response = page::show(status, &template);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /forgotten`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    let (lang, realm) = (visit.lang, &visit.call.realm);
    if !forgotten_password::is_offered(&realm.row) {
        return Err(visit.fail(PageFault::NotFound));
    }
    if !visit.call.query.has("done") {
        let username = text::trimmed(visit.call.query.get(LOGIN).unwrap_or_default());
        return draw(&visit, username, (StatusCode::OK, None), Faults::none()).await;
    }
    let organisation = shell::organisation(realm);
    let none_came = support::ask(lang, &realm.row, &organisation, "forgotten-none", "forgotten-none-general");
    let message = Message {
        title: lang.text("forgotten-sent-title"),
        words: vec![plain(&lang.text("forgotten-sent")), none_came],
        onwards: None,
    };
    message::show(&visit, StatusCode::OK, message).await
}

/// Handles `POST /forgotten`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let lang = visit.lang;
    let username = text::trimmed(visit.call.form.get(LOGIN).unwrap_or_default());
    if !visit.view(Freshness::Local, |view| visit.call.is_own_form(view)).await? {
        let refusal = Some(lang.text("forgotten-expired"));
        return draw(&visit, username, (StatusCode::FORBIDDEN, refusal), Faults::none()).await;
    }
    if username.is_empty() {
        let faults = Faults::one(LOGIN, lang.text("login-need-username"));
        return draw(&visit, username, (StatusCode::BAD_REQUEST, None), faults).await;
    }
    let mut fresh = Vec::with_capacity(MAX_ACCOUNTS);
    while fresh.len() < MAX_ACCOUNTS {
        fresh.push(Fresh::new(visit.random()?, visit.random()?));
    }
    let (from, caller) = (visit.call.context.client(), visit.call.caller(None));
    let asked = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(Ok(()))) };
        forgotten_password::ask(tx, &realm, username, from, &fresh, &caller)
    });
    if asked.await?.is_err() {
        let refusal = Some(lang.text("shell-busy"));
        return draw(&visit, username, (StatusCode::SERVICE_UNAVAILABLE, refusal), Faults::none()).await;
    }
    Ok(page::see_other("/forgotten?done=sent"))
}
