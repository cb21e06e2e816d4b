//! Renders templates as HTTP responses.

use std::time::Duration;

use askama::Template;
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_SECURITY_POLICY, CONTENT_TYPE, LOCATION, RETRY_AFTER};
use http::{HeaderName, HeaderValue, StatusCode};

use crate::{csp, icons};

const OPENER_POLICY: HeaderName = HeaderName::from_static("cross-origin-opener-policy");
const RESOURCE_POLICY: HeaderName = HeaderName::from_static("cross-origin-resource-policy");
const PERMISSIONS_POLICY: HeaderName = HeaderName::from_static("permissions-policy");
/// Pages use none of the browser's device features.
const NO_PERMISSIONS: &str = "accelerometer=(), camera=(), geolocation=(), gyroscope=(), magnetometer=(), microphone=(), \
    midi=(), payment=(), usb=()";

/// Renders a page whose forms submit only to Woad.
pub fn render(status: StatusCode, template: &impl Template) -> Response {
    render_with_policy(status, template, csp::SAME_ORIGIN_FORMS)
}

/// Renders a page whose form redirects to a client if `redirects_to_client` is set.
pub fn render_redirecting(status: StatusCode, template: &impl Template, redirects_to_client: bool) -> Response {
    render_with_policy(
        status,
        template,
        if redirects_to_client { csp::REDIRECTING_FORMS } else { csp::SAME_ORIGIN_FORMS },
    )
}

/// Like [`render_redirecting`], for a page that runs a script: to register or use passkeys, or to post a response.
pub fn render_with_script(status: StatusCode, template: &impl Template, redirects_to_client: bool) -> Response {
    render_with_policy(
        status,
        template,
        if redirects_to_client { csp::REDIRECTING_FORMS_WITH_SCRIPT } else { csp::SAME_ORIGIN_FORMS_WITH_SCRIPT },
    )
}

/// Renders a page with the navigation, which runs Woad's script. Everything also works without the script.
pub fn render_console(status: StatusCode, template: &impl Template) -> Response {
    render_with_policy(status, template, csp::CONSOLE)
}

fn render_with_policy(status: StatusCode, template: &impl Template, policy: &'static str) -> Response {
    let mut response = match template.render() {
        Ok(html) => (status, icons::embed_shapes(html)).into_response(),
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
    // A location that repeats the query of the request may not be ASCII, which `from_str` requires.
    match HeaderValue::from_bytes(location.as_bytes()) {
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
pub fn retry_after_seconds(delay: Duration) -> u64 {
    (delay.as_secs() + u64::from(delay.subsec_nanos() > 0)).max(1)
}

/// Sets the `Retry-After` header.
pub fn set_retry_after(response: &mut Response, delay: Duration) {
    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(retry_after_seconds(delay)));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redirect_keeps_a_query_that_is_not_percent_encoded() {
        let response = see_other("/login?name=é");
        assert_eq!(response.status(), StatusCode::SEE_OTHER);
        assert_eq!(response.headers()[LOCATION].as_bytes(), "/login?name=é".as_bytes());
    }
}
