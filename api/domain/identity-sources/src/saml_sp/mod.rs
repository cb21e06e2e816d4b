//! SAML sign-in with Woad as the service provider, at a single IdP or at any IdP of a federation.
//!
//! As for any provider, the browser is redirected with an
//! [`UpstreamLoginState`](crate::oidc_upstream::UpstreamLoginState) in a cookie. The response is posted from the IdP's
//! site and therefore arrives without cookies. It is verified and [stored](response::store), and the browser that
//! requested it [retrieves it](response::redeem) after a redirect. From then on it is handled like any other [upstream
//! identity](identifiers::map_assertion).

mod assertion_claims;
pub mod feeds;
pub mod identifiers;
pub mod idps;
pub mod logout;
pub mod response;
mod search;
mod service_provider;
mod settings_validation;
pub mod store_idps;

pub use search::{IdpSearchIndex, IdpSummary};
pub use service_provider::{
    ACS_PATH, LOGOUT_PATH, build_service_provider, build_sign_in_url, entity_id, find_oldest_source, metadata_url,
    render_metadata,
};
pub use woad_saml::{LocalSp, ReceivedMessage, SamlError, SamlIdp, SamlKeyPairs, VerifiedAssertion};

pub(crate) use settings_validation::{validate_metadata, validate_settings};
