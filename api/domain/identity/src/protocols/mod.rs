//! Protocol logic that needs stored records: OAuth grants, OpenID Federation, the SAML identity provider and VOMS.

pub mod federation;
pub(crate) mod oauth;
pub mod saml;
pub mod voms;
