//! Rate limits of device flows (RFC 8628), in this node's memory: how often devices poll, and how many codes an address
//! asked for.
//!
//! Nothing depends on it that has to be right: a device that polls too fast is told so, and gets its tokens all the same.

use std::hash::{BuildHasher as _, RandomState};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use http::StatusCode;
use woad_admission::{Source, Throttle};
use woad_identity::device::INTERVAL_SECONDS;

use crate::context::RequestContext;
use crate::error::{Code, OAuthError};
use crate::limits::DEVICE_CODES;

/// Devices that are told apart. Where two share a place, the earlier poll is forgotten.
const PLACES: usize = 4096;
/// A poll may come so much early: networks delay one more than the next.
const EARLY_MS: u32 = 1_000;
/// The shortest time between two polls.
const SHORTEST_MS: u32 = INTERVAL_SECONDS * 1_000 - EARLY_MS;

/// See the module's documentation.
pub struct DeviceFlow {
    /// For each device that polled: half of its code's hash, and when it polled, in ms since `began`.
    polls: Box<[AtomicU64]>,
    key: RandomState,
    began: Instant,
    asked: Throttle,
}

impl Default for DeviceFlow {
    fn default() -> Self {
        Self {
            polls: (0..PLACES).map(|_| AtomicU64::new(0)).collect(),
            key: RandomState::new(),
            began: Instant::now(),
            asked: Throttle::new(DEVICE_CODES),
        }
    }
}

impl DeviceFlow {
    /// Notes a poll that found nothing new. Says whether the one before, at this node, was too short a time ago.
    #[must_use]
    pub fn polls_too_fast(&self, device_code: &str) -> bool {
        self.polled(device_code, self.began.elapsed())
    }

    fn polled(&self, device_code: &str, at: Duration) -> bool {
        let hash = self.key.hash_one(device_code);
        let place = usize::try_from(hash % PLACES as u64).unwrap_or_default();
        // Wraps after 49 days, which at worst calls one poll too fast.
        let now = u32::try_from(at.as_millis() % (1 << 32)).unwrap_or_default();
        let device = hash & !u64::from(u32::MAX);
        let before = self.polls.get(place).map_or(0, |place| place.swap(device | u64::from(now), Ordering::Relaxed));
        let then = u32::try_from(before & u64::from(u32::MAX)).unwrap_or_default();
        before & !u64::from(u32::MAX) == device && now.wrapping_sub(then) < SHORTEST_MS
    }

    /// Lets a client ask for a device code or push a request without credentials, and counts it for its address: each is a record at
    /// every replica. `what` names them in the refusal.
    ///
    /// # Errors
    /// 429, when the address has asked for too many.
    pub fn admit(&self, context: &RequestContext, what: &str) -> Result<(), OAuthError> {
        let Some(address) = context.client() else { return Ok(()) };
        let source = Source::of(address);
        self.asked.admit(source, self.asked.named(b""), self.asked.credential(b"", b"")).map_err(|throttled| {
            let error = OAuthError::new(Code::TemporarilyUnavailable, format!("Too many {what} for this address"));
            error.with_status(StatusCode::TOO_MANY_REQUESTS).with_retry_after(throttled.wait.as_secs() + 1)
        })?;
        self.asked.failed(source, None);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn polls_of_a_device_are_too_fast_below_the_interval() {
        let flow = DeviceFlow::default();
        let polled = |code, ms| flow.polled(code, Duration::from_millis(ms));
        assert!(!polled("one", 10_000));
        assert!(polled("one", 11_000));
        assert!(polled("one", 14_999), "counted from the last one");
        assert!(!polled("one", 19_000), "the gap asked for does not grow");
        assert!(!polled("two", 19_001));
    }
}
