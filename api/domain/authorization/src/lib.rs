//! Who may do what in applications: roles, policy decisions, events for other systems, reports and reviews, organisations.
//!
//! More of the domain, on top of `woad-identity`, which has the records: synchronous functions over a transaction or a view. Each is
//! told who calls, and checks their right. It fails with an [`Abort`](raft_store_core::Abort) when they may not or storage fails, and
//! else with a [`Refused`], before it has written anything.

#![expect(clippy::missing_errors_doc, reason = "said once, above")]

// `testing.rs` is shared with `woad-events`, and names this crate in both.
#[cfg(test)]
extern crate self as woad_authorization;

pub mod find;
pub mod organisation;
pub mod policy;
mod refused;
pub mod report;
pub mod review;
pub mod role;
pub mod sweep;
pub mod time;

#[cfg(test)]
mod testing;

pub use find::holder;
pub use refused::{Done, Refused};
