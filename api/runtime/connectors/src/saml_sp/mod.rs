//! Upstream SAML IdPs: fetches their metadata and handles the users who sign in through them.

mod cache;
mod consume_response;
mod download_metadata;
mod failed_queries;
mod load_metadata;
mod query_idp;

pub use consume_response::handle_response;
pub use load_metadata::load_metadata;

pub(crate) use cache::SamlCache;
pub(crate) use download_metadata::{test_feeds, to_memory};
