//! Tests client certificates and proxies against installed CAs.

#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, missing_docs, unreachable_pub, reason = "tests")]

mod bad_input;
mod ca_dir;
mod cas;
mod files;
mod handshake;
mod name_constraints;
mod pki;
mod policies;
mod proxies;
mod revocation;
mod vectors;
