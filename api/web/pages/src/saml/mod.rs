//! SAML endpoints: Woad as a service provider (`sp`) and as an identity provider (`idp`).

pub(crate) mod idp;
pub(crate) mod page;
pub(crate) mod sp;
