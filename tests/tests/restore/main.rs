//! Tests clusters that lose everything and are restored from their backups, and backup targets that fail.

mod clocks;
mod damaged;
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
