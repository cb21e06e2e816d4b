//! The INDIGO IAM API's additional implementations of [`woad_http::operation::OperationResponse`].

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_TYPE, LOCATION};
use http::{HeaderValue, StatusCode};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_http::operation::OperationResponse;

const fn to_status_code(number: u16) -> StatusCode {
    match StatusCode::from_u16(number) {
        Ok(status) => status,
        Err(_) => StatusCode::OK,
    }
}

/// A response with this status and no body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EmptyResponse<const STATUS: u16>;

impl<const STATUS: u16> OperationResponse for EmptyResponse<STATUS> {
    const STATUS: StatusCode = to_status_code(STATUS);

    fn into_http_response(self) -> Response {
        <Self as OperationResponse>::STATUS.into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

/// A 201 response with the new object.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct CreatedResponse<T>(pub(crate) T);

impl<T: Serialize + JsonSchema + 'static> OperationResponse for CreatedResponse<T> {
    const STATUS: StatusCode = StatusCode::CREATED;

    fn into_http_response(self) -> Response {
        (Self::STATUS, Json(self.0)).into_response()
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        Some(generator.subschema_for::<T>())
    }
}

/// A 303 redirect to one of our own pages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct RedirectResponse(pub(crate) String);

impl OperationResponse for RedirectResponse {
    const STATUS: StatusCode = StatusCode::SEE_OTHER;

    fn into_http_response(self) -> Response {
        let location = HeaderValue::from_str(&self.0).unwrap_or(HeaderValue::from_static("/"));
        (Self::STATUS, [(LOCATION, location)]).into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

/// Wraps a response to give it SCIM's media type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ScimResponse<A>(pub(crate) A);

impl<A: OperationResponse> OperationResponse for ScimResponse<A> {
    const STATUS: StatusCode = A::STATUS;
    const MEDIA_TYPE: &'static str = "application/scim+json";

    fn into_http_response(self) -> Response {
        let mut response = self.0.into_http_response();
        let media = HeaderValue::from_static("application/scim+json;charset=UTF-8");
        response.headers_mut().insert(CONTENT_TYPE, media);
        response
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        A::schema(generator)
    }
}
