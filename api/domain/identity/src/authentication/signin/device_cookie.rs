//! Device cookies for browsers that a user has signed in with. Their attempts are counted separately, so that an
//! attacker cannot lock the owner out.

use std::fmt;
use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read};

use crate::authentication::continuation::{self, ContinuationKind};
use crate::ids::{RealmId, UserId};

/// How long a browser is recognised after its last sign-in.
pub const DEVICE_COOKIE_LIFETIME: Duration = Duration::from_secs(180 * DAY_SECS);

/// A browser's ID.
pub(super) type DeviceId = [u8; 16];

/// The cookie that identifies a browser. It grants no access: its holder still needs the password.
#[derive(Clone, PartialEq, Eq)]
pub struct DeviceToken(String);

impl DeviceToken {
    pub(super) fn issue(read: &dyn Read, realm: &RealmId, user: UserId, device: &DeviceId) -> Result<Self, AbortError> {
        continuation::sign(read, realm, ContinuationKind::Device, &[user.0, *device].concat()).map(Self)
    }

    /// Returns the device ID in a cookie, if that browser has signed in to this account.
    pub(super) fn verify(
        read: &dyn Read,
        realm: &RealmId,
        user: UserId,
        text: &str,
    ) -> Result<Option<DeviceId>, AbortError> {
        let verified = continuation::verify(read, realm, ContinuationKind::Device, text, DEVICE_COOKIE_LIFETIME)?;
        Ok(verified.and_then(|verified| verified.payload.strip_prefix(&user.0)?.try_into().ok()))
    }

    /// Returns the cookie's value.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for DeviceToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("DeviceToken")
    }
}
