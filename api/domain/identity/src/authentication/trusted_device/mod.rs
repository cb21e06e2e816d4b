//! Trusted devices: browsers in which a user is not asked for their second factor for some days.
//!
//! Trust is not an authentication method. A session that relies on it has a single factor, so everything that demands
//! two still asks for the second. See `docs/administer/mfa.md`.

mod manage;
mod record;

pub(crate) use manage::add;
pub use manage::{DeviceNotFoundError, MAX_TRUSTED_DEVICES, NewTrustedDevice, can_skip_factor, offered_days, remove};
pub(crate) use record::{TrustNotBefore, list, list_stored, purge};
pub use record::{TrustedDevice, TrustedDeviceList, TrustedDevices};
