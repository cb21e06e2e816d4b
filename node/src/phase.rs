//! The lifecycle phases of a node.

use std::fmt;
use std::time::Duration;

use tokio::sync::watch;

/// The time that HTTPS requests have to finish once the node is told to stop.
pub const DRAIN: Duration = Duration::from_secs(1);

/// The phases of a process, in order. The only backward transition is from a failed start to uninitialised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// The data directory is empty, and the node waits to initialise or join a cluster. It serves only its operations
    /// listener.
    Uninitialised,
    /// The store is being created, joined or opened.
    Starting,
    /// The node serves requests.
    Running,
    /// The node is stopping: it is unready, accepts no new work, and finishes the work in progress.
    Draining,
    /// The node no longer serves anything.
    Stopped,
}

impl Phase {
    const fn may_become(self, next: Self) -> bool {
        matches!(
            (self, next),
            (Self::Uninitialised, Self::Starting)
                | (Self::Starting, Self::Running | Self::Uninitialised)
                | (Self::Uninitialised | Self::Starting | Self::Running, Self::Draining)
                | (Self::Draining, Self::Stopped)
        )
    }
}

impl fmt::Display for Phase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Uninitialised => "uninitialised",
            Self::Starting => "starting",
            Self::Running => "running",
            Self::Draining => "draining",
            Self::Stopped => "stopped",
        })
    }
}

/// An invalid transition between phases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a node cannot go from {from} to {to}")]
pub struct InvalidTransition {
    /// The current phase.
    pub from: Phase,
    /// The requested phase.
    pub to: Phase,
}

/// The shared, observable phase of this process.
#[derive(Debug)]
pub struct Phases(watch::Sender<Phase>);

impl Default for Phases {
    fn default() -> Self {
        Self(watch::Sender::new(Phase::Uninitialised))
    }
}

impl Phases {
    /// Returns the current phase.
    #[must_use]
    pub fn now(&self) -> Phase {
        *self.0.borrow()
    }

    /// Enters a phase.
    ///
    /// # Errors
    /// When the transition is invalid. Of two concurrent attempts at the same transition, one fails.
    pub fn enter(&self, to: Phase) -> Result<(), InvalidTransition> {
        let mut result = Ok(());
        self.0.send_if_modified(|phase| {
            if phase.may_become(to) {
                tracing::info!(from = %phase, %to, "phase");
                *phase = to;
                true
            } else {
                result = Err(InvalidTransition { from: *phase, to });
                false
            }
        });
        result
    }
}

#[cfg(test)]
mod tests {
    use super::{Phase, Phases};

    #[test]
    fn a_node_goes_through_its_life_once() {
        let phases = Phases::default();
        for next in [Phase::Starting, Phase::Running, Phase::Draining, Phase::Stopped] {
            assert_eq!(phases.enter(next), Ok(()));
            assert_eq!(phases.now(), next);
        }
        assert!(phases.enter(Phase::Running).is_err());
    }

    #[test]
    fn only_one_of_two_starts_begins() {
        let phases = Phases::default();
        assert!(phases.enter(Phase::Starting).is_ok());
        assert!(phases.enter(Phase::Starting).is_err());
        assert!(phases.enter(Phase::Uninitialised).is_ok());
        assert!(phases.enter(Phase::Starting).is_ok());
    }

    #[test]
    fn a_node_may_be_stopped_before_it_serves() {
        let phases = Phases::default();
        assert!(phases.enter(Phase::Draining).is_ok());
        assert!(phases.enter(Phase::Starting).is_err());
    }
}
