//! Authentication with access tokens (RFC 6750).

mod call;
mod error;
mod extract;
mod sender_constraint;

#[cfg(test)]
mod tests;

pub use call::{BearerCall, ScimCall, TokenLocation, UserinfoCall, VerifiedBearer};
pub use error::BearerError;
pub use extract::token_from_header;
