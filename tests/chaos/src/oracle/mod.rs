//! Oracles, which check the operations that the workload recorded. Each file checks one guarantee. All are pure
//! functions over records timed by one clock, so that each one's own tests can show that it detects violations.
//!
//! An outcome without a response, or with a 5xx status, is *unknown*: the operation may have taken effect, may still do
//! so, or may never.

pub(crate) mod linearizable;
pub(crate) mod single_use;
pub(crate) mod suspension;
pub(crate) mod tokens;
pub(crate) mod unavailable;
pub(crate) mod unique;

use std::time::Instant;

/// The outcome of a write, as far as the client knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Known {
    /// The write took effect.
    Done,
    /// The write did not take effect, and never will.
    Refused,
    /// There was no conclusive response.
    Unknown,
}

impl Known {
    /// Derives the outcome from a response.
    pub(crate) fn of(answer: &anyhow::Result<woad_tests::Answer>) -> Self {
        match answer {
            Ok(answer) if answer.status < 400 => Self::Done,
            Ok(answer) if answer.status < 500 => Self::Refused,
            _ => Self::Unknown,
        }
    }
}

/// The interval from sending a request until its response arrived or it was abandoned.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Span {
    pub(crate) start: Instant,
    pub(crate) end: Instant,
}

impl Span {
    /// Returns whether this interval started after the other one ended.
    pub(crate) fn after(self, other: Self) -> bool {
        self.start > other.end
    }
}

#[cfg(test)]
pub(crate) fn span(start: u64, end: u64) -> Span {
    static ZERO: std::sync::LazyLock<Instant> = std::sync::LazyLock::new(Instant::now);
    let at = |ms| *ZERO + std::time::Duration::from_millis(ms);
    Span { start: at(start), end: at(end) }
}
