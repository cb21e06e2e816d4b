//! Renders plans and drift reports as text.

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::{Value, json};
use woad_admin_api::configuration::{Action, Difference, Form, Section, Step};

use crate::table::{cell, printable};

pub(super) fn place(section: Section, name: &str) -> String {
    printable(format!("{} {name}", section.name()).trim_end())
}

/// Returns a digest of a plan's changes and of the state that it starts from.
pub(super) fn id(steps: &[Step]) -> String {
    let all: Vec<_> = steps
        .iter()
        .map(|step| json!([step.section, step.name, step.action, step.changes, step.secrets, step.seen]))
        .collect();
    let hash = digest(&SHA256, json!(all).to_string().as_bytes());
    format!("{:016x}", hash.as_ref().first_chunk().copied().map_or(0, u64::from_be_bytes))
}

fn difference(form: Form, Difference { field, from, to }: &Difference) -> Vec<String> {
    let lines = |value: &Value| value.as_str().unwrap_or_default().lines().map(str::to_owned).collect::<Vec<_>>();
    let (old, new) = (lines(from), lines(to));
    let only = |sign, all: &[String], other: &[String]| -> Vec<String> {
        all.iter().filter(|line| !other.contains(line)).map(|line| format!("  {sign} {line}")).collect()
    };
    match (from, to) {
        (Value::Null, entry) if form == Form::List => vec![format!("+ {entry}")],
        (entry, _) if form == Form::List => vec![format!("- {entry}")],
        _ if old.len().max(new.len()) > 1 => {
            [vec![format!("{field}:")], only('-', &old, &new), only('+', &new, &old)].concat()
        }
        (Value::Null, _) => vec![format!("{field}: {to}")],
        (_, Value::Null) => vec![format!("{field}: {from} -> unset")],
        _ => vec![format!("{field}: {from} -> {to}")],
    }
}

fn step(step: &Step) -> String {
    let sign = match step.action {
        Action::Create => '+',
        Action::Update => '~',
        Action::Delete => '-',
        Action::Compare => '=',
    };
    let changes = step.changes.iter().filter(|_| step.action != Action::Delete);
    let mut lines: Vec<String> = changes.flat_map(|one| difference(step.section.form(), one)).collect();
    lines.extend(step.secrets.iter().map(|name| format!("{name}: will be written")));
    lines.extend(
        step.compared
            .iter()
            .map(|one| format!("{}: stays {}, not {}; only operators can change it", one.field, one.from, one.to)),
    );
    lines.extend(step.effects.iter().map(|effect| format!("! {effect}")));
    let by =
        step.author.as_ref().map(|(who, at_ms)| format!("by {who} at {}", cell(&json!({ "at_ms": at_ms }), "at_ms")));
    lines.extend(match by {
        Some(by) => Some(format!("! {} {by}", if step.by_hand { "changed manually, last" } else { "last changed" })),
        None => step.by_hand.then(|| "! changed manually, before the last 100,000 audit events".to_owned()),
    });
    lines.extend(
        step.refusal.as_ref().map(|why| {
            format!("! {}: {}", if why.may_pass { "depends on another step" } else { "refused" }, why.detail)
        }),
    );
    lines.iter().fold(format!("{sign} {}\n", place(step.section, &step.name)), |text, line| {
        text + "    " + &printable(line) + "\n"
    })
}

pub(super) fn plan(steps: &[Step], warnings: &[String], id: &str) -> String {
    let count = |action| steps.iter().filter(|step| step.action == action).count();
    let (made, changed, deleted) =
        (count(Action::Create), count(Action::Update), steps.iter().map(|step| step.deletions).sum::<usize>());
    let last = if made + changed + deleted == 0 {
        "nothing to change\n".to_owned()
    } else {
        format!("plan {id}: {made} to create, {changed} to change, {deleted} to delete\n")
    };
    let warnings = warnings.iter().map(|warning| format!("warning: {}\n", printable(warning)));
    steps.iter().map(step).chain(warnings).chain([last]).collect()
}

pub(super) fn drift(steps: &[Step]) -> String {
    // Only `plan` finds out whether another step removes the cause of a rejection.
    let describe =
        |one: &Step| step(&Step { refusal: one.refusal.clone().filter(|refusal| !refusal.may_pass), ..one.clone() });
    if steps.is_empty() { "no drift\n".to_owned() } else { steps.iter().map(describe).collect() }
}
