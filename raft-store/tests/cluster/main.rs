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

mod agreement;
mod mass_expiry;
mod backup;
mod certificates;
mod slow_links;
mod members;
mod address_change;
mod peers;
#[path = "../../../tests/src/ports.rs"]
mod ports;
mod recovery;
mod relay;
mod removal;
mod rotation;
mod serialisable;
mod snapshots;
mod shutdown;
mod upgrade;
mod fixture;
