//! Serves the groups and roles of attribute certificates as JSON on the realm's HTTPS listeners, for services that map
//! users to local accounts and do not speak VOMS.
//!
//! Both routes require a token with `voms:read`, or with a scope that can read all users and groups. They apply the
//! same rules as the VO's certificates, but list members whether or not the VO publishes its member list to sites.

mod call;
mod error;
mod fqans;
mod members;

#[cfg(test)]
mod json_test;

use woad_http::{ErrorFormat, Route, Routes, Services};

/// Every route, with what it requires.
#[must_use]
pub fn routes() -> Routes<Services> {
    Routes::new(ErrorFormat::Problem)
        .with(Route::get("/voms/{vo}/fqans", fqans::list_fqans))
        .with(Route::get("/voms/{vo}/members", members::list_members))
}
