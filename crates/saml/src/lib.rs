//! The SAML 2.0 wire format: messages, metadata, and the parts of XML Signature and XML Encryption that SAML needs.
//!
//! A document is parsed once, and the element whose signature is verified is the element that is read. References are
//! never resolved: a signature is valid only for its parent element.
//! `docs/internals/adr/0053-own-saml-signature-verifier.md` explains why this is not left to a library.
//!
//! This crate knows nothing about accounts, does not read the clock, and opens no files or connections. Times are
//! seconds since the Unix epoch.

pub mod attribute;
mod binding;
pub mod category;
pub mod certificate;
mod encryption;
mod entity_info;
mod error;
#[doc(hidden)]
pub mod fuzz;
mod instant;
mod key_pair;
mod local_idp;
mod local_sp;
mod logout;
mod message;
pub mod metadata;
mod name_id;
mod namespaces;
mod response;
mod role_descriptor;
mod saml_idp;
mod saml_sp;
mod signature;
mod verify_assertion;
mod xml;

pub use binding::{MAX_MESSAGE_BYTES, ReceivedMessage};
pub use entity_info::{Contact, EntityInfo, EntityLogo};
pub use error::SamlError;
pub use key_pair::{KeyPairError, SamlKeyPairs};
pub use local_idp::{AssertionContent, FailureStatus, LocalIdp};
pub use local_sp::{AuthnRequest, EncodedRequest, LocalSp, SpRequirements};
pub use logout::{LogoutRequest, SingleLogout};
pub use name_id::NameId;
pub use saml_idp::{SamlIdp, UnusableIdpError};
pub use saml_sp::{SamlSp, VerifiedAuthnRequest};
pub use verify_assertion::VerifiedAssertion;
