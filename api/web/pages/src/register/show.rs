//! `GET /register`: the registration form.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;

use super::{providers, render};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;
use crate::{language_switcher, saved_target};

/// Shows the form or, after it has been submitted, the next steps.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let mut page_request = PageRequest::new(services, call);
    saved_target::apply_language(&mut page_request).await?;
    if let Some(reloaded) = providers::handle_discard(&page_request) {
        return Ok(reloaded);
    }
    if page_request.call.query.get("done") != Some("sent") {
        let response = render(&page_request, StatusCode::OK, None, FormErrors::empty()).await?;
        return Ok(saved_target::save(response, page_request.call.query.get("continue").unwrap_or_default()));
    }
    let lang = page_request.lang;
    let paragraphs = ["register-sent", "register-sent-nothing"].map(|key| plain(&lang.text(key)));
    let message = PageMessage {
        title: lang.text("register-sent-title"),
        text: paragraphs.into(),
        next: Some(("/register".to_owned(), lang.text("register-again"))),
    };
    message::render(&page_request, StatusCode::OK, message).await
}
