//! Token exchange (RFC 8693): a service exchanges a token that it received for one of its own, with the same user or
//! client as subject.
//!
//! The client must be registered for the grant type, and an exchange policy of the realm must permit the pair of
//! clients. The new token is independent from then on: it outlives the subject token, and becomes invalid with its
//! client, with its subject, or by revocation.

mod error;
pub mod policy;
mod redeem;
mod scope_check;
mod subject_token;

#[cfg(test)]
mod tests;

pub use error::ExchangeError;
pub use redeem::{ExchangeOutcome, PresentedExchange, redeem};
pub use scope_check::{ScopeCheckOutcome, explain};
