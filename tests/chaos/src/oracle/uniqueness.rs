//! Of several users created with the same name at different replicas, exactly one exists. The checks for lost writes
//! and phantom users use the same per-name records.

use std::collections::BTreeMap;

use super::{TimeInterval, WriteOutcome};
use crate::invariant;
use crate::verdict::Violation;

/// All attempts to create a user with one name: the timing, the outcome, and the user ID if one was returned.
pub(crate) type CreationAttempts = Vec<(TimeInterval, WriteOutcome, Option<String>)>;

/// Checks the creation attempts for each name.
pub(crate) fn check(names: &BTreeMap<String, CreationAttempts>) -> Vec<Violation> {
    let mut violations = Vec::new();
    for (name, attempts) in names {
        let count = |outcome| attempts.iter().filter(|(_, actual, _)| *actual == outcome).count();
        let created = count(WriteOutcome::Succeeded);
        let rejected = count(WriteOutcome::Rejected);
        if created > 1 {
            violations.push(Violation::new(
                invariant::UNIQUE_USER_NAME,
                format!("{created} users were created with the name {name}"),
            ));
        }
        if rejected == attempts.len() && rejected > 0 {
            violations.push(Violation::new(
                invariant::UNIQUE_USER_NAME,
                format!("no user got the name {name}: all {rejected} attempts were rejected"),
            ));
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::super::interval;
    use super::*;

    fn count_violations(outcome: &[WriteOutcome]) -> usize {
        let attempts = outcome.iter().map(|outcome| (interval(0, 1), *outcome, None)).collect();
        check(&BTreeMap::from([("a".to_owned(), attempts)])).len()
    }

    #[test]
    fn exactly_one_concurrent_creation_gets_the_name() {
        assert_eq!(count_violations(&[WriteOutcome::Succeeded, WriteOutcome::Rejected]), 0);
        assert_eq!(count_violations(&[WriteOutcome::Unknown, WriteOutcome::Rejected]), 0);
        assert_eq!(count_violations(&[WriteOutcome::Succeeded, WriteOutcome::Unknown]), 0);
        assert_eq!(count_violations(&[WriteOutcome::Succeeded, WriteOutcome::Succeeded]), 1);
        assert_eq!(count_violations(&[WriteOutcome::Rejected, WriteOutcome::Rejected]), 1);
    }
}
