//! The terms that decide which AUP signatures are valid, and until when.

use raft_store_core::Timestamp;

use super::ASKED_AGAIN;
use crate::user::User;

const DAY_MS: u64 = 24 * 3600 * 1000;
/// The default grace period: how long users can continue without a new signature after the AUP changes.
pub const GRACE_MS: u64 = 14 * DAY_MS;

/// The part of a realm's AUP that decides whether a user is blocked. It is stored in the realm's record. All times are
/// cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Terms {
    /// When this version of the AUP took effect. Signatures from then on apply to it.
    #[prost(uint64, tag = "1")]
    pub since_ms: u64,
    /// The end of the grace period for users who were not blocked at the last change.
    #[prost(uint64, tag = "2")]
    pub until_ms: u64,
    /// Signatures older than this were already invalid at the last change. Zero means that all were valid and no user
    /// needed one.
    #[prost(uint64, tag = "3")]
    pub void_before_ms: u64,
    /// The number of days for which a signature is valid, or zero for as long as the version is current.
    #[prost(uint32, tag = "4")]
    pub validity_days: u32,
}

impl Terms {
    fn validity_ms(&self) -> u64 {
        u64::from(self.validity_days) * DAY_MS
    }

    /// Returns whether a signature made at this time applies to the current version.
    #[must_use]
    pub const fn is_for_them(&self, signed_ms: u64) -> bool {
        signed_ms >= self.since_ms
    }

    /// Returns the time from which a user is blocked until they sign again. Zero means that they already are; `None`
    /// means never, as long as the AUP is unchanged.
    #[must_use]
    pub fn stop_ms(&self, person: &User) -> Option<u64> {
        let signed = person.aup_signed_ms;
        if person.service_account {
            return None;
        }
        if signed == ASKED_AGAIN {
            return Some(0);
        }
        let own = match self.validity_days {
            _ if !self.is_for_them(signed) => 0,
            0 => return None,
            _ => signed.saturating_add(self.validity_ms()),
        };
        Some(if signed < self.void_before_ms { own } else { own.max(self.until_ms) })
    }

    /// Returns whether a user must sign before they can continue.
    #[must_use]
    pub fn stop(&self, person: &User, now: Timestamp) -> bool {
        self.stop_ms(person).is_some_and(|at| at <= now.0)
    }

    /// Returns the cutoff time: users who signed before it are blocked at `now`.
    pub(super) fn void_at(&self, now: Timestamp) -> u64 {
        if now.0 < self.until_ms {
            return self.void_before_ms;
        }
        let ended = if self.validity_days == 0 { 0 } else { (now.0 + 1).saturating_sub(self.validity_ms()) };
        self.void_before_ms.max(self.since_ms).max(ended)
    }
}
