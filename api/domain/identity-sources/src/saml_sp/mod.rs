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
pub mod idp_changes;
mod idp_rules;
mod idp_view;
pub mod idps;
pub mod logout;
pub mod on_demand;
pub mod response;
mod search;
mod service_provider;
mod settings_validation;
pub mod store_idps;

pub use idp_rules::RULE_SETTINGS;
pub use idp_view::{ContactView, IdpPage, IdpView, find_idp_view, list_idp_views};
pub use search::{IdpSearchIndex, IdpSummary};
pub(crate) use service_provider::list_requirements;
pub use service_provider::{
    ACS_PATH, LOGOUT_PATH, build_discovery_url, build_service_provider, encode_request, entity_id, find_oldest_source,
    metadata_url, render_metadata,
};
pub use woad_saml::{EncodedRequest, LocalSp, ReceivedMessage, SamlError, SamlIdp, SamlKeyPairs, VerifiedAssertion};

pub(crate) use settings_validation::{validate_level, validate_metadata, validate_new_classes, validate_settings};
