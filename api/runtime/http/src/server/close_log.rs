//! Logs connections that are closed without a response. The peer only sees the connection drop.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use woad_admission::AdmissionError;

/// Minimum interval between log lines for the same reason. The metrics count every occurrence.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// The reason for closing a connection without a request or a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CloseReason {
    /// Its IP address has reached the connection limit.
    SourceLimit,
    /// All connection slots are in use.
    TotalLimit,
    /// A new connection needs its slot.
    Evicted,
    /// Its TLS handshake timed out.
    HandshakeTimeout,
}

impl CloseReason {
    const ALL: [Self; 4] = [Self::SourceLimit, Self::TotalLimit, Self::Evicted, Self::HandshakeTimeout];

    const fn message(self) -> &'static str {
        match self {
            Self::SourceLimit => {
                "rejecting connections: their IP address has reached its limit, and all of its connections are \
                 busy (limits.connections_per_source)"
            }
            Self::TotalLimit => "rejecting connections: all connection slots are in use (limits.connections)",
            Self::Evicted => {
                "closing idle connections to make room for new ones (limits.connections, \
                 limits.connections_per_source)"
            }
            Self::HandshakeTimeout => {
                "closing connections whose TLS handshake timed out: check whether this machine or the client \
                 is overloaded"
            }
        }
    }
}

impl From<AdmissionError> for CloseReason {
    fn from(reason: AdmissionError) -> Self {
        match reason {
            AdmissionError::SourceLimitReached => Self::SourceLimit,
            AdmissionError::ListenerFull => Self::TotalLimit,
        }
    }
}

/// The time at which each reason was last logged, shared by all connections of a listener.
#[derive(Clone, Debug, Default)]
pub(super) struct CloseLog(Arc<Mutex<[Option<Instant>; CloseReason::ALL.len()]>>);

impl CloseLog {
    pub(super) fn log(&self, reason: impl Into<CloseReason>) {
        let reason = reason.into();
        match reason {
            _ if !self.is_due(reason) => {}
            CloseReason::SourceLimit | CloseReason::TotalLimit => tracing::warn!("{}", reason.message()),
            CloseReason::Evicted | CloseReason::HandshakeTimeout => tracing::info!("{}", reason.message()),
        }
    }

    fn is_due(&self, reason: CloseReason) -> bool {
        let mut logged = self.0.lock();
        let slot =
            CloseReason::ALL.iter().position(|candidate| *candidate == reason).and_then(|slot| logged.get_mut(slot));
        slot.is_some_and(|last| {
            let is_due = last.is_none_or(|last| last.elapsed() >= LOG_INTERVAL);
            if is_due {
                *last = Some(Instant::now());
            }
            is_due
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flood_is_logged_once_per_reason() {
        let close_log = CloseLog::default();
        let logged =
            [CloseReason::SourceLimit, CloseReason::SourceLimit, CloseReason::TotalLimit, CloseReason::SourceLimit]
                .map(|reason| close_log.is_due(reason));
        assert_eq!(logged, [true, false, true, false]);
    }
}
