//! `GET /register`: the registration form.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;

use super::render;
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::language_switcher;
use crate::message::{self, PageMessage};
use crate::page_request::PageRequest;

/// Shows the form or, after it has been submitted, the next steps.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language_switcher::handle_switch(&call) {
        return Ok(switched);
    }
    let page_request = PageRequest::new(services, call);
    if page_request.call.query.get("done") != Some("sent") {
        return render(&page_request, StatusCode::OK, None, FormErrors::empty()).await;
    }
    let lang = page_request.lang;
    let paragraphs = ["register-sent", "register-sent-nothing"].map(|key| plain(&lang.text(key)));
    let message = PageMessage { title: lang.text("register-sent-title"), text: paragraphs.into(), next: None };
    message::render(&page_request, StatusCode::OK, message).await
}
