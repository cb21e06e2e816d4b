//! Protocol logic that needs stored records: OAuth grants, OpenID Federation, the SAML identity provider and VOMS.

pub mod openid_federation;
pub(crate) mod oauth;
pub mod saml_idp;
pub mod voms;
