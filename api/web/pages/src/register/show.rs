//! `GET /register`.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::PageCall;

use super::draw;
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::plain;
use crate::language;
use crate::message::{self, Message};
use crate::visit::Visit;

/// Shows the form or, after it has been submitted, the next steps.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    if let Some(switched) = language::switched(&call) {
        return Ok(switched);
    }
    let visit = Visit::new(services, call);
    if visit.call.query.get("done") != Some("sent") {
        return draw(&visit, (StatusCode::OK, None), Faults::none()).await;
    }
    let lang = visit.lang;
    let words = ["register-sent", "register-sent-nothing"].map(|key| plain(&lang.text(key)));
    let message = Message { title: lang.text("register-sent-title"), words: words.into(), onwards: None };
    message::show(&visit, StatusCode::OK, message).await
}
