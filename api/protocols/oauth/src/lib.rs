//! OAuth 2.0 and OpenID Connect provider: the discovery, JWKS, authorization, device authorization, token, userinfo,
//! introspection, revocation and dynamic client registration endpoints. Also the Shared Signals discovery document,
//! and forward authentication for reverse proxies.

mod authorize;
mod client_auth;
mod client_document;
mod device_authorization;
mod discovery;
mod etag;
mod federation;
mod forward_auth;
mod introspect;
mod jwks;
mod par;
mod register;
mod revocation_list;
mod revoke;
mod shared_signals_discovery;
mod token;
mod user_attributes;
mod userinfo;

#[cfg(test)]
mod allocation_test;
#[cfg(test)]
mod assertion_test;
#[cfg(test)]
mod aup_test;
#[cfg(test)]
mod binding_test;
#[cfg(test)]
mod certificate_test;
#[cfg(test)]
mod compatibility_test;
#[cfg(test)]
mod cost_test;
#[cfg(test)]
mod device_test;
#[cfg(test)]
mod error_matrix_test;
#[cfg(test)]
mod errors_test;
#[cfg(test)]
mod exchange_test;
#[cfg(test)]
mod fapi_test;
#[cfg(test)]
mod flow_test;
#[cfg(test)]
mod isolation_test;
#[cfg(test)]
mod par_test;
#[cfg(test)]
mod password_test;
#[cfg(test)]
mod query_cache_test;
#[cfg(test)]
mod rate_limit_test;
#[cfg(test)]
mod secret_rotation_test;
#[cfg(test)]
mod signing_testing;
#[cfg(test)]
mod staleness_test;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod unavailable_test;
#[cfg(test)]
mod user_testing;
#[cfg(test)]
mod user_token_test;
#[cfg(test)]
mod workload_test;

use axum::Router;
pub use register::MAX_METADATA_BYTES;
use woad_http::{ErrorFormat, Route, Routes, Services, middleware};
use woad_identity::clients::client::FORWARD_AUTH_CALLBACK_PATH;
use woad_identity::protocols::openid_federation::{CONFIGURATION_PATH, REGISTRATION_PATH};

/// Returns all routes of the provider, each with the authentication it requires.
#[must_use]
pub fn routes() -> Routes<Services> {
    Routes::new(ErrorFormat::OAuth)
        .with(Route::get("/.well-known/openid-configuration", discovery::handle).with_cors())
        .with(Route::get("/.well-known/oauth-authorization-server", discovery::handle).with_cors())
        .with(Route::get("/jwk", jwks::handle).with_cors())
        .with(Route::get(CONFIGURATION_PATH, federation::entity_configuration).with_cors())
        .with(Route::post(REGISTRATION_PATH, federation::register))
        // Aliases with a doubled leading slash: see `middleware::DOUBLE_SLASH_PATHS`.
        .with(Route::get("//.well-known/openid-configuration", discovery::handle).with_cors())
        .with(Route::get("//.well-known/oauth-authorization-server", discovery::handle).with_cors())
        .with(Route::get("//jwk", jwks::handle).with_cors())
        // `/authorize` must never allow CORS, because it authenticates the user by cookie.
        .with(Route::get("/authorize", authorize::handle_get))
        .with(Route::post("/authorize", authorize::handle_post))
        .with(Route::get("/forward-auth/{proxy}/{client}", forward_auth::check::handle))
        .with(Route::get(forward_auth::browser::ERROR_PATH, forward_auth::browser::handle_error))
        .with(Route::get(FORWARD_AUTH_CALLBACK_PATH, forward_auth::browser::handle_callback))
        .with(Route::get("/.woad/logout", forward_auth::browser::handle_logout))
        .with(Route::get("/userinfo", userinfo::handle).with_cors())
        .with(Route::post("/userinfo", userinfo::handle).with_cors())
        .with(Route::post("/token", token::handle).with_cors())
        .with(Route::post("//token", token::handle).with_cors())
        .with(Route::post("/par", par::handle).with_cors())
        .with(Route::post("/devicecode", device_authorization::handle).with_cors())
        .with(Route::post("/introspect", introspect::handle).with_cors())
        .with(Route::get("/authorizations", user_attributes::handle))
        .with(Route::post("/revocations", revocation_list::handle))
        .with(Route::post("/revoke", revoke::handle).with_cors())
        .with(Route::post("/iam/api/client-registration", register::create).with_cors())
        .with(Route::get("/iam/api/client-registration/{client}", register::get).with_cors())
        .with(Route::put("/iam/api/client-registration/{client}", register::replace).with_cors())
        .with(Route::delete("/iam/api/client-registration/{client}", register::delete).with_cors())
        .with(Route::post("/iam/api/client-registration/{client}/redeem", register::redeem).with_cors())
        // The path used by old versions of `oidc-agent` and INDIGO IAM.
        .with(Route::post("/register", register::create).with_cors())
        .with(Route::get("/register/{client}", register::get).with_cors())
        .with(Route::put("/register/{client}", register::replace).with_cors())
        .with(Route::delete("/register/{client}", register::delete).with_cors())
}

/// Returns the route of the Shared Signals discovery document. Unlike those of [`routes`], its errors are problem
/// details.
#[must_use]
pub fn shared_signals_routes() -> Routes<Services> {
    Routes::new(ErrorFormat::Problem)
        .with(Route::get("/.well-known/ssf-configuration", shared_signals_discovery::handle).with_cors())
}

/// Builds the provider's router, wrapped in the limit, logging and metrics middleware. It also responds to unknown
/// paths.
pub fn router(services: Services) -> Router {
    let metrics = services.metrics.clone();
    middleware::wrap(routes().into_router(services), ErrorFormat::OAuth, metrics)
}
