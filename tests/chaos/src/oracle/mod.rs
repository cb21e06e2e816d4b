//! Oracles, which check the operations that the workload recorded. Each file checks one guarantee. All are pure
//! functions over records timed by one clock, so that each one's own tests can show that it detects violations.
//!
//! An outcome without a response, or with a 5xx status, is *unknown*: the operation may have taken effect, may still do
//! so, or may never.

pub(crate) mod linearizable;
pub(crate) mod revocation;
pub(crate) mod single_use;
pub(crate) mod suspension;
pub(crate) mod unavailability;
pub(crate) mod uniqueness;

use std::time::Instant;

/// The outcome of a write, as far as the client knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WriteOutcome {
    /// The write took effect.
    Succeeded,
    /// The write did not take effect, and never will.
    Rejected,
    /// There was no conclusive response.
    Unknown,
}

impl WriteOutcome {
    /// Derives the outcome from a response.
    pub(crate) fn from_response(response: &anyhow::Result<woad_tests::HttpResponse>) -> Self {
        match response {
            Ok(response) if response.status < 400 => Self::Succeeded,
            Ok(response) if response.status < 500 => Self::Rejected,
            _ => Self::Unknown,
        }
    }
}

/// The interval from sending a request until its response arrived or it was abandoned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TimeInterval {
    pub(crate) start: Instant,
    pub(crate) end: Instant,
}

impl TimeInterval {
    /// Returns whether this interval started after the other one ended.
    pub(crate) fn is_after(self, other: Self) -> bool {
        self.start > other.end
    }
}

#[cfg(test)]
pub(crate) fn interval(start: u64, end: u64) -> TimeInterval {
    static ZERO: std::sync::LazyLock<Instant> = std::sync::LazyLock::new(Instant::now);
    let instant_at = |ms| *ZERO + std::time::Duration::from_millis(ms);
    TimeInterval { start: instant_at(start), end: instant_at(end) }
}
