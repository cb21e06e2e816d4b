//! Signing in at an OpenID Connect or OAuth 2 provider, by an authorization code with PKCE; and what [SAML](crate::saml) shares with that.
//!
//! A browser leaves with a [`Departure`] in a cookie, and nothing is stored. Its answer counts only with that cookie, at the
//! address of the same manager, and with an ID token that [`id_token()`] accepts. Somebody unknown gets an [`Arrival`] in a cookie,
//! with which they apply for an account, or link one that they have signed in to.

mod arrival;
mod departure;
mod enter;
mod id_token;
mod metadata;

pub use arrival::{Arrival, link};
pub use departure::{Answered, COMMON_CALLBACK, Departure, WrongAnswer, redirect_uri};
pub use enter::{Reception, enter, note_missing_groups, reception};
pub use id_token::{TokenFault, Vouched, id_token};
pub use metadata::{Metadata, accepts_issuer, discovery_url};

pub(crate) use metadata::TENANT;
