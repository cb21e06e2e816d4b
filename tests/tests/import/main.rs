//! Tests migrating a site with `woadctl`, from dumps of a real MariaDB, exports, files and a running server.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod files;
mod guide;
mod indigo;
mod indigo_pitfalls;
mod interrupted;
mod keycloak;
mod keycloak_export;
mod compare;
mod scim;
mod voms;
mod fixture;
