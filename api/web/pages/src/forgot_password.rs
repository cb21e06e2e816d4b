//! `/forgotten`: a user identifies their account and receives an email with a link for choosing a new password.
//!
//! The response is the same whether or not the account exists.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use http::header::SET_COOKIE;
use raft_store_core::{Freshness, TxDecision};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::forgotten_password::{self, MAX_ACCOUNTS};
use woad_http::Services;
use woad_http::page::{PageCall, PageErrorKind};
use woad_identity::realms::realm;
use woad_identity::text;
use woad_ui::urls;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::input::FormInput;
use crate::layout::PageLayout;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::{language_switcher, layout, page, saved_target, support};

/// The form field, and the query parameter that prefills it.
const LOGIN: &str = "username";

#[derive(Template)]
#[template(path = "forgot_password.html")]
struct ForgotPasswordPage {
    layout: PageLayout,
    error: Option<String>,
    errors: FormErrors,
    csrf: String,
    login: FormInput,
    sign_in_url: String,
}

/// Returns the page's URL with this username prefilled, or `None` if passwords cannot be reset by email.
pub(crate) fn page_url(page_request: &PageRequest, username: &str, continuation: &str) -> Option<String> {
    let url = urls::build("/forgotten", &[(LOGIN, username), ("continue", continuation)]);
    forgotten_password::is_available(&page_request.call.realm.row, page_request.services.has_mail_server).then_some(url)
}

async fn render(
    page_request: &PageRequest,
    username: &str,
    status: StatusCode,
    error: Option<String>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let binding = page_request.bind_csrf().await?;
    let layout = page_request.view(Freshness::Local, |view| page_request.layout(view)).await?;
    let template = ForgotPasswordPage {
        sign_in_url: saved_target::sign_in_url(page_request).await?,
        error,
        errors,
        csrf: binding.token,
        login: FormInput {
            value: username.to_owned(),
            max_length: 320,
            ..FormInput::single_line(LOGIN, page_request.lang.text("login-username"), "username")
        },
        layout: PageLayout { failed: !status.is_success(), ..layout },
    };
    let mut response = page::render(status, &template);
    if let Some(cookie) = binding.cookie {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Ok(response)
}

/// Handles `GET /forgotten`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let lang = page_request.lang;
    let realm = &page_request.call.realm;
    if !forgotten_password::is_available(&realm.row, page_request.services.has_mail_server) {
        return Err(page_request.fail(PageErrorKind::NotFound));
    }
    if !page_request.call.query.has("done") {
        let username = text::trim(page_request.call.query.get(LOGIN).unwrap_or_default());
        let response = render(&page_request, username, StatusCode::OK, None, FormErrors::empty()).await?;
        return Ok(saved_target::save(response, page_request.call.query.get("continue").unwrap_or_default()));
    }
    let organisation = layout::organisation_name(realm);
    let no_email_hint =
        support::contact_message(lang, &realm.row, &organisation, "forgotten-none", "forgotten-none-general");
    let message = PageMessage {
        title: lang.text("forgotten-sent-title"),
        text: vec![plain(&lang.text("forgotten-sent")), no_email_hint],
        next: Some((saved_target::sign_in_url(&page_request).await?, lang.text("login-title"))),
    };
    message::render(&page_request, StatusCode::OK, message).await
}

/// Handles `POST /forgotten`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    let lang = page_request.lang;
    let username = text::trim(page_request.call.form.get(LOGIN).unwrap_or_default());
    if !page_request.view(Freshness::Local, |view| page_request.call.has_valid_csrf(view)).await? {
        let error = Some(lang.text("forgotten-expired"));
        return render(&page_request, username, StatusCode::FORBIDDEN, error, FormErrors::empty()).await;
    }
    if username.is_empty() {
        let errors = FormErrors::single(LOGIN, lang.text("login-need-username"));
        return render(&page_request, username, StatusCode::BAD_REQUEST, None, errors).await;
    }
    let mut randomness = Vec::with_capacity(MAX_ACCOUNTS);
    while randomness.len() < MAX_ACCOUNTS {
        randomness.push(LinkRandomness::new(page_request.random()?, page_request.random()?));
    }
    let ip = page_request.call.context.client_ip();
    let caller = page_request.call.caller(None);
    let result = page_request.transact(|tx| {
        let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else { return Ok(TxDecision::NoWrite(Ok(()))) };
        forgotten_password::request_reset(
            tx,
            &realm,
            page_request.services.has_mail_server,
            forgotten_password::ResetRequest { login: username, client_ip: ip, language: lang.tag() },
            &randomness,
            &caller,
        )
    });
    if result.await?.is_err() {
        let error = Some(lang.text("common-busy"));
        return render(&page_request, username, StatusCode::SERVICE_UNAVAILABLE, error, FormErrors::empty()).await;
    }
    Ok(page::see_other("/forgotten?done=sent"))
}
