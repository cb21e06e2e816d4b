//! Logs connections that are closed without a response. The peer only sees the connection drop.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use woad_admission::Refusal;

/// Minimum interval between log lines for the same reason. The metrics count every occurrence.
const EVERY: Duration = Duration::from_secs(10);

/// The reason for closing a connection without a request or a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Closed {
    /// Its IP address has reached the connection limit.
    Source,
    /// All connection slots are in use.
    Full,
    /// A new connection needs its slot.
    Replaced,
    /// Its TLS handshake timed out.
    Handshake,
}

impl Closed {
    const ALL: [Self; 4] = [Self::Source, Self::Full, Self::Replaced, Self::Handshake];

    const fn text(self) -> &'static str {
        match self {
            Self::Source => {
                "rejecting connections: their IP address has reached its limit, and all of its connections are \
                 busy (limits.connections_per_source)"
            }
            Self::Full => "rejecting connections: all connection slots are in use (limits.connections)",
            Self::Replaced => {
                "closing idle connections to make room for new ones (limits.connections, \
                 limits.connections_per_source)"
            }
            Self::Handshake => {
                "closing connections whose TLS handshake timed out: check whether this machine or the client \
                 is overloaded"
            }
        }
    }
}

impl From<Refusal> for Closed {
    fn from(refusal: Refusal) -> Self {
        match refusal {
            Refusal::Source => Self::Source,
            Refusal::Full => Self::Full,
        }
    }
}

/// The time at which each reason was last logged, shared by all connections of a listener.
#[derive(Clone, Debug, Default)]
pub(super) struct Crowd(Arc<Mutex<[Option<Instant>; Closed::ALL.len()]>>);

impl Crowd {
    pub(super) fn tell(&self, why: impl Into<Closed>) {
        let why = why.into();
        match why {
            _ if !self.is_due(why) => {}
            Closed::Source | Closed::Full => tracing::warn!("{}", why.text()),
            Closed::Replaced | Closed::Handshake => tracing::info!("{}", why.text()),
        }
    }

    fn is_due(&self, why: Closed) -> bool {
        let mut told = self.0.lock();
        let place = Closed::ALL.iter().position(|one| *one == why).and_then(|place| told.get_mut(place));
        place.is_some_and(|last| {
            let is_due = last.is_none_or(|last| last.elapsed() >= EVERY);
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
    fn a_flood_is_told_once_for_each_reason() {
        let crowd = Crowd::default();
        let told = [Closed::Source, Closed::Source, Closed::Full, Closed::Source].map(|why| crowd.is_due(why));
        assert_eq!(told, [true, false, true, false]);
    }
}
