//! Tests backups on each kind of target: a directory, a real S3 server, and an S3 server that misbehaves.

#![allow(
    clippy::unwrap_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::print_stderr,
    missing_docs,
    reason = "tests"
)]

mod bucket;
mod directory;
mod fake_s3;
mod fixtures;
mod tampering;
