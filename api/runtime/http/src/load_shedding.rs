//! Load shedding: tracks the requests in flight and rejects the excess, as back-pressure before memory runs out.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use prometheus::core::Collector;
use prometheus::{IntCounterVec, IntGauge, Opts};

use crate::limits::MIN_CONCURRENT_REQUESTS;

/// Full capacity, in thousandths.
const FULL_PERMILLE: usize = 1000;

/// The limits on requests and bytes in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LoadLimits {
    /// Maximum number of requests, each counted from its head to the last byte of its response.
    pub requests: usize,
    /// Maximum total size of their bodies and responses, in bytes.
    pub bytes: usize,
}

/// Tracks the requests and bytes in flight. Excess requests are rejected immediately, because a queued request also
/// uses memory.
pub struct LoadShedder {
    limits: LoadLimits,
    requests: AtomicUsize,
    bytes: AtomicUsize,
    /// The share of the request limit that currently applies, in thousandths.
    capacity_permille: AtomicUsize,
    metrics: LoadMetrics,
}

/// The resource whose shortage caused a request to be rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ShedReason {
    Requests,
    Bytes,
    Memory,
}

impl ShedReason {
    const ALL: [Self; 3] = [Self::Requests, Self::Bytes, Self::Memory];

    const fn name(self) -> &'static str {
        match self {
            Self::Requests => "requests",
            Self::Bytes => "bytes",
            Self::Memory => "memory",
        }
    }
}

/// Metrics of [`LoadShedder`].
#[derive(Clone, Debug)]
pub struct LoadMetrics {
    requests: IntGauge,
    bytes: IntGauge,
    allowed_requests: IntGauge,
    shed: IntCounterVec,
}

impl LoadMetrics {
    /// Creates the metrics, all at zero.
    ///
    /// # Errors
    /// Cannot fail: the metric names are constants.
    pub fn new() -> prometheus::Result<Self> {
        let requests =
            IntGauge::new("woad_requests_under_way", "Requests in flight, whose response has not been fully sent.")?;
        let bytes = IntGauge::new("woad_bytes_under_way", "Bytes of the bodies and responses of requests in flight.")?;
        let help = "Current limit on requests in flight; lower than configured under memory pressure.";
        let allowed_requests = IntGauge::new("woad_requests_allowed", help)?;
        let help =
            "Requests rejected with 503, by the limit exceeded: `requests` or `bytes` in flight, or `memory` in use.";
        let shed = IntCounterVec::new(Opts::new("woad_requests_shed_total", help), &["reason"])?;
        for reason in ShedReason::ALL {
            shed.with_label_values(&[reason.name()]);
        }
        Ok(Self { requests, bytes, allowed_requests, shed })
    }

    /// Returns the collectors to register.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![
            Box::new(self.requests.clone()),
            Box::new(self.bytes.clone()),
            Box::new(self.allowed_requests.clone()),
            Box::new(self.shed.clone()),
        ]
    }
}

/// Too many requests or bytes are in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OverloadError;

impl LoadShedder {
    /// Creates a load shedder with nothing in flight.
    #[must_use]
    pub fn new(limits: LoadLimits, metrics: LoadMetrics) -> Arc<Self> {
        let requests = limits.requests.max(MIN_CONCURRENT_REQUESTS);
        metrics.allowed_requests.set(i64::try_from(requests).unwrap_or(i64::MAX));
        Arc::new(Self {
            limits: LoadLimits { requests, ..limits },
            requests: AtomicUsize::new(0),
            bytes: AtomicUsize::new(0),
            capacity_permille: AtomicUsize::new(FULL_PERMILLE),
            metrics,
        })
    }

    /// Scales the request limit to this many thousandths, but never below [`MIN_CONCURRENT_REQUESTS`]: memory that is
    /// never released must not block the node permanently.
    pub fn set_capacity(&self, permille: usize) {
        self.capacity_permille.store(permille.min(FULL_PERMILLE), Ordering::Relaxed);
        self.metrics.allowed_requests.set(i64::try_from(self.allowed_requests()).unwrap_or(i64::MAX));
    }

    fn allowed_requests(&self) -> usize {
        let allowed =
            self.limits.requests.saturating_mul(self.capacity_permille.load(Ordering::Relaxed)) / FULL_PERMILLE;
        allowed.max(MIN_CONCURRENT_REQUESTS)
    }

    fn shed(&self, reason: ShedReason) -> OverloadError {
        self.metrics.shed.with_label_values(&[reason.name()]).inc();
        OverloadError
    }

