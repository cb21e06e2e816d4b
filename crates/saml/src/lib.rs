//! The SAML 2.0 wire format: messages, metadata, and the parts of XML Signature and XML Encryption that SAML needs.
//!
//! A document is parsed once, and the element whose signature is verified is the element that is read. References are
//! never resolved: a signature is valid only for its parent element. `docs/adr/0053-saml-verifier.md` explains why this
//! is not left to a library.
//!
//! This crate knows nothing about accounts, does not read the clock, and opens no files or connections. Times are
//! seconds since the Unix epoch.

mod application;
mod assertion;
pub mod attribute;
mod binding;
pub mod certificate;
mod encryption;
mod fault;
mod identity_provider;
mod instant;
mod institute;
mod key_pair;
mod logout;
mod message;
pub mod metadata;
mod name_id;
mod names;
mod response;
mod role;
mod service_provider;
mod signature;
mod xml;

pub use application::{Application, Requested};
pub use assertion::Assertion;
pub use binding::{MAX_MESSAGE, Received};
pub use fault::Fault;
pub use identity_provider::{IdentityProvider, Statement, Status};
pub use institute::{Institute, Unusable};
pub use key_pair::{KeyPairs, UnusableKey};
pub use logout::{LogoutRequest, Logouts};
pub use name_id::NameId;
pub use service_provider::{AuthnRequest, ServiceProvider};
