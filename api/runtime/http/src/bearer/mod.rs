//! Authentication with access tokens (RFC 6750).

mod bound;
mod call;
mod error;
mod presented;

#[cfg(test)]
mod tests;

pub use call::{Accepts, Bearer, BearerCall, ScimCall, UserinfoCall};
pub use error::BearerError;
pub use presented::in_header;
