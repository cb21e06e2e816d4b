//! Authentication with access tokens (RFC 6750).

mod sender_constraint;
mod call;
mod error;
mod extract;

#[cfg(test)]
mod tests;

pub use call::{TokenLocation, VerifiedBearer, BearerCall, ScimCall, UserinfoCall};
pub use error::BearerError;
pub use extract::token_from_header;
