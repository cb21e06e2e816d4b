//! `POST /device/verify`: redirects an entered code to the same page as a link with that code.

use axum::response::Response;
use http::StatusCode;
use woad_http::Services;
use woad_http::page::CsrfCheckedCall;

use super::{page_url, render_code_entry, truncate_code};
use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::page;
use crate::page_request::PageRequest;

pub(crate) async fn submit(services: Services, CsrfCheckedCall(call): CsrfCheckedCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let entered = truncate_code(page_request.call.form.get("user_code").unwrap_or_default());
    if entered.is_empty() {
        let errors = FormErrors::single("user_code", page_request.lang.text("device-need-code"));
        return render_code_entry(&page_request, StatusCode::BAD_REQUEST, "", None, errors).await;
    }
    Ok(page::see_other(&page_url(&entered)))
}
