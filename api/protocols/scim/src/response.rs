//! Successful responses.

use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_TYPE, ETAG, HeaderName, LOCATION};
use http::{HeaderValue, StatusCode};
use raft_store_core::Revision;
use serde_json::{Map, Value};

use woad_scim_resources::render::format_etag;

/// The media type of every response with a body.
pub(crate) const SCIM_MEDIA_TYPE: HeaderValue = HeaderValue::from_static("application/scim+json");
/// The header that indicates that an earlier request created this resource.
pub(crate) const IDEMPOTENCY_REPLAYED: HeaderName = HeaderName::from_static("idempotency-replayed");

/// Builds a response with a JSON body.
pub(crate) fn json(status: StatusCode, body: &Value) -> Response {
    (status, [(CONTENT_TYPE, SCIM_MEDIA_TYPE)], body.to_string()).into_response()
}

/// Builds a response with a resource and its entity tag.
pub(crate) fn resource(status: StatusCode, body: Map<String, Value>, revision: Revision) -> Response {
    let mut response = json(status, &Value::Object(body));
    set_header(&mut response, ETAG, &format_etag(revision));
    response
}

/// Builds a 201 response with the resource and its location.
pub(crate) fn created(body: Map<String, Value>, revision: Revision, location: &str) -> Response {
    let mut response = resource(StatusCode::CREATED, body, revision);
    set_header(&mut response, LOCATION, location);
    response
}

/// Builds a 304 response: the caller already has this version.
pub(crate) fn not_modified(revision: Revision) -> Response {
    let mut response = StatusCode::NOT_MODIFIED.into_response();
    set_header(&mut response, ETAG, &format_etag(revision));
    response
}

/// Builds a 204 response.
pub(crate) fn no_content() -> Response {
    StatusCode::NO_CONTENT.into_response()
}

/// Sets a header. Entity tags and locations contain only characters that are valid in a header.
fn set_header(response: &mut Response, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_str(value) {
        response.headers_mut().insert(name, value);
    }
}
