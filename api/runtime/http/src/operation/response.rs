//! Successful responses, each with its status and its schema in the OpenAPI document.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::StatusCode;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;

/// The successful response of an operation.
pub trait OperationResponse: 'static {
    /// The HTTP status.
    const STATUS: StatusCode;
    /// Whether the response can also be 204.
    const CAN_BE_EMPTY: bool = false;
    /// The media type of the body.
    const MEDIA_TYPE: &'static str = "application/json";

    /// Converts the value to an HTTP response.
    fn into_http_response(self) -> Response;

    /// Returns the schema of the response body, if there is a body.
    fn schema(generator: &mut SchemaGenerator) -> Option<Schema>;
}

/// 204 No Content.
impl OperationResponse for () {
    const STATUS: StatusCode = StatusCode::NO_CONTENT;

    fn into_http_response(self) -> Response {
        Self::STATUS.into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

impl<T: Serialize + JsonSchema + 'static> OperationResponse for Json<T> {
    const STATUS: StatusCode = StatusCode::OK;

    fn into_http_response(self) -> Response {
        self.into_response()
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        Some(generator.subschema_for::<T>())
    }
}
