//! The groups and roles of attribute certificates as JSON, at the realm's https listeners: for services that map people
//! to accounts and speak no VOMS.
//!
//! Both routes need a token with `voms:read`, or with a scope that shows all people and groups. They follow the same
//! decisions as the VO's certificates, but show members whether or not the VO publishes its list to sites.

mod call;
mod fault;
mod fqans;
mod members;

#[cfg(test)]
mod json_test;

use woad_http::{Route, Routes, Services, Shape};

/// Every route, with what it requires.
#[must_use]
pub fn routes() -> Routes<Services> {
    Routes::new(Shape::Problem)
        .with(Route::get("/voms/{vo}/fqans", fqans::fqans))
        .with(Route::get("/voms/{vo}/members", members::members))
}
