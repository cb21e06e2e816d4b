//! Tests users on three nodes: single-use credentials, the device flow, unique names, suspension, password guessing and
//! permissions.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod devices;
mod ended_at_once;
mod guessing;
mod rights;
mod roles;
mod single_use;
mod suspension;
mod uniqueness;
mod world;
