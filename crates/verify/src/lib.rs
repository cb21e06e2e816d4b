//! Checks Woad's access tokens without asking Woad each time: signature, issuer, audience, times, revocations, and the proof of a
//! bound token. A [`Verifier`] reads the realm's keys and its list of revocations. When these are older than the application allows,
//! nothing passes.
//!
//! ```no_run
#![doc = include_str!("../examples/check.rs")]
//! ```

mod jws;
mod known;
mod proof;
mod refused;
mod settings;
mod token;
mod verifier;

pub use known::NotRead;
pub use proof::Request;
pub use refused::Refused;
pub use settings::Settings;
pub use token::Token;
pub use verifier::Verifier;
