//! Reduces a failing script by delta debugging.

use crate::script::{Actor, Script, Step};
use crate::simulation::{Failure, replay_last_step};

/// Returns a script whose last step fails the same check, and from which no single step can be removed.
#[must_use]
pub fn shrink(mut failure: Failure) -> Failure {
    loop {
        let length = failure.script.step_count();
        remove_steps(&mut failure);
        if !simplify_actors(&mut failure) && failure.script.step_count() == length {
            return failure;
        }
    }
}

/// Replaces the failure's script if these steps fail the same check.
fn try_steps(failure: &mut Failure, steps: Vec<Step>) -> bool {
    let smaller = replay_last_step(&Script(steps)).filter(|other| other.violation.check == failure.violation.check);
    smaller.map(|smaller| *failure = smaller).is_some()
}

/// Removes ever smaller runs of steps. It works backwards, because a step depends only on earlier ones.
fn remove_steps(failure: &mut Failure) {
    let mut run_length = failure.script.step_count() / 2;
    while run_length > 0 {
        let mut end = failure.script.step_count() - 1;
        while end > 0 {
            let start = end.saturating_sub(run_length);
            let steps = &failure.script.0;
            try_steps(failure, [&steps[..start], &steps[end..]].concat());
            end = start.min(failure.script.step_count() - 1);
        }
        run_length /= 2;
    }
}

/// Lets the operator perform the steps whose actor does not matter, so that the steps that create that actor can go.
fn simplify_actors(failure: &mut Failure) -> bool {
    let mut has_changed = false;
    for index in 0..failure.script.step_count() {
        let mut steps = failure.script.0.clone();
        if let Some(step) = steps.get_mut(index)
            && step.actor != Actor::Operator
            && step.operation.performer.accepts(&Actor::Operator)
        {
            step.actor = Actor::Operator;
            has_changed |= try_steps(failure, steps);
        }
    }
    has_changed
}
