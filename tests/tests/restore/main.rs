//! Tests clusters that lose everything and are restored from their backups, and backup targets that fail.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod clocks;
mod damaged;
#[expect(clippy::unwrap_used, reason = "as in the tests that it was written for")]
#[path = "../../../crates/backup/tests/targets/fake_s3.rs"]
mod fake_s3;
mod load;
mod lost_quorum;
mod object_store;
mod observer;
mod operator;
mod point_in_time;
mod repeated;
mod saml_keys;
mod single_realm;
mod targets;
mod tenant;
