//! Renders plans as text.

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::{Value, json};
use woad_admin_api::configuration::{ConfigSection, FieldDifference, PlanAction, PlanStep, SectionFormat};

use crate::table::{format_cell, sanitise_text};

pub(super) fn format_item_name(section: ConfigSection, name: &str) -> String {
    sanitise_text(format!("{} {name}", section.name()).trim_end())
}

/// Returns a digest of a plan's changes and of the state that it starts from.
pub(super) fn plan_id(steps: &[PlanStep]) -> String {
    let summaries: Vec<_> = steps
        .iter()
        .map(|step| json!([step.section, step.name, step.action, step.changes, step.secrets, step.fingerprint]))
        .collect();
    let hash = digest(&SHA256, json!(summaries).to_string().as_bytes());
    format!("{:016x}", hash.as_ref().first_chunk().copied().map_or(0, u64::from_be_bytes))
}

fn render_difference(form: SectionFormat, FieldDifference { field, from, to }: &FieldDifference) -> Vec<String> {
    let to_lines = |value: &Value| value.as_str().unwrap_or_default().lines().map(str::to_owned).collect::<Vec<_>>();
    let old = to_lines(from);
    let new = to_lines(to);
    let diff_lines = |sign, source: &[String], other: &[String]| -> Vec<String> {
        source.iter().filter(|line| !other.contains(line)).map(|line| format!("  {sign} {line}")).collect()
    };
    match (from, to) {
        (Value::Null, entry) if form == SectionFormat::List => vec![format!("+ {entry}")],
        (entry, _) if form == SectionFormat::List => vec![format!("- {entry}")],
        _ if old.len().max(new.len()) > 1 => {
            [vec![format!("{field}:")], diff_lines('-', &old, &new), diff_lines('+', &new, &old)].concat()
        }
        (Value::Null, _) => vec![format!("{field}: {to}")],
        (_, Value::Null) => vec![format!("{field}: {from} -> unset")],
        _ => vec![format!("{field}: {from} -> {to}")],
    }
}

pub(super) fn render_step(step: &PlanStep) -> String {
    let sign = match step.action {
        PlanAction::Create => '+',
        PlanAction::Update => '~',
        PlanAction::Delete => '-',
        PlanAction::OperatorOnly => '=',
    };
    let changes = step.changes.iter().filter(|_| step.action != PlanAction::Delete);
    let mut lines: Vec<String> =
        changes.flat_map(|difference| render_difference(step.section.format(), difference)).collect();
    lines.extend(step.secrets.iter().map(|name| format!("{name}: will be written")));
    lines.extend(step.operator_only_changes.iter().map(|difference| {
        format!("{}: stays {}, not {}; only operators can change it", difference.field, difference.from, difference.to)
    }));
    lines.extend(step.effects.iter().map(|effect| format!("! {effect}")));
    let attribution = step
        .last_manual_change
        .as_ref()
        .map(|(author, at_ms)| format!("by {author} at {}", format_cell(&json!({ "at_ms": at_ms }), "at_ms")));
    lines.extend(match attribution {
        Some(attribution) => Some(format!(
            "! {} {attribution}",
            if step.reverts_manual_change { "changed manually, last" } else { "last changed" }
        )),
        None => {
            step.reverts_manual_change.then(|| "! changed manually, before the last 100,000 audit events".to_owned())
        }
    });
    lines.extend(step.rejection.as_ref().map(|cause| {
        format!("! {}: {}", if cause.retryable { "depends on another step" } else { "rejected" }, cause.detail)
    }));
    lines.iter().fold(format!("{sign} {}\n", format_item_name(step.section, &step.name)), |text, line| {
        text + "    " + &sanitise_text(line) + "\n"
    })
}

pub(super) fn render_plan(steps: &[PlanStep], warnings: &[String], id: &str) -> String {
    let count_steps = |action| steps.iter().filter(|step| step.action == action).count();
    let created = count_steps(PlanAction::Create);
    let changed = count_steps(PlanAction::Update);
    let deleted = steps.iter().map(|step| step.deletions).sum::<usize>();
    let summary = if created + changed + deleted == 0 {
        "nothing to change\n".to_owned()
    } else {
        format!("plan {id}: {created} to create, {changed} to change, {deleted} to delete\n")
    };
    let warnings = warnings.iter().map(|warning| format!("warning: {}\n", sanitise_text(warning)));
    steps.iter().map(render_step).chain(warnings).chain([summary]).collect()
}
