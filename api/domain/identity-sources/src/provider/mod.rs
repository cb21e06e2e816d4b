//! Sign-in through an upstream OpenID Connect or OAuth 2 provider, using the authorization code flow with PKCE. Parts
//! are shared with [SAML](crate::saml).
//!
//! The browser is redirected with a [`Departure`] in a cookie; nothing is stored on the server. The response is
//! accepted only with that cookie, at the same source's callback URL, and with an ID token that [`id_token()`] accepts.
//! An unknown user gets an [`Arrival`] in a cookie, with which they can register, or link an existing account after
//! signing in to it.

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
