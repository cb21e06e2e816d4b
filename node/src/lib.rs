//! The `woad` binary, which runs one node of a cluster: configuration, listeners, TLS, startup and shutdown.
//!
//! This crate wires together the protocols in `api/` and the replicated store in `raft-store/`.

pub mod audit_archive;
pub mod backup;
pub mod cli;
pub mod config;
pub mod cpu;
pub mod data_dir;
pub mod dev;
pub mod exit;
pub mod foreign_peers;
pub mod health;
pub mod jobs;
mod leadership;
pub mod log;
pub mod metrics;
pub mod node_binary;
pub mod operations;
pub mod phase;
pub mod protocols;
pub mod rate_limit_sync;
pub mod recover;
pub mod reference;
pub mod rejection_audit;
pub mod rejoin;
pub mod resources;
pub mod restore;
pub mod runtime;
pub mod stats;
pub mod status;
pub mod store;
pub mod support_bundle;
pub(crate) mod systemd;
pub mod tls;
pub mod voms;

pub use woad_http::VERSION;
