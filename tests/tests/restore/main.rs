//! Tests clusters that lose everything and are restored from their backups, and backup targets that fail.

#![expect(clippy::indexing_slicing, reason = "a test may stop at the first surprise")]

mod bucket;
mod clocks;
mod damaged;
mod destroyed;
mod lost_quorum;
mod operator;
mod places;
#[expect(clippy::unwrap_used, reason = "as in the tests that it was written for")]
#[path = "../../../crates/backup/tests/targets/store.rs"]
mod store;
mod stream;
mod twice;
