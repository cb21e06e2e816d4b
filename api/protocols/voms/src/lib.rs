//! How VOMS clients speak: requests for attribute certificates and lists of members, and their answers.
//!
//! A client connects by TLS with its certificate, sends one request and reads until the server closes. [`Incoming`]
//! takes the bytes as they arrive; [`reply`] and [`members`] make the bytes that are sent back. Three kinds of clients
//! exist, whose [`Dialect`]s differ. [`routes`] tell the same facts to programs that speak no VOMS.

mod authority;
mod dialect;
mod fault;
mod json;
pub mod members;
mod metrics;
pub mod reply;
mod request;
mod xml;

#[cfg(test)]
mod authority_test;
#[cfg(test)]
mod testing;

pub use authority::{Authority, Client};
pub use dialect::{Alphabet, Dialect};
pub use fault::{Fault, Reason};
pub use json::routes;
pub use metrics::Metrics;
pub use request::{Ask, Incoming, MembersAsk, Refusal, Request, limits};
