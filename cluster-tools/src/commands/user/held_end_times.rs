//! `woadctl user held-end-time`: lists, applies or drops the end times that a restore put on hold.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::user::{APPLY_HELD_END_TIMES, DROP_HELD_END_TIMES, HELD_END_TIMES};

use crate::admin::{ApiCall, Paginator};
use crate::commands::OperatorContext;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns};

#[derive(Subcommand)]
pub(crate) enum HeldEndTimeCommand {
    /// List the held end times.
    List(EndTimeFilterArgs),
    /// Apply the held end times. Anything already past its end time expires immediately. An account, membership or role
    /// that has since been given another end time keeps it, but a membership never outlasts the one in the parent
    /// group.
    Apply(DecideEndTimesArgs),
    /// Drop the held end times permanently.
    Drop(DecideEndTimesArgs),
}

#[derive(Args)]
pub(crate) struct EndTimeFilterArgs {
    /// Realm ID.
    realm: String,
    /// Include only this user's end times, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
}

#[derive(Args)]
pub(crate) struct DecideEndTimesArgs {
    #[command(flatten)]
    filter: EndTimeFilterArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// The arguments of the superseded command `user held-end-times`.
#[derive(Args)]
pub(crate) struct HeldEndTimesArgs {
    #[command(flatten)]
    filter: EndTimeFilterArgs,
    /// Same as `user held-end-time apply`.
    #[arg(long, conflicts_with = "drop")]
    apply: bool,
    /// Same as `user held-end-time drop`.
    #[arg(long)]
    drop: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl HeldEndTimesArgs {
    pub(super) fn into_command(self) -> HeldEndTimeCommand {
        let Self { filter, apply, drop, confirmation } = self;
        if apply {
            HeldEndTimeCommand::Apply(DecideEndTimesArgs { filter, confirmation })
        } else if drop {
            HeldEndTimeCommand::Drop(DecideEndTimesArgs { filter, confirmation })
        } else {
            HeldEndTimeCommand::List(filter)
        }
    }
}

impl EndTimeFilterArgs {
    fn build_request(&self, endpoint: &Endpoint) -> ApiCall {
        let call = ApiCall::new(endpoint, &[&self.realm]);
        self.user.iter().fold(call, |call, user| call.query("user", user))
    }

