//! Tests client certificates and proxies against installed CAs.

#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, missing_docs, unreachable_pub, reason = "tests")]

mod authorities;
mod bad_input;
mod constraints;
mod files;
mod handshake;
mod installed;
mod pki;
mod policies;
mod proxies;
mod revocation;
mod vectors;
