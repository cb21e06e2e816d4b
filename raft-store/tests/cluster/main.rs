//! Tests with real members on loopback, using RocksDB, TLS and Raft.

#![allow(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::print_stderr,
    missing_docs,
    unreachable_pub,
    reason = "tests"
)]

mod address_change;
mod agreement;
mod backup;
mod certificates;
mod compaction;
mod distant_replica;
mod fixture;
mod mass_expiry;
mod members;
mod peers;
#[path = "../../../tests/src/ports.rs"]
mod ports;
mod recovery;
mod relay;
mod removal;
mod rotation;
mod serialisable;
mod shutdown;
mod slow_links;
mod snapshots;
mod upgrade;