    /// Admits a request.
    ///
    /// # Errors
    /// When the limit on requests or bytes in flight is reached.
    pub fn admit(self: &Arc<Self>) -> Result<Arc<RequestPermit>, OverloadError> {
        let in_flight = self.requests.fetch_add(1, Ordering::Relaxed);
        self.metrics.requests.inc();
        // The request is now counted, and is released when the permit is dropped.
        let permit = RequestPermit { load_shedder: Arc::clone(self), bytes: AtomicUsize::new(0) };
        if in_flight >= self.allowed_requests() {
            let is_memory_low =
                self.capacity_permille.load(Ordering::Relaxed) < FULL_PERMILLE && in_flight < self.limits.requests;
            return Err(self.shed(if is_memory_low { ShedReason::Memory } else { ShedReason::Requests }));
        }
        if self.bytes.load(Ordering::Relaxed) >= self.limits.bytes {
            return Err(self.shed(ShedReason::Bytes));
        }
        Ok(Arc::new(permit))
    }
}

/// A permit for an admitted request, which counts as in flight until the permit is dropped.
pub struct RequestPermit {
    load_shedder: Arc<LoadShedder>,
    bytes: AtomicUsize,
}

impl RequestPermit {
    fn add(&self, bytes: usize) -> usize {
        self.bytes.fetch_add(bytes, Ordering::Relaxed);
        self.load_shedder.metrics.bytes.add(i64::try_from(bytes).unwrap_or(i64::MAX));
        self.load_shedder.bytes.fetch_add(bytes, Ordering::Relaxed).saturating_add(bytes)
    }

    /// Reserves capacity for bytes of the request body.
    ///
    /// # Errors
    /// When the byte limit is exceeded.
    pub fn reserve(&self, bytes: usize) -> Result<(), OverloadError> {
        if self.add(bytes) > self.load_shedder.limits.bytes {
            Err(self.load_shedder.shed(ShedReason::Bytes))
        } else {
            Ok(())
        }
    }

    /// Counts bytes of the response, which are already allocated.
    pub fn charge(&self, bytes: usize) {
        self.add(bytes);
    }
}

impl Drop for RequestPermit {
    fn drop(&mut self) {
        let bytes = self.bytes.load(Ordering::Relaxed);
        self.load_shedder.requests.fetch_sub(1, Ordering::Relaxed);
        self.load_shedder.bytes.fetch_sub(bytes, Ordering::Relaxed);
        self.load_shedder.metrics.requests.dec();
        self.load_shedder.metrics.bytes.sub(i64::try_from(bytes).unwrap_or(i64::MAX));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn load(requests: usize, bytes: usize) -> Arc<LoadShedder> {
        LoadShedder::new(LoadLimits { requests, bytes }, LoadMetrics::new().unwrap())
    }

    fn shed(load: &LoadShedder) -> [u64; 3] {
        ShedReason::ALL.map(|reason| load.metrics.shed.with_label_values(&[reason.name()]).get())
    }

    #[test]
    fn request_and_byte_limits_are_enforced() {
        let load = load(40, 100);
        let mut in_flight: Vec<_> = (0..40).map(|_| load.admit().unwrap()).collect();
        assert!(load.admit().is_err());
        let first = in_flight.pop().unwrap();
        first.charge(60);
        assert_eq!((first.reserve(40), first.reserve(1)), (Ok(()), Err(OverloadError)));
        drop(in_flight.pop());
        assert!(load.admit().is_err(), "unread responses count as load");
        drop(first);
        let next = load.admit().unwrap();
        assert_eq!(next.reserve(100), Ok(()));
        assert_eq!(shed(&load), [1, 2, 0]);
        drop((next, in_flight));
        assert_eq!((load.metrics.requests.get(), load.metrics.bytes.get()), (0, 0));
        assert_eq!((load.requests.load(Ordering::Relaxed), load.bytes.load(Ordering::Relaxed)), (0, 0));
    }

    #[test]
    fn memory_pressure_lowers_the_limit_but_never_to_zero() {
        let load = load(100, 100);
        load.set_capacity(500);
        let half_of_permits: Vec<_> = (0..50).map(|_| load.admit().unwrap()).collect();
        assert!(load.admit().is_err());
        assert_eq!(shed(&load), [0, 0, 1]);
        drop(half_of_permits);
        load.set_capacity(0);
        let minimum_permits: Vec<_> = (0..MIN_CONCURRENT_REQUESTS).map(|_| load.admit().unwrap()).collect();
        assert!(load.admit().is_err());
        drop(minimum_permits);
        load.set_capacity(FULL_PERMILLE);
        assert!(load.admit().is_ok());
    }
}
