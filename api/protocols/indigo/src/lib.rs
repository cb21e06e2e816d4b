//! The INDIGO IAM API, for the scripts and dashboards that use it: its own endpoints under `/iam`, and its dialect of
//! SCIM at `/scim` ([`scim`]). Paths, bodies, statuses and messages are INDIGO IAM's.
//!
//! Clients also register at `/iam/api/client-registration`. That is standard dynamic registration (RFC 7591), which
//! discovery advertises, and is implemented in `woad-oauth`.
//!
//! Authorization is decided in [`woad_identity::access`]. INDIGO IAM's access levels `iam:admin.read`,
//! `iam:admin.write`, "oneself", "manager of the group" and "reader" map to permissions there.

mod account;
mod approved;
mod audit;
mod aup;
mod client;
mod config;
mod factors;
mod fields;
mod group;
mod group_requests;
mod info;
pub mod limits;
mod mail_health;
mod objects;
mod operation;
mod password;
mod password_reset;
mod policy;
mod registration;
pub mod scim;
mod scopes;
mod statistics;
mod token;

#[cfg(test)]
mod approved_test;
#[cfg(test)]
mod dashboard_test;
#[cfg(test)]
mod device_testing;
#[cfg(test)]
mod group_requests_test;
#[cfg(test)]
mod own_test;
#[cfg(test)]
mod rights_test;
#[cfg(test)]
mod scopes_test;
#[cfg(test)]
mod shapes_test;
#[cfg(test)]
mod testing;

use woad_http::{Routes, Services};

use crate::operation::{Operation, Operations};

/// Returns all routes, each with its requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    let operations = [
        account::operations,
        group::operations,
        group_requests::operations,
        config::operations,
        client::operations,
        token::operations,
        approved::operations,
        scopes::operations,
        policy::operations,
        factors::operations,
        password::operations,
        password_reset::operations,
        audit::operations,
        aup::operations,
        registration::operations,
        info::operations,
        mail_health::operations,
    ];
    let all = operations.into_iter().fold(Operations::default(), |all, more| more(all));
    let statistics = Operation::get("/stats", "Get the number of users");
    all.public(&statistics, statistics::show).into_routes("/iam/openapi.json", "Woad: INDIGO IAM API")
}
