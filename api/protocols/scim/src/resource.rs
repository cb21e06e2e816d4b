//! Builds responses that contain a single resource, either as it currently is or as a write left it.

use axum::response::Response;
use http::{HeaderValue, StatusCode};
use raft_store_core::{Freshness, StoreResponse, View};
use woad_http::idempotency::CreateOutcome;
use woad_http::{ScimType, Services};
use woad_identity::access::{Permission, WriteAccess};
use woad_scim_resources::list::RecordReader;
use woad_scim_resources::projection::Projection;
use woad_scim_resources::render::{RelatedData, RenderedResource, Renderer, location};
use woad_scim_resources::schema::ResourceType;

use crate::call::ScimCall;
use crate::error::ScimApiError;
use crate::response;

/// A resource's type and ID.
pub(crate) type ResourceKey = (&'static ResourceType, [u8; 16]);

/// The grounds on which the caller may read the resource.
#[derive(Clone, Copy)]
enum ReadAuthorization<'a> {
    /// The caller must hold this permission. The resource is read linearizably.
    Permission(Permission),
    /// The caller has just changed the resource, and may see the result.
    AfterWrite(&'a StoreResponse<WriteAccess<'a>>),
}

/// Resolves the attributes that the request asks to have returned.
pub(crate) fn resolve_projection(call: &ScimCall, kind: &'static ResourceType) -> Result<Projection, ScimApiError> {
    Ok(Projection::resolve(&call.attribute_names(), kind, &[])?)
}

async fn render_resource(
    services: &Services,
    call: &ScimCall,
    (kind, id): ResourceKey,
    projection: &Projection,
    authorization: ReadAuthorization<'_>,
) -> Result<RenderedResource, ScimApiError> {
    let freshness = match authorization {
        ReadAuthorization::Permission(_) => Freshness::Linearizable,
        ReadAuthorization::AfterWrite(committed) => Freshness::AtLeast(committed.revision),
    };
    let render = |view: &View<'_>| {
        let read_access = match authorization {
            ReadAuthorization::Permission(permission) => call.authorize_read(view, permission)?,
            ReadAuthorization::AfterWrite(committed) => committed.value.read_access(view),
        };
        let Some(record) = RecordReader { access: read_access, resource_type: kind }.get(id)? else {
            return Ok(Ok(None));
        };
        Ok(record
            .render(&Renderer::new(read_access, &call.base_url, RelatedData::from_projection(projection)))?
            .map(Some))
    };
    let rendered = call.view(services, freshness, render).await?;
    rendered
        .map_err(|error| ScimApiError::bad_request(ScimType::TooMany, error.to_string()))?
        .ok_or_else(ScimApiError::not_found)
}

/// Handles `GET`: returns the attributes and extensions that `is_visible` allows, or 304 if the caller already has this
/// version.
pub(crate) async fn read(
    services: &Services,
    call: &ScimCall,
    key: ResourceKey,
    permission: Permission,
    is_visible: impl Fn(&str) -> bool,
) -> Result<Response, ScimApiError> {
    let conditions = call.conditions()?;
    let projection = resolve_projection(call, key.0)?;
    let mut rendered =
        render_resource(services, call, key, &projection, ReadAuthorization::Permission(permission)).await?;
    if !conditions.matches(rendered.revision) {
        return Err(ScimApiError::precondition_failed());
    }
    if conditions.is_not_modified(rendered.revision) {
        return Ok(response::not_modified(rendered.revision));
    }
    rendered.body.retain(|name, _| is_visible(name));
    projection.apply(key.0, &mut rendered.body);
    Ok(response::resource(StatusCode::OK, rendered.body, rendered.revision))
}

/// Responds 200 with the updated resource, limited to the attributes that `is_visible` allows.
pub(crate) async fn respond_updated(
    services: &Services,
    call: &ScimCall,
    key: ResourceKey,
    projection: &Projection,
    committed: StoreResponse<WriteAccess<'_>>,
    is_visible: impl Fn(&str) -> bool,
) -> Result<Response, ScimApiError> {
    let mut rendered =
        render_resource(services, call, key, projection, ReadAuthorization::AfterWrite(&committed)).await?;
    rendered.body.retain(|name, _| is_visible(name));
    projection.apply(key.0, &mut rendered.body);
    Ok(response::resource(StatusCode::OK, rendered.body, rendered.revision))
}

/// Responds 201 with the resource created by this request, or by an earlier one with the same `Idempotency-Key`.
pub(crate) async fn respond_created(
    services: &Services,
    call: &ScimCall,
    kind: &'static ResourceType,
    projection: &Projection,
    committed: StoreResponse<(WriteAccess<'_>, CreateOutcome<[u8; 16]>)>,
) -> Result<Response, ScimApiError> {
    let StoreResponse { value: (write_access, creation), revision, age } = committed;
    let (id, replayed) = match creation {
        CreateOutcome::Created(id) => (id, false),
        CreateOutcome::Replayed(id) => {
            (uuid::Uuid::parse_str(&id).map_err(|_| ScimApiError::not_found())?.into_bytes(), true)
        }
    };
    let authorization = StoreResponse { value: write_access, revision, age };
    let mut rendered =
        render_resource(services, call, (kind, id), projection, ReadAuthorization::AfterWrite(&authorization)).await?;
    projection.apply(kind, &mut rendered.body);
    let uri = location(&call.base_url, kind, &uuid::Uuid::from_bytes(id).to_string());
    let mut response = response::created(rendered.body, rendered.revision, &uri);
    if replayed {
        response.headers_mut().insert(response::IDEMPOTENCY_REPLAYED, HeaderValue::from_static("true"));
    }
    Ok(response)
}
