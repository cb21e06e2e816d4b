//! SAML institutes: fetching their metadata, and receiving people from them.

mod arrive;
mod download;
mod kept;
mod load;

pub use arrive::arrive;
pub use load::load;

pub(crate) use download::test;
pub(crate) use kept::Kept;
