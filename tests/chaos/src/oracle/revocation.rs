//! A revoked token stays inactive on every replica. A token that was never revoked is active.

use super::{TimeInterval, WriteOutcome};
use crate::invariant;
use crate::verdict::Violation;

/// The revocations and introspections of one token.
#[derive(Clone, Debug, Default)]
pub(crate) struct TokenHistory {
    pub(crate) token: String,
    /// The timing and outcome of each attempt to revoke the token.
    pub(crate) revocations: Vec<(TimeInterval, WriteOutcome)>,
    /// Introspection results: the node, the timing, and whether the token was active.
    pub(crate) introspections: Vec<(usize, TimeInterval, bool)>,
}

impl TokenHistory {
    /// Returns the timing of the first acknowledged revocation.
    pub(crate) fn first_revocation(&self) -> Option<TimeInterval> {
        let acknowledged = self.revocations.iter().filter(|(_, outcome)| *outcome == WriteOutcome::Succeeded);
        acknowledged.map(|(interval, _)| *interval).min_by_key(|interval| interval.end)
    }

    /// Returns a violation if an introspection result contradicts the revocations. `number` identifies the token in the
    /// message.
    pub(crate) fn check(&self, number: usize) -> Option<Violation> {
        let revocation = self.first_revocation();
        let first_attempt = self
            .revocations
            .iter()
            .filter(|(_, outcome)| *outcome != WriteOutcome::Rejected)
            .map(|(interval, _)| interval.start)
            .min();
        for (node, interval, active) in &self.introspections {
            let node = node + 1;
            if let (true, Some(revocation)) = (*active, revocation.filter(|revocation| interval.is_after(*revocation)))
            {
                let delay = interval.start.duration_since(revocation.end);
                return Some(Violation::new(
                    invariant::REVOCATION_FINAL,
                    format!("node {node} reports token {number} as active {delay:?} after it was revoked"),
                ));
            }
            if !active && first_attempt.is_none_or(|first_attempt| interval.end < first_attempt) {
                return Some(Violation::new(
                    invariant::LINEARIZABILITY,
                    format!("node {node} reports token {number} as inactive although it was not revoked"),
                ));
            }
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::super::interval;
    use super::*;

    const ACTIVE: bool = true;
    const INACTIVE: bool = false;

    fn violated_invariant(
        revocations: &[(TimeInterval, WriteOutcome)],
        introspections: &[(TimeInterval, bool)],
    ) -> Option<&'static str> {
        let introspections = introspections.iter().map(|(interval, active)| (0, *interval, *active)).collect();
        let history = TokenHistory { token: String::new(), revocations: revocations.to_vec(), introspections };
        history.check(0).map(|violation| violation.invariant)
    }

    #[test]
    fn active_token_is_a_violation_after_its_revocation_but_not_during_it() {
        let revocations = [(interval(10, 20), WriteOutcome::Succeeded)];
        assert_eq!(
            violated_invariant(
                &revocations,
                &[(interval(0, 5), ACTIVE), (interval(12, 25), ACTIVE), (interval(12, 15), INACTIVE)]
            ),
            None
        );
        assert_eq!(violated_invariant(&revocations, &[(interval(21, 25), ACTIVE)]), Some(invariant::REVOCATION_FINAL));
        assert_eq!(
            violated_invariant(
                &[(interval(10, 20), WriteOutcome::Unknown)],
                &[(interval(21, 25), ACTIVE), (interval(21, 25), INACTIVE)]
            ),
            None
        );
    }

    #[test]
    fn inactive_token_is_a_violation_before_any_revocation() {
        assert_eq!(
            violated_invariant(&[(interval(10, 20), WriteOutcome::Succeeded)], &[(interval(0, 5), INACTIVE)]),
            Some(invariant::LINEARIZABILITY)
        );
        assert_eq!(violated_invariant(&[], &[(interval(0, 5), INACTIVE)]), Some(invariant::LINEARIZABILITY));
    }
}
