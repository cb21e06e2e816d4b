//! Every replica rejects the tokens of a suspended user until the user is resumed.

use super::{TimeInterval, WriteOutcome};
use crate::invariant;
use crate::verdict::Violation;

/// One suspension, and the attempts to use the user's earlier tokens during and after it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Suspension {
    /// The timing and outcome of the suspension request.
    pub(crate) request: Option<(TimeInterval, WriteOutcome)>,
    /// Attempts to use a token: the node, the kind of use, the timing, and whether it succeeded. None is made after the
    /// user is resumed.
    pub(crate) attempts: Vec<(usize, &'static str, TimeInterval, bool)>,
}

impl Suspension {
    /// Returns a violation if an attempt that began after the acknowledged suspension succeeded.
    pub(crate) fn check(&self) -> Option<Violation> {
        let (suspension, _) = self.request.filter(|(_, outcome)| *outcome == WriteOutcome::Succeeded)?;
        self.attempts.iter().find(|(_, _, interval, was_accepted)| *was_accepted && interval.is_after(suspension)).map(
            |(node, credential, interval, _)| {
                let delay = interval.start.duration_since(suspension.end);
                Violation::new(
                    invariant::SUSPENSION_ENFORCED,
                    format!(
                        "{credential} was accepted at node {} {delay:?} after a suspension was acknowledged",
                        node + 1
                    ),
                )
            },
        )
    }
}

#[cfg(test)]
mod tests {
    use super::super::interval;
    use super::*;

    const ACCEPTED: bool = true;
    const REJECTED: bool = false;

    #[test]
    fn success_after_an_acknowledged_suspension_is_a_violation() {
        let attempts = |refresh_interval| {
            vec![(0, "a refresh", refresh_interval, ACCEPTED), (1, "userinfo", interval(50, 60), REJECTED)]
        };
        let check = |outcome, refresh_interval| {
            Suspension { request: Some((interval(10, 20), outcome)), attempts: attempts(refresh_interval) }.check()
        };
        assert_eq!(check(WriteOutcome::Succeeded, interval(5, 30)), None);
        assert_eq!(check(WriteOutcome::Unknown, interval(21, 30)), None);
        assert!(check(WriteOutcome::Succeeded, interval(21, 30)).is_some());
    }
}
