//! Runs third-party provisioning tools against a follower over TLS, at `/scim/v2` and at the INDIGO IAM API.

mod fixture;
mod indigo;
mod schemathesis;
mod scim2;
