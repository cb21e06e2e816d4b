//! Whose signature counts, and until when.

use raft_store_core::Timestamp;

use super::ASKED_AGAIN;
use crate::user::User;

const DAY_MS: u64 = 24 * 3600 * 1000;
/// How long people work on without a new signature when rules are new, unless the change says something else.
pub const GRACE_MS: u64 = 14 * DAY_MS;

/// What of a realm's rules decides whether somebody may go on. Stands in the realm's record; all times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Terms {
    /// When this version of the rules came. Signatures from then on are for it.
    #[prost(uint64, tag = "1")]
    pub since_ms: u64,
    /// Until when nobody is stopped who could go on at the last change.
    #[prost(uint64, tag = "2")]
    pub until_ms: u64,
    /// Signatures from before this counted no more at the last change already. Zero: all did, and nobody needed one.
    #[prost(uint64, tag = "3")]
    pub void_before_ms: u64,
    /// For how many days a signature counts; zero: as long as the version.
    #[prost(uint32, tag = "4")]
    pub validity_days: u32,
}

impl Terms {
    fn validity_ms(&self) -> u64 {
        u64::from(self.validity_days) * DAY_MS
    }

    /// Whether a signature of this time is for the present version.
    #[must_use]
    pub const fn is_for_them(&self, signed_ms: u64) -> bool {
        signed_ms >= self.since_ms
    }

    /// From when somebody is stopped until they sign again; zero: they are already. `None`: never, as long as the rules stay.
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

    /// Whether somebody has to sign before they go on.
    #[must_use]
    pub fn stop(&self, person: &User, now: Timestamp) -> bool {
        self.stop_ms(person).is_some_and(|at| at <= now.0)
    }

    /// Before when people must have signed for being stopped now.
    pub(super) fn void_at(&self, now: Timestamp) -> u64 {
        if now.0 < self.until_ms {
            return self.void_before_ms;
        }
        let ended = if self.validity_days == 0 { 0 } else { (now.0 + 1).saturating_sub(self.validity_ms()) };
        self.void_before_ms.max(self.since_ms).max(ended)
    }
}
