//! Checks linearizability: each read returns a value that the record had between the request and the response.
//!
//! A register is one user's display name, written with values that are never reused. A write with an unknown outcome
//! whose value was never read is omitted, because it may as well have happened last.

use std::collections::BTreeSet;
use std::time::Instant;

use todc_utils::linearizability::WGLChecker;
use todc_utils::linearizability::history::{Action, History};
use todc_utils::specifications::Specification;

use super::{TimeInterval, WriteOutcome};
use crate::invariant;
use crate::verdict::Violation;

/// Maximum number of operations on one register. The cost of the search grows with their number.
pub(crate) const MAX_OPERATIONS: usize = 200;

/// One operation on a register.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RegisterOp {
    /// A write of a value, with its outcome.
    Write(u32, WriteOutcome),
    /// A read that returned this value.
    Read(u32),
}

/// The operations on one register, whose initial value is 0.
pub(crate) type RegisterHistory = Vec<(TimeInterval, RegisterOp)>;

struct RegisterSpec;

impl Specification for RegisterSpec {
    type State = u32;
    type Operation = RegisterOp;

    fn init() -> u32 {
        0
    }

    fn apply(operation: &RegisterOp, state: &u32) -> (bool, u32) {
        match operation {
            RegisterOp::Write(value, _) => (true, *value),
            RegisterOp::Read(value) => (value == state, *state),
        }
    }
}

fn to_actions(history: &RegisterHistory) -> Vec<(usize, Action<RegisterOp>)> {
    let read: BTreeSet<u32> = history
        .iter()
        .filter_map(|(_, operation)| if let RegisterOp::Read(value) = operation { Some(*value) } else { None })
        .collect();
    // Calls sort before responses at the same instant, and unknown responses sort last.
    let mut events: Vec<(Option<Instant>, u8, usize, Action<RegisterOp>)> = Vec::new();
    for (number, (interval, operation)) in history.iter().enumerate() {
        let end = match operation {
            RegisterOp::Write(_, WriteOutcome::Rejected) => continue,
            RegisterOp::Write(value, WriteOutcome::Unknown) if !read.contains(value) => continue,
            RegisterOp::Write(_, WriteOutcome::Unknown) => None,
            RegisterOp::Write(_, WriteOutcome::Succeeded) | RegisterOp::Read(_) => Some(interval.end),
        };
        events.push((Some(interval.start), 0, number, Action::Call(*operation)));
        events.push((end, 1, number, Action::Response(*operation)));
    }
    events.sort_by_key(|(time, kind, number, _)| (time.is_none(), *time, *kind, *number));
    events.into_iter().map(|(_, _, number, action)| (number, action)).collect()
}

/// Checks that one register's history is linearizable.
pub(crate) fn check(name: &str, history: &RegisterHistory) -> Option<Violation> {
    let actions = to_actions(history);
    if actions.is_empty() || WGLChecker::<RegisterSpec>::is_linearizable(History::from_actions(actions)) {
        return None;
    }
    Some(Violation::new(
        invariant::LINEARIZABILITY,
        format!("the {} operations on {name} are not linearizable", history.len()),
    ))
}

#[cfg(test)]
mod tests {
    use super::super::interval;
    use super::*;

    const SUCCEEDED: WriteOutcome = WriteOutcome::Succeeded;

    #[test]
    fn stale_read_after_a_newer_value_is_not_linearizable() {
        let valid = vec![
            (interval(0, 10), RegisterOp::Write(1, SUCCEEDED)),
            (interval(2, 5), RegisterOp::Read(0)),
            (interval(6, 9), RegisterOp::Read(1)),
        ];
        assert_eq!(check("r", &valid), None);
        let stale = vec![(interval(0, 10), RegisterOp::Write(1, SUCCEEDED)), (interval(11, 12), RegisterOp::Read(0))];
        assert!(check("r", &stale).is_some());
        let new_then_old_read_history = vec![
            (interval(0, 10), RegisterOp::Write(1, SUCCEEDED)),
            (interval(2, 5), RegisterOp::Read(1)),
            (interval(6, 9), RegisterOp::Read(0)),
        ];
        assert!(check("r", &new_then_old_read_history).is_some());
    }

    #[test]
    fn unknown_write_may_take_effect_late_or_never_but_cannot_be_undone() {
        let unknown = RegisterOp::Write(1, WriteOutcome::Unknown);
        let late_effect_history = vec![
            (interval(0, 1), unknown),
            (interval(5, 6), RegisterOp::Read(0)),
            (interval(9, 10), RegisterOp::Read(1)),
        ];
        assert_eq!(check("r", &late_effect_history), None);
        let no_effect_history = vec![(interval(0, 1), unknown), (interval(5, 6), RegisterOp::Read(0))];
        assert_eq!(check("r", &no_effect_history), None);
        let undone = vec![
            (interval(0, 1), unknown),
            (interval(5, 6), RegisterOp::Read(1)),
            (interval(9, 10), RegisterOp::Read(0)),
        ];
        assert!(check("r", &undone).is_some());
        let rejected_write_history =
            vec![(interval(0, 1), RegisterOp::Write(1, WriteOutcome::Rejected)), (interval(5, 6), RegisterOp::Read(1))];
        assert!(check("r", &rejected_write_history).is_some());
    }

    #[test]
    fn two_hundred_operations_with_many_unknown_outcomes_are_checked_quickly() {
        let mut history: RegisterHistory = Vec::new();
        for number in 0..60 {
            let start_time = u64::from(number) * 10;
            let outcome = if number % 3 == 0 { WriteOutcome::Unknown } else { SUCCEEDED };
            history.push((interval(start_time, start_time + 9), RegisterOp::Write(number + 1, outcome)));
            history.push((interval(start_time + 2, start_time + 12), RegisterOp::Read(number + 1)));
            history.push((interval(start_time + 10, start_time + 13), RegisterOp::Read(number + 1)));
        }
        let start = Instant::now();
        assert_eq!(check("r", &history), None);
        history.push((interval(700, 701), RegisterOp::Read(7)));
        assert!(check("r", &history).is_some());
        assert!(start.elapsed().as_secs() < 5, "{:?}", start.elapsed());
    }
}
