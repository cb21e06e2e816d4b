//! Runs third-party provisioning tools against a follower over TLS, at `/scim/v2` and at the INDIGO IAM API.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod fixture;
mod indigo;
mod schemathesis;
mod scim2;
