//! Upstream SAML IdPs: fetches their metadata and handles the users who sign in through them.

mod acs;
mod download;
mod cache;
mod load;

pub use acs::handle_response;
pub use load::load_metadata;

pub(crate) use download::test_feeds;
pub(crate) use cache::SamlCache;