    /// Describes the selected users for a confirmation prompt.
    fn describe_scope(&self) -> String {
        self.user.clone().unwrap_or_else(|| format!("all users in realm {}", self.realm))
    }
}

const COLUMNS: [&str; 3] = ["USER NAME", "APPLIES TO", "END TIME"];

/// Builds the cells of a held end time for [`COLUMNS`].
fn build_row(entry: &Value) -> Vec<String> {
    let user = if entry.get("user_name").is_some() { "user_name" } else { "user" };
    let subject = match (entry.get("role"), entry.get("group")) {
        (Some(_), Some(_)) => format!("role {} of group {}", format_cell(entry, "role"), group_name(entry)),
        (Some(_), None) => format!("role {}", format_cell(entry, "role")),
        (None, Some(_)) => format!("member of {}", group_name(entry)),
        (None, None) => "account".to_owned(),
    };
    vec![format_cell(entry, user), subject, format_cell(entry, "end_ms")]
}

fn render_held(held_entries: &[Value]) -> String {
    let to_row = |entry: &Value| {
        [build_row(entry), vec![format_cell(entry, "extended_ms"), format_cell(entry, "superseded")]].concat()
    };
    let headings = [COLUMNS.as_slice(), &["CURRENT END TIME", "SUPERSEDED"]].concat();
    let table = render_columns(&headings, &held_entries.iter().map(to_row).collect::<Vec<_>>());
    if held_entries.iter().any(|entry| entry.get("superseded") == Some(&Value::Bool(true))) {
        format!(
            "{table}\nA superseded end time is dropped instead of applied: the account, membership or role was removed \
             or has a new end time.\n"
        )
    } else {
        table
    }
}

fn render_dropped(dropped: &[Value]) -> String {
    if dropped.is_empty() {
        return String::new();
    }
    format!("\nDropped:\n{}", render_columns(&COLUMNS, &dropped.iter().map(build_row).collect::<Vec<_>>()))
}

fn group_name(entry: &Value) -> String {
    format_cell(entry, if entry.get("group_name").is_some() { "group_name" } else { "group" })
}

pub(super) async fn run(operator: &OperatorContext, command: HeldEndTimeCommand) -> Result<(), CliError> {
    match command {
        HeldEndTimeCommand::List(filter) => {
            let held_entries =
                Paginator::new(&operator.admin, "held", || filter.build_request(&HELD_END_TIMES)).fetch_all().await?;
            operator.output.print(&json!({ "held": held_entries }), |output| render_held(array_field(output, "held")))
        }
        HeldEndTimeCommand::Apply(DecideEndTimesArgs { filter, confirmation }) => {
            let scope = filter.describe_scope();
            let prompt =
                format!("Apply the held end times of {scope}? Anything already past its end time expires immediately.");
            operator.confirm(&confirmation, filter.build_request(&HELD_END_TIMES), &prompt).await?;
            apply_or_drop(operator, &filter, &APPLY_HELD_END_TIMES).await
        }
        HeldEndTimeCommand::Drop(DecideEndTimesArgs { filter, confirmation }) => {
            let prompt = format!("Drop the held end times of {} permanently?", filter.describe_scope());
            operator.confirm(&confirmation, filter.build_request(&HELD_END_TIMES), &prompt).await?;
            apply_or_drop(operator, &filter, &DROP_HELD_END_TIMES).await
        }
    }
}

/// Applies or drops all selected end times, page by page.
async fn apply_or_drop(
    operator: &OperatorContext,
    filter: &EndTimeFilterArgs,
    endpoint: &Endpoint,
) -> Result<(), CliError> {
    let mut applied = 0;
    let mut dropped = 0;
    let mut kept = Vec::new();
    let mut dropped_dates = Vec::new();
    let mut after: Option<String> = None;
    loop {
        let call = after.iter().fold(filter.build_request(endpoint), |call, after| call.query("after", after));
        let response = operator.call(call).await?;
        let number_field = |name: &str| response.get(name).and_then(Value::as_u64).unwrap_or_default();
        applied += number_field("applied");
        dropped += number_field("dropped");
        dropped_dates.extend(array_field(&response, "dropped_dates").iter().cloned());
        kept.extend(array_field(&response, "kept").iter().cloned());
        let next = response.get("next").and_then(Value::as_str).map(str::to_owned);
        // Stop on a repeated cursor, which would otherwise loop forever.
        if next.is_none() || next == after {
            break;
        }
        after = next;
    }
    let summary = json!({ "applied": applied, "dropped": dropped, "dropped_dates": dropped_dates, "kept": kept });
    operator.output.print(&summary, |_| {
        let format_kept = |entry: &Value| {
            format!("{} remains on hold: {}\n", format_cell(entry, "user_name"), format_cell(entry, "why"))
        };
        let still_held: String = kept.iter().map(format_kept).collect();
        format!("end times: {applied} applied, {dropped} dropped\n{still_held}{}", render_dropped(&dropped_dates))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn superseded_dates_are_marked_in_the_list_and_named_when_dropped() {
        let held_date = |name| json!({ "user_name": name, "role": "auditor", "end_ms": 1, "superseded": false });
        let superseded_date = |name| json!({ "user_name": name, "role": "auditor", "end_ms": 1, "superseded": true });
        let listed = render_held(&[held_date("alice"), superseded_date("bob")]);
        let superseded_column: Vec<_> =
            listed.lines().take(3).filter_map(|line| line.split_whitespace().last()).collect();
        assert_eq!(superseded_column, ["SUPERSEDED", "no", "yes"]);
        assert!(listed.contains("instead of applied") && !render_held(&[held_date("alice")]).contains("applied"));
        let dropped = render_dropped(&[superseded_date("bob")]);
        assert!(dropped.contains("bob") && dropped.contains("role auditor"), "{dropped}");
    }
}
