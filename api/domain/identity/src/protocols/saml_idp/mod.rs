//! The SAML identity provider, which signs users in to SAML applications (service providers).
//!
//! Such an application is a [client](crate::clients::client::SamlSettings). [`begin_login`] converts its request to an
//! authorization request, so that login, second factors, the AUP, consent and scope policies work as for any client.
//! The code goes not to the application but to one of Woad's own pages, which calls [`redeem_code_for_assertion`] to
//! get the content of the assertion.

mod assertion;
pub(crate) mod attributes;
pub mod logout;
mod provider;
mod request;

pub use assertion::{HOOK_GRANT_TYPE, redeem_code_for_assertion};
pub use provider::{load_provider, render_certificate, render_metadata};
pub use request::{PendingSamlRequest, SamlRequestError, begin_idp_initiated_login, begin_login};
pub use woad_saml::{AssertionContent, FailureStatus, LocalIdp, ReceivedMessage, SamlError, SamlKeyPairs};

/// The path of the identity provider's metadata. Their URL is also its entity ID.
pub const METADATA_PATH: &str = "/saml/idp/metadata";
/// The path of the identity provider's signing certificate.
pub const CERTIFICATE_PATH: &str = "/saml/idp/certificate";
/// The single sign-on endpoint, which receives authentication requests.
pub const SSO_PATH: &str = "/saml/idp/sso";
/// The page that receives the response to the authorization request.
pub const RESPONSE_PATH: &str = "/saml/idp/answer";
/// The single logout endpoint.
pub const LOGOUT_PATH: &str = "/saml/idp/logout";
