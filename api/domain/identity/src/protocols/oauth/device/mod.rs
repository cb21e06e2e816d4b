//! The device authorization grant (RFC 8628): a client without a browser shows a user code, and the user approves it in
//! a browser elsewhere.
//!
//! [`create_authorization`] issues the codes. A signed-in user enters the user code; [`lookup()`] returns the content
//! of the page, and [`approve`] or [`deny`] records the decision. The client polls with its device code, and
//! [`redeem()`] issues its tokens once. Remembered consent never applies here: otherwise an attacker could get a user's
//! tokens just by sending them a link.

mod approve_deny;
mod authorization;
mod lookup;
mod record;
mod redeem;
mod throttle;
mod user_code;

#[cfg(test)]
mod redeem_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use approve_deny::{approve, deny};
pub use authorization::{
    DEFAULT_LIFETIME_SECONDS, DeviceAuthorization, DeviceAuthorizationError, DeviceSeed, create_authorization,
    identify_client,
};
pub use lookup::{DeviceConsentPrompt, UserCodeError, lookup};
pub use record::{DeviceCode, DeviceCodeByUserCode, DeviceCodeState, DeviceCodes};
pub use redeem::{PollError, PresentedDeviceCode, may_be_approved, redeem};
pub use user_code::UserCode;

/// The minimum polling interval in seconds (RFC 8628 §3.2).
pub const INTERVAL_SECONDS: u32 = 5;
/// The minimum time for which an approved code can be redeemed, in ms, so that a device that polls rarely does not miss
/// a last-minute approval.
pub const APPROVED_LIFETIME_MS: u64 = 300_000;
/// How long an expired code is kept, in ms, so that the device and the user learn that it has expired.
pub const EXPIRED_RETENTION_MS: u64 = 600_000;
/// How long a redeemed code returns the same refresh token again, in ms, for a device that lost the response. After a
/// timeout, a device waits longer before it polls again (RFC 8628 §3.5).
pub const RETRY_WINDOW_MS: u64 = 120_000;
