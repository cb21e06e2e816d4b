//! SAML 2.0 on the wire: messages, metadata, and the parts of XML Signature and XML Encryption that SAML needs.
//!
//! A document is parsed once, and the element whose signature is verified is the element that is read. No reference is ever
//! resolved: a signature counts only for its parent. `docs/adr/0053-saml-verifier.md` says why this is no library's work.
//!
//! The crate knows nothing of accounts, reads no clock, and opens no file or connection. Times are seconds since 1970.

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
