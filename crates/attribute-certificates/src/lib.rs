//! VOMS attribute certificates, from which grid sites learn a user's groups and roles.
//!
//! [`Signer`] issues them, [`AttributeCertificate`] parses and verifies them, and [`Proxy`] carries them to a site.
//! [`Name`] is a distinguished name in the formats that site configuration files and software use; [`lsc`] and
//! [`vomses_line`] generate those files.

mod content;
mod der;
mod name;
mod pem;
mod proxy;
mod read;
mod request;
mod signer;
mod sites;
mod verify;

pub use content::{Content, GenericAttribute, SerialNumber};
pub use der::Malformed;
pub use name::{InvalidName, Name};
pub use pem::to_pem;
pub use proxy::{Algorithm, Proxy, ProxyFault};
pub use read::{AttributeCertificate, Extension, in_proxy};
pub use signer::{IssueFault, Issued, KeyFault, Signer, SignerFault, SignerWarning, SigningKey, certificates};
pub use sites::{lsc, vomses_line};
pub use verify::{Program, Site, SiteFault};
