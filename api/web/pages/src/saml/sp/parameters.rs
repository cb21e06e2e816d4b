//! The query parameters with which a SAML sign-in starts.

/// The parameter with an IdP's entity ID, named as in INDIGO IAM.
pub(crate) const IDP: &str = "idp";
/// The parameter that marks a request as the consequence of an unsolicited response.
pub(crate) const UNSOLICITED: &str = "unsolicited";
