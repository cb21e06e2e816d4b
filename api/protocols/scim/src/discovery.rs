//! The service provider configuration endpoints (RFC 7644 §4). They are public: they reveal nothing about any user, and
//! a client may need them before it has a token. A filter is rejected, as that section specifies.

use axum::response::Response;
use http::StatusCode;
use serde_json::{Value, json};
use woad_http::{IncomingRequest, Rejection, RequirementKind, RouteRequirement, Services, WithPath};
use woad_scim_resources::schema::{RESOURCE_TYPES, SCHEMAS, Schema, render_schema, service_provider_config};

use crate::call::build_base_url;
use crate::error::ScimApiError;
use crate::path::ResourcePath;
use crate::{identity_source_auth, response};

/// An unauthenticated request for a discovery document.
pub(crate) struct DiscoveryCall {
    base_url: String,
}

impl RouteRequirement<Services> for DiscoveryCall {
    const KIND: RequirementKind = RequirementKind::Public;
    const OWN_PATH_PARAMS: &'static [&'static str] = identity_source_auth::SOURCE_PATH_PARAMS;

    async fn admit(services: &Services, mut incoming: IncomingRequest) -> Result<Self, Rejection> {
        let realm = identity_source_auth::load_realm(services, &incoming.context, &incoming.parts).await?;
        let source = identity_source_auth::parse_source_id(&mut incoming).await?;
        let query = incoming.query().map_err(ScimApiError::from)?;
        if query.has("filter") {
            return Err(
                ScimApiError::from_status(StatusCode::FORBIDDEN, "Discovery endpoints do not support filters").into()
            );
        }
        Ok(Self { base_url: build_base_url(&realm, source.as_ref()) })
    }
}

/// Handles `GET /ServiceProviderConfig`.
pub(crate) async fn get_config(_: Services, call: DiscoveryCall) -> Response {
    response::json(StatusCode::OK, &service_provider_config(&call.base_url))
}

/// Handles `GET /Schemas`.
pub(crate) async fn list_schemas(_: Services, call: DiscoveryCall) -> Response {
    list_response(&SCHEMAS.map(|schema| render_schema(schema, &call.base_url)))
}

/// Handles `GET /Schemas/{id}`.
pub(crate) async fn get_schema(
    _: Services,
    WithPath(call, path): WithPath<DiscoveryCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let is_requested = |schema: &&&Schema| schema.id.eq_ignore_ascii_case(&path.id);
    let schema = SCHEMAS.iter().find(is_requested).ok_or_else(ScimApiError::not_found)?;
    Ok(response::json(StatusCode::OK, &render_schema(schema, &call.base_url)))
}

/// Handles `GET /ResourceTypes`.
pub(crate) async fn list_resource_types(_: Services, call: DiscoveryCall) -> Response {
    list_response(&RESOURCE_TYPES.map(|kind| kind.to_json(&call.base_url)))
}

/// Handles `GET /ResourceTypes/{id}`.
pub(crate) async fn get_resource_type(
    _: Services,
    WithPath(call, path): WithPath<DiscoveryCall, ResourcePath>,
) -> Result<Response, ScimApiError> {
    let kind = RESOURCE_TYPES.iter().find(|kind| kind.name == path.id).ok_or_else(ScimApiError::not_found)?;
    Ok(response::json(StatusCode::OK, &kind.to_json(&call.base_url)))
}

fn list_response(resources: &[Value]) -> Response {
    let body = json!({
        "schemas": ["urn:ietf:params:scim:api:messages:2.0:ListResponse"],
        "totalResults": resources.len(),
        "startIndex": 1,
        "itemsPerPage": resources.len(),
        "Resources": resources,
    });
    response::json(StatusCode::OK, &body)
}
