//! Renders templates as HTTP responses.

use std::time::Duration;

use askama::Template;
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION, RETRY_AFTER};
use http::{HeaderName, HeaderValue, StatusCode};

use crate::csp;

const OPENER_POLICY: HeaderName = HeaderName::from_static("cross-origin-opener-policy");
const RESOURCE_POLICY: HeaderName = HeaderName::from_static("cross-origin-resource-policy");
const PERMISSIONS_POLICY: HeaderName = HeaderName::from_static("permissions-policy");
/// Pages use none of the browser's device features.
const NO_PERMISSIONS: &str = "accelerometer=(), camera=(), geolocation=(), gyroscope=(), magnetometer=(), microphone=(), \
    midi=(), payment=(), usb=()";

/// Renders a page whose forms submit only to Woad.
pub fn show(status: StatusCode, template: &impl Template) -> Response {
    show_under(status, template, csp::OWN)
}

/// Renders a page whose form redirects to a client if `on` is set.
pub fn show_leading(status: StatusCode, template: &impl Template, on: bool) -> Response {
    show_under(status, template, if on { csp::LEADING_ON } else { csp::OWN })
}

/// Like [`show_leading`], for a page that runs a script: to register or use passkeys, or to post a response.
pub fn show_with_script(status: StatusCode, template: &impl Template, on: bool) -> Response {
    show_under(status, template, if on { csp::SCRIPTED_LEADING_ON } else { csp::SCRIPTED })
}

/// Renders a page with the navigation, which runs Woad's script. Everything also works without the script.
pub fn show_console(status: StatusCode, template: &impl Template) -> Response {
    show_under(status, template, csp::CONSOLE)
}

fn show_under(status: StatusCode, template: &impl Template, policy: &'static str) -> Response {
    let mut response = match template.render() {
        Ok(html) => (status, html).into_response(),
        Err(error) => {
            tracing::error!(%error, "failed to render page");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    };
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("text/html; charset=utf-8"));
    headers.insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(policy));
    headers.insert(OPENER_POLICY, HeaderValue::from_static("same-origin"));
    headers.insert(RESOURCE_POLICY, HeaderValue::from_static("same-origin"));
    headers.insert(PERMISSIONS_POLICY, HeaderValue::from_static(NO_PERMISSIONS));
    response
}

/// Returns a 303 redirect, so that the browser requests the next page without resending the posted data (RFC 9700
/// §4.12).
pub fn see_other(location: &str) -> Response {
    let mut response = StatusCode::SEE_OTHER.into_response();
    match HeaderValue::from_str(location) {
        Ok(location) => {
            response.headers_mut().insert(LOCATION, location);
            response
        }
        Err(error) => {
            tracing::error!(%error, "redirect location is not a valid header value");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

/// Returns the time to wait in whole seconds, as used in `Retry-After` and in the page's text.
#[must_use]
pub fn seconds(after: Duration) -> u64 {
    (after.as_secs() + u64::from(after.subsec_nanos() > 0)).max(1)
}

/// Sets the `Retry-After` header.
pub fn retry_after(response: &mut Response, after: Duration) {
    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(seconds(after)));
}
