//! The terms that decide which AUP signatures are valid, and until when.

use raft_store_core::{DAY_MS, Timestamp};

use super::SIGNATURE_REQUESTED;
use crate::users::user::User;

/// The default grace period: how long users can continue without a new signature after the AUP changes.
pub const DEFAULT_GRACE_MS: u64 = 14 * DAY_MS;

/// The part of a realm's AUP that decides whether a user is blocked. It is stored in the realm's record. All times are
/// cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct AupTerms {
    /// When this version of the AUP took effect. Signatures from then on apply to it.
    #[prost(uint64, tag = "1")]
    pub effective_at_ms: u64,
    /// The end of the grace period for users who were not blocked at the last change.
    #[prost(uint64, tag = "2")]
    pub grace_until_ms: u64,
    /// Signatures older than this were already invalid at the last change. Zero means that all were valid and no user
    /// needed one.
    #[prost(uint64, tag = "3")]
    pub invalid_before_ms: u64,
    /// The number of days for which a signature is valid, or zero for as long as the version is current.
    #[prost(uint32, tag = "4")]
    pub validity_days: u32,
}

impl AupTerms {
    fn validity_ms(&self) -> u64 {
        u64::from(self.validity_days) * DAY_MS
    }

    /// Returns whether a signature made at this time applies to the current version.
    #[must_use]
    pub const fn is_current_version(&self, signed_ms: u64) -> bool {
        signed_ms >= self.effective_at_ms
    }

    /// Returns the time from which a user is blocked until they sign again. Zero means that they already are; `None`
    /// means never, as long as the AUP is unchanged.
    #[must_use]
    pub fn blocked_from_ms(&self, user: &User) -> Option<u64> {
        let signature_ms = user.aup_signed_ms;
        if user.service_account {
            return None;
        }
        if signature_ms == SIGNATURE_REQUESTED {
            return Some(0);
        }
        let expiry_ms = match self.validity_days {
            _ if !self.is_current_version(signature_ms) => 0,
            0 => return None,
            _ => signature_ms.saturating_add(self.validity_ms()),
        };
        Some(if signature_ms < self.invalid_before_ms { expiry_ms } else { expiry_ms.max(self.grace_until_ms) })
    }

    /// Returns whether a user must sign before they can continue.
    #[must_use]
    pub fn is_blocked(&self, user: &User, now: Timestamp) -> bool {
        self.blocked_from_ms(user).is_some_and(|blocked_from_ms| blocked_from_ms <= now.0)
    }

    /// Returns the cutoff time: users who signed before it are blocked at `now`.
    pub(super) fn validity_cutoff_ms(&self, now: Timestamp) -> u64 {
        if now.0 < self.grace_until_ms {
            return self.invalid_before_ms;
        }
        let expired_before = if self.validity_days == 0 { 0 } else { (now.0 + 1).saturating_sub(self.validity_ms()) };
        self.invalid_before_ms.max(self.effective_at_ms).max(expired_before)
    }
}
