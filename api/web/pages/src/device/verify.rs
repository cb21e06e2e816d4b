//! `POST /device/verify`: redirects an entered code to the same page as a link with that code.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::OwnFormCall;

use super::{address, enter, kept};
use crate::error::PageError;
use crate::faults::Faults;
use crate::page;
use crate::visit::Visit;

pub(crate) async fn submit(services: Services, OwnFormCall(call): OwnFormCall) -> Result<Response, PageError> {
    let visit = Visit::new(services, call);
    let typed = kept(visit.call.form.get("user_code").unwrap_or_default());
    if typed.is_empty() {
        let faults = Faults::one("user_code", visit.lang.text("device-need-code"));
        return enter(&visit, StatusCode::BAD_REQUEST, "", None, faults).await;
    }
    Ok(page::see_other(&address(&typed)))
}
