//! Says in the log that connections are closed without an answer. The other side sees only that they are gone.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use woad_admission::Refusal;

/// How often each reason is told at most: the metrics count them all.
const EVERY: Duration = Duration::from_secs(10);

/// Why a connection is closed that asked for nothing, or got no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Closed {
    /// Its address has as many as it may.
    Source,
    /// There is no place for anybody.
    Full,
    /// Another one needs its place.
    Replaced,
    /// Its TLS handshake took too long.
    Handshake,
}

impl Closed {
    const ALL: [Self; 4] = [Self::Source, Self::Full, Self::Replaced, Self::Handshake];

    const fn text(self) -> &'static str {
        match self {
            Self::Source => {
                "connections are turned away: their address has as many as it may, and all are being answered \
                 (limits.connections_per_source)"
            }
            Self::Full => "connections are turned away: all places are taken by others (limits.connections)",
            Self::Replaced => {
                "connections on which nothing is asked are closed for new ones (limits.connections, \
                 limits.connections_per_source)"
            }
            Self::Handshake => {
                "connections are closed whose TLS handshake takes too long: is this machine, or the client's, busy?"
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

/// When each reason was told last, for all connections of a listener.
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
