//! SAML sign-in with Woad as the service provider, at a single IdP or at any IdP of a federation.
//!
//! As for any provider, the browser is redirected with a [`Departure`](crate::provider::Departure) in a cookie. The
//! response is posted from the IdP's site and therefore arrives without cookies. It is verified and
//! [stored](answer::keep), and the browser that requested it [retrieves it](answer::take) after a redirect. From then
//! on it is handled like any other [upstream identity](identifiers::vouched).

pub mod answer;
mod check;
pub mod feeds;
pub mod identifiers;
pub mod institutes;
pub mod load;
pub mod logout;
mod search;
mod service;

pub use search::{Listed, Search};
pub use service::{CONSUMER_PATH, LOGOUT_PATH, entity_id, metadata, metadata_url, oldest, service_provider, sign_in};
pub use woad_saml::{Assertion, Fault, Institute, KeyPairs, Received, ServiceProvider};

pub(crate) use check::{check, document};
