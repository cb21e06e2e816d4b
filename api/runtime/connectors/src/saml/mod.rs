//! Upstream SAML IdPs: fetches their metadata and handles the users who sign in through them.

mod arrive;
mod download;
mod kept;
mod load;

pub use arrive::arrive;
pub use load::load;

pub(crate) use download::test;
pub(crate) use kept::Kept;
