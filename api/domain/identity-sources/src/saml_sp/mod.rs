//! SAML sign-in with Woad as the service provider, at a single IdP or at any IdP of a federation.
//!
//! As for any provider, the browser is redirected with a [`UpstreamLoginState`](crate::provider::UpstreamLoginState) in a cookie. The
//! response is posted from the IdP's site and therefore arrives without cookies. It is verified and
//! [stored](response::store), and the browser that requested it [retrieves it](response::redeem) after a redirect. From then
//! on it is handled like any other [upstream identity](identifiers::map_assertion).

pub mod response;
mod validate;
pub mod feeds;
pub mod identifiers;
pub mod idps;
pub mod metadata_sync;
pub mod logout;
mod search;
mod service_provider;

pub use search::{IdpSummary, IdpSearchIndex};
pub use service_provider::{ACS_PATH, LOGOUT_PATH, entity_id, render_metadata, metadata_url, find_oldest_source, build_service_provider, build_sign_in_url};
pub use woad_saml::{VerifiedAssertion, SamlError, SamlIdp, SamlKeyPairs, ReceivedMessage, LocalSp};

pub(crate) use validate::{validate_settings, validate_metadata};
