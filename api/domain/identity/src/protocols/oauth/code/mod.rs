//! Authorization codes (RFC 6749 §4.1.2): 256 random bits, redeemable once, within a minute, at any replica.
//!
//! A code's record is kept for a while after use, so that presenting the code again revokes the grant.

mod record;
mod redeem;

#[cfg(test)]
mod tests;

pub use record::{AuthorizationCode, CODE_LIFETIME_MS, Codes, USED_CODE_RETENTION_MS};
pub use redeem::{PresentedCode, RedeemCodeError, RedeemedGrant, redeem};
