//! The device authorization grant (RFC 8628): a program without a browser shows a user code, and its user approves it in
//! a browser elsewhere.
//!
//! [`begin()`] makes the codes. Somebody who is signed in enters the user code: [`look()`] says what the page shows, and
//! [`approve`] or [`deny`] what becomes of it. The program polls with its device code, and [`redeem()`] gives it tokens
//! once. Remembered approvals never count here: whoever sends somebody a link could otherwise get that person's tokens.

mod begin;
mod decide;
mod guess;
mod look;
mod record;
mod redeem;
mod user_code;

#[cfg(test)]
mod redeem_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use begin::{BeginError, Begun, DEFAULT_SECONDS, DeviceSeed, begin, client};
pub use decide::{approve, deny};
pub use look::{DeviceAsk, NotAsked, look};
pub use record::{DeviceCode, DeviceCodeByUserCode, DeviceCodes, State};
pub use redeem::{PollError, PresentedDeviceCode, may_be_approved, redeem};
pub use user_code::UserCode;

/// How often a device may poll, in s (RFC 8628 §3.2).
pub const INTERVAL_SECONDS: u32 = 5;
/// How long an approved code can still be redeemed, at least, in ms: a device that asks rarely must not miss an approval
/// in the last moment.
pub const APPROVED_LIFE_MS: u64 = 300_000;
/// How long a code that has ended is remembered, in ms, so that device and user are told that it has.
pub const ENDED_KEPT_MS: u64 = 600_000;
/// How long a redeemed code gives the same refresh token again, in ms, for a device that lost the answer. After a timeout
/// it asks only after a longer pause (RFC 8628 §3.5).
pub const REPEATED_MS: u64 = 120_000;
