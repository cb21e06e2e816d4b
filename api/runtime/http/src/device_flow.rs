//! In-memory rate limits for the device flow (RFC 8628): how often devices poll, and how many codes an IP address
//! requests.
//!
//! Correctness does not depend on these limits: a device that polls too fast is told to slow down, and still gets its
//! tokens.

use std::hash::{BuildHasher as _, RandomState};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use http::StatusCode;
use woad_admission::{Source, Throttle};
use woad_identity::device::INTERVAL_SECONDS;

use crate::context::RequestContext;
use crate::error::{Code, OAuthError};
use crate::limits::DEVICE_CODES;

/// Number of devices that are tracked. If two devices share a slot, the earlier poll is forgotten.
const PLACES: usize = 4096;
/// How early a poll may arrive, to allow for varying network delays.
const EARLY_MS: u32 = 1_000;
/// The minimum time between two polls.
const SHORTEST_MS: u32 = INTERVAL_SECONDS * 1_000 - EARLY_MS;

/// This node's limits on device polling and on device code requests.
pub struct DeviceFlow {
    /// For each device that polled: half of its code's hash, and the time of its last poll in ms since `began`.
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
    /// Records a poll that found nothing new, and returns whether it came too soon after the previous poll at this
    /// node.
    #[must_use]
    pub fn polls_too_fast(&self, device_code: &str) -> bool {
        self.polled(device_code, self.began.elapsed())
    }

    fn polled(&self, device_code: &str, at: Duration) -> bool {
        let hash = self.key.hash_one(device_code);
        let place = usize::try_from(hash % PLACES as u64).unwrap_or_default();
        // Wraps around after 49 days, which at worst reports one poll as too fast.
        let now = u32::try_from(at.as_millis() % (1 << 32)).unwrap_or_default();
        let device = hash & !u64::from(u32::MAX);
        let before = self.polls.get(place).map_or(0, |place| place.swap(device | u64::from(now), Ordering::Relaxed));
        let then = u32::try_from(before & u64::from(u32::MAX)).unwrap_or_default();
        before & !u64::from(u32::MAX) == device && now.wrapping_sub(then) < SHORTEST_MS
    }

    /// Admits a device code request or pushed request from a client without credentials, and counts it against the
    /// client's IP address, because each one creates a record on every replica. `what` names the resource in the error
    /// message.
    ///
    /// # Errors
    /// 429, when the IP address has made too many requests.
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
