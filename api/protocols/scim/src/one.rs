//! Builds responses that contain a single resource, either as it currently is or as a write left it.

use axum::response::Response;
use http::{HeaderValue, StatusCode};
use raft_store_core::{Done, Freshness, View};
use woad_http::idempotency::Creation;
use woad_http::{ScimType, Services};
use woad_identity::access::{Allowed, Right};
use woad_scim_resources::list::Records;
use woad_scim_resources::projection::Projection;
use woad_scim_resources::render::{Needs, Renderer, Shown, location};
use woad_scim_resources::schema::ResourceType;

use crate::answer;
use crate::call::Call;
use crate::fault::Fault;

/// A resource's type and ID.
pub(crate) type Named = (&'static ResourceType, [u8; 16]);

/// The grounds on which the caller may read the resource.
#[derive(Clone, Copy)]
enum By<'a> {
    /// The caller must hold this permission. The resource is read linearizably.
    Right(Right),
    /// The caller has just changed the resource, and may see the result.
    Change(&'a Done<Allowed<'a>>),
}

/// Resolves the attributes that the request asks to have returned.
pub(crate) fn projection(call: &Call, kind: &'static ResourceType) -> Result<Projection, Fault> {
    Ok(Projection::resolve(&call.names(), kind, &[])?)
}

async fn show(
    services: &Services,
    call: &Call,
    (kind, id): Named,
    projection: &Projection,
    by: By<'_>,
) -> Result<Shown, Fault> {
    let fresh = match by {
        By::Right(_) => Freshness::Linearizable,
        By::Change(done) => Freshness::AtLeast(done.revision),
    };
    let render = |view: &View<'_>| {
        let seen = match by {
            By::Right(right) => call.see(view, right)?,
            By::Change(done) => done.answer.see(view),
        };
        let Some(record) = Records { seen, kind }.get(id)? else { return Ok(Ok(None)) };
        Ok(record.show(&Renderer::new(seen, &call.base, Needs::of(projection)))?.map(Some))
    };
    let shown = call.view(services, fresh, render).await?;
    shown.map_err(|error| Fault::bad(ScimType::TooMany, error.to_string()))?.ok_or_else(Fault::not_found)
}

/// Handles `GET`: returns the attributes and extensions that `is_told` allows, or 304 if the caller already has this
/// version.
pub(crate) async fn read(
    services: &Services,
    call: &Call,
    named: Named,
    right: Right,
    is_told: impl Fn(&str) -> bool,
) -> Result<Response, Fault> {
    let conditions = call.conditions()?;
    let projection = projection(call, named.0)?;
    let mut shown = show(services, call, named, &projection, By::Right(right)).await?;
    if !conditions.matches(shown.revision) {
        return Err(Fault::precondition());
    }
    if conditions.is_known(shown.revision) {
        return Ok(answer::not_modified(shown.revision));
    }
    shown.body.retain(|name, _| is_told(name));
    projection.apply(named.0, &mut shown.body);
    Ok(answer::resource(StatusCode::OK, shown.body, shown.revision))
}

/// Responds 200 with the updated resource, limited to the attributes that `is_told` allows.
pub(crate) async fn changed(
    services: &Services,
    call: &Call,
    named: Named,
    projection: &Projection,
    done: Done<Allowed<'_>>,
    is_told: impl Fn(&str) -> bool,
) -> Result<Response, Fault> {
    let mut shown = show(services, call, named, projection, By::Change(&done)).await?;
    shown.body.retain(|name, _| is_told(name));
    projection.apply(named.0, &mut shown.body);
    Ok(answer::resource(StatusCode::OK, shown.body, shown.revision))
}

/// Responds 201 with the resource created by this request, or by an earlier one with the same `Idempotency-Key`.
pub(crate) async fn created(
    services: &Services,
    call: &Call,
    kind: &'static ResourceType,
    projection: &Projection,
    done: Done<(Allowed<'_>, Creation<[u8; 16]>)>,
) -> Result<Response, Fault> {
    let Done { answer: (allowed, creation), revision, age } = done;
    let (id, replayed) = match creation {
        Creation::Made(id) => (id, false),
        Creation::Replayed(id) => (uuid::Uuid::parse_str(&id).map_err(|_| Fault::not_found())?.into_bytes(), true),
    };
    let by = Done { answer: allowed, revision, age };
    let mut shown = show(services, call, (kind, id), projection, By::Change(&by)).await?;
    projection.apply(kind, &mut shown.body);
    let at = location(&call.base, kind, &uuid::Uuid::from_bytes(id).to_string());
    let mut response = answer::created(shown.body, shown.revision, &at);
    if replayed {
        response.headers_mut().insert(answer::REPLAYED, HeaderValue::from_static("true"));
    }
    Ok(response)
}
