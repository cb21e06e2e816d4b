//! Tests how RocksDB, its options, the sentinel and the startup checks handle a damaged data directory. Acknowledged
//! data is never lost silently (docs/internals/store.md, rules 6 and 15).

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::print_stderr,
    missing_docs,
    unreachable_pub,
    reason = "tests"
)]

#[path = "../cluster/fixture.rs"]
#[allow(dead_code, reason = "the same tables and clusters, of which these tests use a part")]
mod fixture;

mod data_dir;
mod files;
#[path = "../../../tests/src/ports.rs"]
mod ports;
mod power_failure;
mod rocksdb_files;
mod sentinel;
