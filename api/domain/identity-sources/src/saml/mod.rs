//! Signing in by SAML, at one institute or at any of a federation's.
//!
//! A browser leaves with a [`Departure`](crate::provider::Departure) in a cookie, as for any provider. The answer is posted from the
//! institute's site, so without cookies: it is verified and [kept](answer::keep), and the browser that asked for it
//! [takes it up](answer::take) by a redirect. From then on it is what any provider has [vouched](identifiers::vouched).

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
