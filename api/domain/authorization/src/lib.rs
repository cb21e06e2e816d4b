//! Authorization for applications: roles, policy decisions, reports, access reviews and organisations.
//!
//! This crate extends the domain on top of `woad-identity`, which owns the records. It consists of synchronous
//! functions over a transaction or a view. Each takes the caller and checks their permission. A function fails with an
//! [`AbortError`](raft_store_core::AbortError) if the caller lacks the permission or storage fails, and otherwise with
//! [`AuthorizationError`], before it has written anything.

#![expect(clippy::missing_errors_doc, reason = "errors are documented once, in the crate documentation")]

// `testing.rs` is shared with `woad-events`, and names this crate in both.
#[cfg(test)]
extern crate self as woad_authorization;

mod error;
pub mod find;
pub mod organisation;
pub mod policy;
pub mod report;
pub mod review;
pub mod role;
pub mod sweep;
pub mod time;

#[cfg(test)]
mod testing;

pub use error::{AuthorizationError, AuthorizationResult};
pub use find::resolve_holder;
