//! Success responses specific to the admin API, each with its status code and OpenAPI schema.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_TYPE, HeaderName, LOCATION};
use http::{HeaderValue, StatusCode};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::Serialize;
use woad_http::operation::OperationResponse;
use zeroize::Zeroizing;

const IDEMPOTENCY_REPLAYED: HeaderName = HeaderName::from_static("idempotency-replayed");

/// A 201 response with the new object in the body and its path in `Location`.
pub(crate) struct CreatedResponse<T> {
    /// The path of the new object, if it can be fetched.
    pub(crate) location: Option<String>,
    /// Whether an earlier request with the same `Idempotency-Key` created the object.
    pub(crate) replayed: bool,
    pub(crate) body: T,
}

impl<T: Serialize + JsonSchema + 'static> OperationResponse for CreatedResponse<T> {
    const STATUS: StatusCode = StatusCode::CREATED;

    fn into_http_response(self) -> Response {
        let mut response = (Self::STATUS, Json(self.body)).into_response();
        let headers = response.headers_mut();
        if let Some(Ok(location)) = self.location.map(HeaderValue::try_from) {
            headers.insert(LOCATION, location);
        }
        if self.replayed {
            headers.insert(IDEMPOTENCY_REPLAYED, HeaderValue::from_static("true"));
        }
        response
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        Some(generator.subschema_for::<T>())
    }
}

/// A response with a recovery bundle, which is already JSON text. The bundle is shown only in this response.
pub(crate) struct RecoveryBundleResponse<const STATUS: u16>(pub(crate) Zeroizing<String>);

impl<const STATUS: u16> OperationResponse for RecoveryBundleResponse<STATUS> {
    const STATUS: StatusCode = match StatusCode::from_u16(STATUS) {
        Ok(status) => status,
        Err(_) => StatusCode::OK,
    };

    fn into_http_response(self) -> Response {
        let body = format!("{{\"recovery_bundle\":{}}}", self.0.as_str());
        let json = (CONTENT_TYPE, HeaderValue::from_static("application/json"));
        (<Self as OperationResponse>::STATUS, [json], body).into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        Some(json_schema!({ "type": "object", "properties": { "recovery_bundle": { "type": "object" } } }))
    }
}

/// The inner response, or 204 for `None`.
pub(crate) struct OptionalResponse<T>(pub(crate) Option<T>);

impl<T: OperationResponse> OperationResponse for OptionalResponse<T> {
    const STATUS: StatusCode = T::STATUS;
    const CAN_BE_EMPTY: bool = true;

    fn into_http_response(self) -> Response {
        self.0.map_or_else(|| ().into_http_response(), T::into_http_response)
    }

    fn schema(generator: &mut SchemaGenerator) -> Option<Schema> {
        T::schema(generator)
    }
}
