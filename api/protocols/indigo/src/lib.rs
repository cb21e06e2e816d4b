//! The INDIGO IAM API, for the scripts and dashboards that use it: its own endpoints under `/iam`, and its dialect of
//! SCIM at `/scim` ([`scim`]). Paths, bodies, statuses and messages are INDIGO IAM's.
//!
//! Clients also register at `/iam/api/client-registration`. That is standard dynamic registration (RFC 7591), which
//! discovery advertises, and is implemented in `woad-oauth`.
//!
//! Authorization is decided in [`woad_identity::access`]. INDIGO IAM's access levels `iam:admin.read`,
//! `iam:admin.write`, "oneself", "manager of the group" and "reader" map to permissions there.

mod account;
mod approved_sites;
mod audit;
mod aup;
mod certificate_requests;
mod client;
mod config;
mod email_health;
mod group;
mod group_requests;
mod info;
mod labels_and_attributes;
pub mod limits;
mod mfa;
mod objects;
mod operation;
mod password;
mod password_reset;
mod path;
mod policy;
mod proxy_certificates;
mod registration;
pub mod scim;
mod scopes;
mod statistics;
mod token;

#[cfg(test)]
mod approved_sites_test;
#[cfg(test)]
mod dashboard_test;
#[cfg(test)]
mod device_testing;
#[cfg(test)]
mod format_test;
#[cfg(test)]
mod group_requests_test;
#[cfg(test)]
mod permissions_test;
#[cfg(test)]
mod scopes_test;
#[cfg(test)]
mod self_service_test;
#[cfg(test)]
mod testing;

use woad_http::{Routes, Services};

use crate::operation::{Operation, OperationTable};

/// Returns all routes, each with its requirement.
#[must_use]
pub fn routes() -> Routes<Services> {
    let operations = [
        account::add_operations,
        group::add_operations,
        group_requests::add_operations,
        certificate_requests::add_operations,
        proxy_certificates::add_operations,
        config::add_operations,
        client::add_operations,
        token::add_operations,
        approved_sites::add_operations,
        scopes::add_operations,
        policy::add_operations,
        mfa::add_operations,
        password::add_operations,
        password_reset::add_operations,
        audit::add_operations,
        aup::add_operations,
        registration::add_operations,
        info::add_operations,
        email_health::add_operations,
    ];
    let table = operations.into_iter().fold(OperationTable::default(), |table, add| add(table));
    let statistics = Operation::get("/stats", "Get the number of users");
    table.with_public(&statistics, statistics::show).into_routes("/iam/openapi.json", "Woad: INDIGO IAM API")
}
