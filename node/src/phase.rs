//! The lifecycle phases of a node.

use std::fmt;
use std::time::Duration;

use tokio::sync::watch;

/// The time that HTTPS requests have to finish once the node is told to stop.
pub const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);

/// The phases of a process, in order. The only backward transition is from a failed start to uninitialised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodePhase {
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

impl NodePhase {
    const fn can_transition_to(self, next: Self) -> bool {
        matches!(
            (self, next),
            (Self::Uninitialised, Self::Starting)
                | (Self::Starting, Self::Running | Self::Uninitialised)
                | (Self::Uninitialised | Self::Starting | Self::Running, Self::Draining)
                | (Self::Draining, Self::Stopped)
        )
    }
}

impl fmt::Display for NodePhase {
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
pub struct PhaseTransitionError {
    /// The current phase.
    pub from: NodePhase,
    /// The requested phase.
    pub to: NodePhase,
}

/// The shared, observable phase of this process.
#[derive(Debug)]
pub struct PhaseTracker(watch::Sender<NodePhase>);

impl Default for PhaseTracker {
    fn default() -> Self {
        Self(watch::Sender::new(NodePhase::Uninitialised))
    }
}

impl PhaseTracker {
    /// Returns the current phase.
    #[must_use]
    pub fn current(&self) -> NodePhase {
        *self.0.borrow()
    }

    /// Enters a phase.
    ///
    /// # Errors
    /// When the transition is invalid. Of two concurrent attempts at the same transition, one fails.
    pub fn enter(&self, to: NodePhase) -> Result<(), PhaseTransitionError> {
        let mut result = Ok(());
        self.0.send_if_modified(|phase| {
            if phase.can_transition_to(to) {
                tracing::info!(from = %phase, %to, "phase");
                *phase = to;
                true
            } else {
                result = Err(PhaseTransitionError { from: *phase, to });
                false
            }
        });
        result
    }
}

#[cfg(test)]
mod tests {
    use super::{NodePhase, PhaseTracker};

    #[test]
    fn node_passes_through_each_phase_once() {
        let phases = PhaseTracker::default();
        for next in [NodePhase::Starting, NodePhase::Running, NodePhase::Draining, NodePhase::Stopped] {
            assert_eq!(phases.enter(next), Ok(()));
            assert_eq!(phases.current(), next);
        }
        assert!(phases.enter(NodePhase::Running).is_err());
    }

    #[test]
    fn only_one_of_two_starts_succeeds() {
        let phases = PhaseTracker::default();
        assert!(phases.enter(NodePhase::Starting).is_ok());
        assert!(phases.enter(NodePhase::Starting).is_err());
        assert!(phases.enter(NodePhase::Uninitialised).is_ok());
        assert!(phases.enter(NodePhase::Starting).is_ok());
    }

    #[test]
    fn a_node_may_be_stopped_before_it_serves() {
        let phases = PhaseTracker::default();
        assert!(phases.enter(NodePhase::Draining).is_ok());
        assert!(phases.enter(NodePhase::Starting).is_err());
    }
}
