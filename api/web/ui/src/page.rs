//! A template as an answer.

use std::time::Duration;

use askama::Template;
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION, RETRY_AFTER};
use http::{HeaderName, HeaderValue, StatusCode};

use crate::csp;

const OPENER_POLICY: HeaderName = HeaderName::from_static("cross-origin-opener-policy");
const RESOURCE_POLICY: HeaderName = HeaderName::from_static("cross-origin-resource-policy");
const PERMISSIONS_POLICY: HeaderName = HeaderName::from_static("permissions-policy");
/// Pages use none of what a browser could lend them.
const NO_PERMISSIONS: &str = "accelerometer=(), camera=(), geolocation=(), gyroscope=(), magnetometer=(), microphone=(), \
    midi=(), payment=(), usb=()";

/// A page whose forms lead to us alone.
pub fn show(status: StatusCode, template: &impl Template) -> Response {
    show_under(status, template, csp::OWN)
}

/// A page whose form leads on to an application, or not.
pub fn show_leading(status: StatusCode, template: &impl Template, on: bool) -> Response {
    show_under(status, template, if on { csp::LEADING_ON } else { csp::OWN })
}

/// The same for a page that takes a script: to make or use passkeys, or to post an answer.
pub fn show_with_script(status: StatusCode, template: &impl Template, on: bool) -> Response {
    show_under(status, template, if on { csp::SCRIPTED_LEADING_ON } else { csp::SCRIPTED })
}

/// A page with the navigation, which has a script of ours. Without it everything works as well.
pub fn show_console(status: StatusCode, template: &impl Template) -> Response {
    show_under(status, template, csp::CONSOLE)
}

fn show_under(status: StatusCode, template: &impl Template, policy: &'static str) -> Response {
    let mut response = match template.render() {
        Ok(html) => (status, html).into_response(),
        Err(error) => {
            tracing::error!(%error, "page not rendered");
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

/// 303: whatever was posted, the browser asks for the next page without it (RFC 9700 §4.12).
pub fn see_other(location: &str) -> Response {
    let mut response = StatusCode::SEE_OTHER.into_response();
    match HeaderValue::from_str(location) {
        Ok(location) => {
            response.headers_mut().insert(LOCATION, location);
            response
        }
        Err(error) => {
            tracing::error!(%error, "location is no header");
            StatusCode::INTERNAL_SERVER_ERROR.into_response()
        }
    }
}

/// How long to wait, in whole seconds, as `Retry-After` and the page's words say it.
#[must_use]
pub fn seconds(after: Duration) -> u64 {
    (after.as_secs() + u64::from(after.subsec_nanos() > 0)).max(1)
}

/// Says when it is worth trying again.
pub fn retry_after(response: &mut Response, after: Duration) {
    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(seconds(after)));
}
