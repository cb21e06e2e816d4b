//! Sign-in through an upstream OpenID Connect or OAuth 2 provider, using the authorization code flow with PKCE. Parts
//! are shared with [SAML](crate::saml_sp).
//!
//! The browser is redirected with a [`UpstreamLoginState`] in a cookie; nothing is stored on the server. The response is
//! accepted only with that cookie, at the same source's callback URL, and with an ID token that [`id_token()`] accepts.
//! An unknown user gets an [`UnlinkedIdentity`] in a cookie, with which they can register, or link an existing account after
//! signing in to it.

mod unlinked_identity;
mod login_state;
mod login;
mod id_token;
mod metadata;

pub use unlinked_identity::{UnlinkedIdentity, link_to_caller};
pub use login_state::{CallbackParams, INDIGO_CALLBACK_PATH, UpstreamLoginState, CallbackError, redirect_uri};
pub use login::{LoginDecision, complete_login, record_missing_groups, decide_login};
pub use id_token::{UpstreamIdTokenError, UpstreamIdentity, verify_id_token};
pub use metadata::{ProviderMetadata, is_accepted_issuer, discovery_url};

pub(crate) use metadata::TENANT_PLACEHOLDER;
