//! `/forgotten`: a user identifies their account and receives an email with a link for choosing a new password.
//!
//! The response is the same whether or not the account exists.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, TxDecision};
use url::form_urlencoded::Serializer;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::forgotten_password::{self, MAX_ACCOUNTS};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::realms::realm::{self, Realm};
use woad_identity::text;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::input::FormInput;
use crate::layout::PageLayout;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::{language, layout, page, support};

/// The form field, and the query parameter that prefills it.
const LOGIN: &str = "username";

#[derive(Template)]
#[template(path = "forgot_password.html")]
struct ForgotPasswordPage {
    shell: PageLayout,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    login: FormInput,
}

/// Returns the page's URL with this username prefilled, or `None` if the realm sends no email.
pub(crate) fn page_url(realm: &Realm, username: &str) -> Option<String> {
    let login_query = || Serializer::new(String::new()).append_pair(LOGIN, username).finish();
    let url = if username.is_empty() { "/forgotten".to_owned() } else { format!("/forgotten?{}", login_query()) };
    forgotten_password::is_available(realm).then_some(url)
}

async fn render(
    visit: &PageRequest,
    username: &str,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let binding = visit.bind_csrf().await?;
    let shell = visit.view(Freshness::Local, |view| visit.layout(view)).await?;
    let template = ForgotPasswordPage {
        error,
        errors,
        csrf: binding.token,
        login: FormInput {
            value: username.to_owned(),
            max: 320,
            ..FormInput::single_line(LOGIN, visit.lang.text("login-username"), "username")
        },
        shell: PageLayout { failed: !status.is_success(), ..shell },
    };
    let mut response = page::render(status, &template);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /forgotten`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::handle_switch(&call) {
        return Ok(switched);
    }
    let visit = PageRequest::new(services, call);
    let lang = visit.lang;
    let realm = &visit.call.realm;
    if !forgotten_password::is_available(&realm.row) {
        return Err(visit.fail(PageErrorKind::NotFound));
    }
    if !visit.call.query.has("done") {
        let username = text::trim(visit.call.query.get(LOGIN).unwrap_or_default());
        return render(&visit, username, StatusCode::OK, None, FormErrors::empty()).await;
    }
    let organisation = layout::organisation_name(realm);
    let no_email_hint =
        support::contact_message(lang, &realm.row, &organisation, "forgotten-none", "forgotten-none-general");
    let message = PageMessage {
        title: lang.text("forgotten-sent-title"),
        text: vec![plain(&lang.text("forgotten-sent")), no_email_hint],
        next: None,
    };
    message::render(&visit, StatusCode::OK, message).await
}

/// Handles `POST /forgotten`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visit = PageRequest::new(services, call);
    let lang = visit.lang;
    let username = text::trim(visit.call.form.get(LOGIN).unwrap_or_default());
    if !visit.view(Freshness::Local, |view| visit.call.has_valid_csrf(view)).await? {
        let error = Some(lang.text("forgotten-expired"));
        return render(&visit, username, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    if username.is_empty() {
        let errors = FormErrors::single(LOGIN, lang.text("login-need-username"));
        return render(&visit, username, StatusCode::BAD_REQUEST, None, errors).await;
    }
    let mut randomness = Vec::with_capacity(MAX_ACCOUNTS);
    while randomness.len() < MAX_ACCOUNTS {
        randomness.push(LinkRandomness::new(visit.random()?, visit.random()?));
    }
    let ip = visit.call.context.client_ip();
    let caller = visit.call.caller(None);
    let result = visit.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(Ok(()))) };
        forgotten_password::request_reset(tx, &realm, username, ip, &randomness, &caller)
    });
    if result.await?.is_err() {
        let error = Some(lang.text("shell-busy"));
        return render(&visit, username, StatusCode::SERVICE_UNAVAILABLE, error, FormErrors::empty()).await;
    }
    Ok(page::see_other("/forgotten?done=sent"))
}
