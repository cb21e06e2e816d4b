//! Tests migrating a site with `woadctl`, from dumps of a real MariaDB, exports, files and a running server.

mod compare;
mod configuration;
mod emails;
mod file_formats;
mod fixture;
mod guide;
mod indigo;
mod indigo_clients;
mod indigo_pitfalls;
mod interrupted;
mod keycloak;
mod keycloak_conditions;
mod keycloak_export;
mod keycloak_roles;
mod keycloak_tokens;
mod ldif;
mod limits;
mod scim;
mod user_exports;
mod voms;
mod voms_defaults;
