//! In-memory rate limits for the device flow (RFC 8628): how often devices poll, and how many codes an IP address
//! requests.
//!
//! Correctness does not depend on these limits: a device that polls too fast is told to slow down, and still gets its
//! tokens.

use std::hash::{BuildHasher as _, RandomState};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use http::StatusCode;
use woad_admission::{SourceAddress, Throttle};
use woad_identity::protocols::oauth::device::INTERVAL_SECONDS;

use crate::context::RequestContext;
use crate::error::{OAuthError, OAuthErrorCode};
use crate::limits::DEVICE_CODE_LIMITS;

/// Number of devices that are tracked. If two devices share a slot, the earlier poll is forgotten.
const SLOTS: usize = 4096;
/// How early a poll may arrive, to allow for varying network delays.
const TOLERANCE_MS: u32 = 1_000;
/// The minimum time between two polls.
const MIN_INTERVAL_MS: u32 = INTERVAL_SECONDS * 1_000 - TOLERANCE_MS;

/// This node's limits on device polling and on device code requests.
pub struct DeviceFlowLimiter {
    /// For each device that polled: half of its code's hash, and the time of its last poll in ms since `started_at`.
    polls: Box<[AtomicU64]>,
    key: RandomState,
    started_at: Instant,
    requests: Throttle,
}

impl Default for DeviceFlowLimiter {
    fn default() -> Self {
        Self {
            polls: (0..SLOTS).map(|_| AtomicU64::new(0)).collect(),
            key: RandomState::new(),
            started_at: Instant::now(),
            requests: Throttle::new(DEVICE_CODE_LIMITS),
        }
    }
}

impl DeviceFlowLimiter {
    /// Records a poll that found nothing new, and returns whether it came too soon after the previous poll at this
    /// node.
    #[must_use]
    pub fn is_polling_too_fast(&self, device_code: &str) -> bool {
        self.record_poll(device_code, self.started_at.elapsed())
    }

    fn record_poll(&self, device_code: &str, poll_time: Duration) -> bool {
        let hash = self.key.hash_one(device_code);
        let slot = usize::try_from(hash % SLOTS as u64).unwrap_or_default();
        // Wraps around after 49 days, which at worst reports one poll as too fast.
        let now = u32::try_from(poll_time.as_millis() % (1 << 32)).unwrap_or_default();
        let device = hash & !u64::from(u32::MAX);
        let previous = self.polls.get(slot).map_or(0, |slot| slot.swap(device | u64::from(now), Ordering::Relaxed));
        let previous_ms = u32::try_from(previous & u64::from(u32::MAX)).unwrap_or_default();
        previous & !u64::from(u32::MAX) == device && now.wrapping_sub(previous_ms) < MIN_INTERVAL_MS
    }

    /// Admits a device code request or pushed request from a client without credentials, and counts it against the
    /// client's IP address, because each one creates a record on every replica. `resource` names the resource in the
    /// error message.
    ///
    /// # Errors
    /// 429, when the IP address has made too many requests.
    pub fn admit(&self, context: &RequestContext, resource: &str) -> Result<(), OAuthError> {
        let Some(ip) = context.client_ip() else { return Ok(()) };
        let source = SourceAddress::from_ip(ip);
        self.requests
            .admit(source, self.requests.hash_principal(b""), self.requests.hash_credential(b"", b""))
            .map_err(|throttled| {
                let error = OAuthError::new(
                    OAuthErrorCode::TemporarilyUnavailable,
                    format!("Too many {resource} for this IP address"),
                );
                error.with_status(StatusCode::TOO_MANY_REQUESTS).with_retry_after(throttled.retry_after.as_secs() + 1)
            })?;
        self.requests.record_failure(source, None);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn polling_below_the_interval_is_too_fast() {
        let flow = DeviceFlowLimiter::default();
        let poll = |code, ms| flow.record_poll(code, Duration::from_millis(ms));
        assert!(!poll("one", 10_000));
        assert!(poll("one", 11_000));
        assert!(poll("one", 14_999), "the interval is measured from the last poll");
        assert!(!poll("one", 19_000), "the required interval does not grow");
        assert!(!poll("two", 19_001));
    }
}
