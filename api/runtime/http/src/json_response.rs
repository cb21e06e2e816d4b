//! JSON responses of the endpoints that are called most often.

use axum::body::Body;
use axum::response::Response;
use bytes::Bytes;
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderValue};

/// Room for the headers that the middleware adds, so that the map does not have to grow.
const HEADER_CAPACITY: usize = 12;

/// Builds a 200 response whose body is JSON that is already encoded.
pub fn json_response(json: impl Into<Bytes>) -> Response {
    let mut response = Response::new(Body::from(json.into()));
    *response.headers_mut() = HeaderMap::with_capacity(HEADER_CAPACITY);
    response.headers_mut().insert(CONTENT_TYPE, const { HeaderValue::from_static("application/json") });
    response
}
