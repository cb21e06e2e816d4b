//! `woadctl config drift`: reports the manual changes that differ from the files.

use serde_json::json;
use woad_admin_api::configuration::{PlanAction, PlanStep};

use super::view::render_step;
use crate::commands::OperatorContext;
use crate::error::CliError;

/// Prints the steps of a plan that are drift, and fails if there are any.
pub(super) fn report(operator: &OperatorContext, mut steps: Vec<PlanStep>) -> Result<(), CliError> {
    steps.retain(is_drift);
    operator.output.print(&json!({ "steps": steps }), |_| render_drift(&steps))?;
    if steps.is_empty() { Ok(()) } else { Err(CliError::Findings(steps.len())) }
}

fn is_drift(step: &PlanStep) -> bool {
    step.reverts_manual_change
        || !step.operator_only_changes.is_empty()
        || (step.action == PlanAction::Delete && !step.applied)
}

fn render_drift(steps: &[PlanStep]) -> String {
    // Only `plan` finds out whether another step removes the cause of a rejection.
    let describe = |step: &PlanStep| {
        render_step(&PlanStep {
            rejection: step.rejection.clone().filter(|rejection| !rejection.retryable),
            ..step.clone()
        })
    };
    if steps.is_empty() { "no drift\n".to_owned() } else { steps.iter().map(describe).collect() }
}
