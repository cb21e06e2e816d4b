//! Validates client certificates and proxies the way research grid sites do.
//!
//! Grid users seldom present their own certificate. They sign a short-lived proxy certificate for a program (RFC 3820),
//! which may in turn sign another proxy. CAs are installed as a directory of files, with revocation lists and with
//! policies that restrict the subjects each CA may certify.
//!
//! - [`ProvenKey`] plugs into TLS and makes clients prove possession of their key.
//! - [`Trust`] holds the current [`Authorities`] of such a directory.
//! - [`Authorities::judge`] returns the identity behind a certificate chain, or a readable reason for rejecting it.
//!
//! This crate knows nothing about HTTP, accounts, or the contents of the VOMS attributes in proxies.

mod authorities;
mod certificate;
mod constraints;
mod der;
#[doc(hidden)]
pub mod fuzz;
mod handshake;
mod key;
mod limits;
mod name;
mod policy;
mod presented;
mod provider;
mod proxy;
mod refused;
mod revocation;
mod time;
mod trust;

pub use authorities::{Authorities, AuthorityReport, EndedLists, Finding, ListReport};
pub use certificate::Malformed;
pub use handshake::{ProvenKey, refused_handshake};
pub use key::KeyFault;
pub use limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES, MAX_PROXIES};
pub use name::Name;
pub use presented::Presented;
pub use provider::crypto_provider;
pub use refused::{ListFault, ProxyFault, Refused, Whose};
pub use trust::Trust;
