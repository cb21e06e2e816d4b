//! Validates Woad's access tokens without calling Woad for each one: the signature, issuer, audience, validity period
//! and revocation status, and the proof of a sender-constrained token. A [`Verifier`] fetches the realm's keys and its
//! revocation list. If these are older than the application allows, every token is rejected. A [`VerifierSet`]
//! combines the verifiers of several realms.
//!
//! ```no_run
#![doc = include_str!("../examples/check.rs")]
//! ```

mod jws;
mod proof;
mod realm_state;
mod refused;
mod resource_path;
mod settings;
mod token;
mod uri;
mod verifier;
mod verifier_set;

pub use proof::Request;
pub use realm_state::NotRead;
pub use refused::Refused;
pub use settings::{Settings, WLCG_ANY_AUDIENCE};
pub use token::Token;
pub use verifier::Verifier;
pub use verifier_set::{DuplicateIssuerError, VerifierSet};
