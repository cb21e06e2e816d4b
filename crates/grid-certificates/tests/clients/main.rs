//! Tests client certificates and proxies against installed CAs.

#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, missing_docs, unreachable_pub, reason = "tests")]

mod cas;
mod bad_input;
mod name_constraints;
mod files;
mod handshake;
mod ca_dir;
mod pki;
mod policies;
mod proxies;
mod revocation;
mod vectors;
