//! One-time links for password resets and first passwords. The holder of a link may set a user's password once, within
//! an hour or, for a new account, within a week.

mod create;
mod record;
mod redeem;

#[cfg(test)]
mod tests;

pub use create::{CreateLinkError, CreatedLink, MAX_LIFETIME, create, create_decoy};
pub use record::{LinkKind, OneTimeLink, OneTimeLinks};
pub use redeem::{InvalidLinkError, LiveLink, redeem, validate};
