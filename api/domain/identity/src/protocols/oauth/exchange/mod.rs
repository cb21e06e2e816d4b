//! Token exchange (RFC 8693): a service trades a token that it was sent for one of its own, about the same person or
//! service.
//!
//! Whoever exchanges must have been registered for it, and a policy of the realm must permit these two clients. What is
//! exchanged stands by itself from then on: it outlives the token it was made of, and ends with its client, with whom it is
//! about, or by revocation.

mod error;
mod judge;
pub mod policy;
mod redeem;
mod subject;

#[cfg(test)]
mod tests;

pub use error::ExchangeError;
pub use judge::{ScopeJudged, explain};
pub use redeem::{Exchanged, PresentedExchange, redeem};
