//! SCIM 2.0 at `/scim/v2`: RFC 7643, RFC 7644, and cursor pagination as in RFC 9865.
//!
//! The scope `scim:read` allows reading and `scim:write` allows writing. Without either, a user's token can still read
//! that user's own record at `/Me`; with `iam:self.write`, it can change that record, and the groups that the user
//! manages. The three documents of RFC 7644 §4 and `/openapi.json` are public. `/Bulk` is not supported.
//!
//! Attributes that no schema declares are ignored in a resource or a PATCH, and are logged; a filter, `sortBy` or
//! `attributes` that refers to one is rejected. Only read-only attributes are ignored silently, as RFC 7644 §3.5.1
//! specifies.
//!
//! Schemas, filters, lists and the resources themselves are in [`woad_scim_resources`]. INDIGO IAM's SCIM dialect, at
//! `/scim`, is in the crate `woad-indigo`.

mod call;
mod discovery;
mod error;
mod etag;
#[doc(hidden)]
pub mod fuzz;
mod groups;
mod identity_source_auth;
mod ignored_attributes;
mod input;
mod json;
pub mod limits;
mod list_and_search;
mod me;
mod normalise;
mod openapi;
mod patch;
mod path;
mod resource;
mod response;
mod users;

#[cfg(test)]
mod cost_test;
#[cfg(test)]
mod http_test;
#[cfg(test)]
mod identity_source_test;
#[cfg(test)]
mod lists_test;
#[cfg(test)]
mod permissions_test;
#[cfg(test)]
mod testing;

use axum::Router;
use woad_http::{ErrorFormat, Route, Routes, Services, middleware};

/// Returns all routes, each with the authentication it requires.
#[must_use]
pub fn routes() -> Routes<Services> {
    Routes::new(ErrorFormat::Scim)
        .allow_trailing_slash()
        .with(Route::get("/scim/v2/ServiceProviderConfig", discovery::get_config))
        .with(Route::get("/scim/v2/Schemas", discovery::list_schemas))
        .with(Route::get("/scim/v2/Schemas/{id}", discovery::get_schema))
        .with(Route::get("/scim/v2/ResourceTypes", discovery::list_resource_types))
        .with(Route::get("/scim/v2/ResourceTypes/{id}", discovery::get_resource_type))
        .with(Route::get("/scim/v2/openapi.json", openapi::handle))
        .with(Route::post("/scim/v2/.search", list_and_search::search_all))
        .with(Route::get("/scim/v2/Users", list_and_search::list_users))
        .with(Route::post("/scim/v2/Users", users::create))
        .with(Route::post("/scim/v2/Users/.search", list_and_search::search_users))
        .with(Route::get("/scim/v2/Users/{id}", users::read_one))
        .with(Route::put("/scim/v2/Users/{id}", users::handle_replace))
        .with(Route::patch("/scim/v2/Users/{id}", users::handle_patch))
        .with(Route::delete("/scim/v2/Users/{id}", users::handle_delete))
        .with(Route::get("/scim/v2/Groups", list_and_search::list_groups))
        .with(Route::post("/scim/v2/Groups", groups::create))
        .with(Route::post("/scim/v2/Groups/.search", list_and_search::search_groups))
        .with(Route::get("/scim/v2/Groups/{id}", groups::read_one))
        .with(Route::put("/scim/v2/Groups/{id}", groups::handle_replace))
        .with(Route::patch("/scim/v2/Groups/{id}", groups::handle_patch))
        .with(Route::delete("/scim/v2/Groups/{id}", groups::handle_delete))
        .with(Route::get("/scim/v2/Me", me::read))
        .with(Route::put("/scim/v2/Me", me::replace))
        .with(Route::patch("/scim/v2/Me", me::patch))
        .with(Route::delete("/scim/v2/Me", me::delete))
}

/// Returns the same routes under the base URL of each identity source. There, the source authenticates with its keys
/// and sees only its own users and groups.
#[must_use]
pub fn source_routes() -> Routes<Services> {
    Routes::new(ErrorFormat::Scim)
        .allow_trailing_slash()
        .with(Route::get("/scim/v2/idm/{manager}/ServiceProviderConfig", discovery::get_config))
        .with(Route::get("/scim/v2/idm/{manager}/Schemas", discovery::list_schemas))
        .with(Route::get("/scim/v2/idm/{manager}/Schemas/{id}", discovery::get_schema))
        .with(Route::get("/scim/v2/idm/{manager}/ResourceTypes", discovery::list_resource_types))
        .with(Route::get("/scim/v2/idm/{manager}/ResourceTypes/{id}", discovery::get_resource_type))
        .with(Route::post("/scim/v2/idm/{manager}/.search", list_and_search::search_all))
        .with(Route::get("/scim/v2/idm/{manager}/Users", list_and_search::list_users))
        .with(Route::post("/scim/v2/idm/{manager}/Users", users::create))
        .with(Route::post("/scim/v2/idm/{manager}/Users/.search", list_and_search::search_users))
        .with(Route::get("/scim/v2/idm/{manager}/Users/{id}", users::read_one))
        .with(Route::put("/scim/v2/idm/{manager}/Users/{id}", users::handle_replace))
        .with(Route::patch("/scim/v2/idm/{manager}/Users/{id}", users::handle_patch))
        .with(Route::delete("/scim/v2/idm/{manager}/Users/{id}", users::handle_delete))
        .with(Route::get("/scim/v2/idm/{manager}/Groups", list_and_search::list_groups))
        .with(Route::post("/scim/v2/idm/{manager}/Groups", groups::create))
        .with(Route::post("/scim/v2/idm/{manager}/Groups/.search", list_and_search::search_groups))
        .with(Route::get("/scim/v2/idm/{manager}/Groups/{id}", groups::read_one))
        .with(Route::put("/scim/v2/idm/{manager}/Groups/{id}", groups::handle_replace))
        .with(Route::patch("/scim/v2/idm/{manager}/Groups/{id}", groups::handle_patch))
        .with(Route::delete("/scim/v2/idm/{manager}/Groups/{id}", groups::handle_delete))
}

/// Builds the router of the whole protocol, wrapped in the limit, logging and metrics middleware. It also responds to
/// unknown paths.
pub fn router(services: Services) -> Router {
    let metrics = services.metrics.clone();
    let router = routes().into_router(services.clone()).merge(source_routes().into_router(services));
    middleware::wrap(router, ErrorFormat::Scim, metrics)
}
