//! Cross-origin resource sharing (CORS), for routes that use [`Route::with_cors`](crate::Route::with_cors).

use axum::response::{IntoResponse, Response};
use http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE,
};
use http::{HeaderValue, StatusCode};

use crate::limits::CORS_MAX_AGE_SECONDS;

/// Lets scripts from any origin read the response, except for requests with cookies, which no such route uses.
pub(crate) fn add_cors_headers(response: &mut Response) {
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, HeaderValue::from_static("*"));
    headers.insert(
        ACCESS_CONTROL_EXPOSE_HEADERS,
        HeaderValue::from_static("WWW-Authenticate, Retry-After, ETag, DPoP-Nonce"),
    );
}

/// Returns the response to a preflight (`OPTIONS`) request.
pub(crate) fn preflight_response() -> Response {
    let mut response = StatusCode::NO_CONTENT.into_response();
    add_cors_headers(&mut response);
    let headers = response.headers_mut();
    let methods = HeaderValue::from_static("HEAD, GET, POST, PUT, DELETE, PATCH, OPTIONS");
    headers.insert(ACCESS_CONTROL_ALLOW_METHODS, methods);
    headers.insert(ACCESS_CONTROL_ALLOW_HEADERS, HeaderValue::from_static("Authorization, Content-Type, DPoP"));
    headers.insert(ACCESS_CONTROL_MAX_AGE, HeaderValue::from(CORS_MAX_AGE_SECONDS));
    response
}
