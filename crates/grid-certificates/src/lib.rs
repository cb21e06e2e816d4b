//! Validates client certificates and proxies the way research grid sites do.
//!
//! Grid users seldom present their own certificate. They sign a short-lived proxy certificate for a program (RFC 3820),
//! which may in turn sign another proxy. CAs are installed as a directory of files, with revocation lists and with
//! policies that restrict the subjects each CA may certify.
//!
//! - [`KeyPossessionVerifier`] plugs into TLS and makes clients prove possession of their key.
//! - [`CaTrustStore`] holds the current [`TrustedCas`] of such a directory.
//! - [`TrustedCas::validate_client`] returns the identity behind a certificate chain, or a readable reason for
//!   rejecting it.
//!
//! This crate knows nothing about HTTP, accounts, or the contents of the VOMS attributes in proxies.

mod certificate;
mod error;
#[doc(hidden)]
pub mod fuzz;
mod handshake;
mod key;
mod limits;
mod name;
mod name_constraints;
mod policy;
mod provider;
mod proxy;
mod revocation;
mod time;
mod trust_store;
mod trusted_cas;
mod validate;

pub use certificate::MalformedCertificateError;
pub use error::{CertificateRole, CertificateValidationError, CrlError, InvalidProxyError};
pub use handshake::{KeyPossessionVerifier, handshake_rejection};
pub use key::UnusableKeyError;
pub use limits::{MAX_CERTIFICATES, MAX_CHAIN_BYTES, MAX_PROXIES};
pub use name::CertificateName;
pub use provider::crypto_provider;
pub use trust_store::CaTrustStore;
pub use trusted_cas::{CaFinding, CaReport, CrlStatus, ExpiredCrlPolicy, TrustedCas};
pub use validate::ValidatedChain;
