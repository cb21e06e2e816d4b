//! Browser sessions: a user who has signed in need not do so again for a while.
//!
//! A session is found by the hash of its token. It ends when it has been idle for some time, when it reaches its
//! maximum age, when it is terminated explicitly, and when all of its user's access is revoked by a suspension, a
//! deletion or a new password.

mod acr;
mod create;
mod list;
mod record;
mod terminate;
mod upstream_evidence;
mod upstream_saml_logout;
pub mod user_view;
mod validation;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod user_view_test;

pub use acr::Acr;
pub use create::{MAX_SESSIONS, SessionParams};
pub use list::SessionId;
pub(crate) use list::list;
pub use record::{
    Amr, AuthenticationEvidence, SamlIdpSession, Session, Sessions, SessionsByUser, SessionsOfUser, UserView,
};
pub use terminate::{SessionNotFoundError, revoke_all_access, sign_out, terminate};
pub use upstream_evidence::UpstreamEvidence;
pub(crate) use upstream_saml_logout::SamlNameIds;
pub use upstream_saml_logout::{set_idp_session, terminate_for_idp};
pub use validation::{InvalidSessionError, LiveSession, is_touch_due, touch, validate, validate_ignoring_blockers};

pub(crate) use create::{create, sanitise_user_agent, set_trusted_device};
pub(crate) use terminate::{purge, terminate_on_device, terminate_others};
#[cfg(test)]
pub(crate) use testing::start_session;
pub(crate) use validation::validate_by_sid;

/// How long after a sign-in the session may change its user's credentials, in ms.
pub const RECENT_SIGN_IN_MS: u64 = 15 * 60 * 1000;
/// How often the use of a session is recorded, in ms: rarely enough that browsing causes few writes.
pub const TOUCH_INTERVAL_MS: u64 = 5 * 60 * 1000;
pub(crate) use terminate::terminate_for_client;
