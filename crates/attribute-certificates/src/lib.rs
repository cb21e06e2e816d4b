//! VOMS attribute certificates, from which grid sites learn a user's groups and roles.
//!
//! [`AttributeCertificateSigner`] issues them, [`AttributeCertificate`] parses and verifies them, and
//! [`ProxyCertificate`] carries them to a site. [`X500Name`] is a distinguished name in the formats that site
//! configuration files and software use; [`format_lsc`] and [`format_vomses_line`] generate those files.

mod content;
mod credential;
mod csr;
mod der;
mod name;
mod parse;
mod pem;
mod proxy;
mod signer;
mod site_files;
mod verify;

pub use content::{AttributeCertificateContent, GenericAttribute, SerialNumber};
pub use credential::{InvalidCredentialError, ProxyCredential};
pub use der::DerError;
pub use name::{InvalidNameError, X500Name};
pub use parse::{AttributeCertificate, CertificateExtension, parse_proxy_extension};
pub use pem::to_pem;
pub use proxy::{ProxyCertificate, ProxyCertificateError, ProxySignatureAlgorithm};
pub use signer::{
    AttributeCertificateSigner, IssuanceError, IssuedAttributeCertificate, SignerError, SignerWarning, SigningKey,
    SigningKeyError, parse_pem_certificates,
};
pub use site_files::{format_lsc, format_vomses_line};
pub use verify::{SiteContext, SiteVerificationError, VomsLibrary};
