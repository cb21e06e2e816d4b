//! Sign-in through an upstream OpenID Connect or OAuth 2 provider, using the authorization code flow with PKCE. Parts
//! are shared with [SAML](crate::saml_sp).
//!
//! The browser is redirected with an [`UpstreamLoginState`] in a cookie; nothing is stored on the server. The response
//! is accepted only with that cookie, at the same source's callback URL, and with an ID token that [`verify_id_token`]
//! accepts. An unknown user gets an [`UnlinkedIdentity`] in a cookie, with which they can register, or link an existing
//! account after signing in to it.

mod id_token;
mod login;
mod login_state;
mod logout;
mod metadata;
mod requirements;
mod unlinked_identity;

pub use id_token::{UpstreamAuthentication, UpstreamIdTokenError, UpstreamIdentity, verify_id_token, verify_userinfo};
pub use login::{
    LoginDecision, MissingGroupsCause, complete_login, decide_login, find_registration_hooks, has_account,
    record_email_conflict, record_missing_groups,
};
pub use login_state::{CallbackError, CallbackParams, INDIGO_CALLBACK_PATH, UpstreamLoginState, redirect_uri};
pub use logout::build_logout_url;
pub use metadata::{ProviderMetadata, discovery_url, is_accepted_issuer};
pub use requirements::can_request_mfa;
pub use unlinked_identity::{UnlinkedIdentity, link_to_caller};

pub(crate) use metadata::TENANT_PLACEHOLDER;
