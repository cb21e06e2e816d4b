//! Protocol logic that needs stored records: OAuth grants, OpenID Federation, the SAML identity provider and VOMS.

pub mod entity_info;
pub mod federation_key;
pub mod forward_auth;
pub mod oauth;
pub mod openid_federation;
pub mod saml_idp;
pub mod voms;
