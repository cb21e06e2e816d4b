//! Upstream SAML IdPs: fetches their metadata and handles the users who sign in through them.

mod acs;
mod cache;
mod download;
mod load;

pub use acs::handle_response;
pub use load::load_metadata;

pub(crate) use cache::SamlCache;
pub(crate) use download::test_feeds;
