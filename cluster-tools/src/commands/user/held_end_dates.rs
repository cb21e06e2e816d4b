//! `woadctl user held-end-dates`

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::user::{APPLY_HELD_END_DATES, DROP_HELD_END_DATES, HELD_END_DATES};

use crate::admin::{Call, Pages};
use crate::commands::Operator;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, list};

#[derive(Args)]
pub(crate) struct HeldArgs {
    /// Realm ID.
    realm: String,
    /// Include only this user's end dates, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Apply the held end dates. Anything already past its end date expires immediately. An account, membership or role
    /// that has since been given another end date keeps it, but a membership never outlasts the one in the parent
    /// group.
    #[arg(long, conflicts_with = "drop")]
    apply: bool,
    /// Drop the held end dates permanently.
    #[arg(long)]
    drop: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl HeldArgs {
    fn call(&self, endpoint: &Endpoint) -> Call {
        let call = Call::ask(endpoint, &[&self.realm]);
        self.user.iter().fold(call, |call, user| call.with("user", user))
    }

    /// Describes the selected users for a confirmation prompt.
    fn whose(&self) -> String {
        self.user.clone().unwrap_or_else(|| format!("all users in realm {}", self.realm))
    }
}

const COLUMNS: [&str; 3] = ["USER NAME", "APPLIES TO", "END"];

/// Builds the cells of a held end date for [`COLUMNS`].
fn cells(one: &Value) -> Vec<String> {
    let user = if one.get("user_name").is_some() { "user_name" } else { "user" };
    let what = match (one.get("role"), one.get("group")) {
        (Some(_), Some(_)) => format!("role {} of group {}", cell(one, "role"), group(one)),
        (Some(_), None) => format!("role {}", cell(one, "role")),
        (None, Some(_)) => format!("member of {}", group(one)),
        (None, None) => "account".to_owned(),
    };
    vec![cell(one, user), what, cell(one, "end_ms")]
}

fn table(held: &[Value]) -> String {
    let row = |one: &Value| [cells(one), vec![cell(one, "extended_ms"), cell(one, "superseded")]].concat();
    let titles = [COLUMNS.as_slice(), &["CURRENT END", "SUPERSEDED"]].concat();
    let table = columns(&titles, &held.iter().map(row).collect::<Vec<_>>());
    if held.iter().any(|one| one.get("superseded") == Some(&Value::Bool(true))) {
        format!(
            "{table}\n--apply drops superseded dates: the account, membership or role was removed or has a new end date.\n"
        )
    } else {
        table
    }
}

fn dropped_table(dropped: &[Value]) -> String {
    if dropped.is_empty() {
        return String::new();
    }
    format!("\nDropped:\n{}", columns(&COLUMNS, &dropped.iter().map(cells).collect::<Vec<_>>()))
}

fn group(one: &Value) -> String {
    cell(one, if one.get("group_name").is_some() { "group_name" } else { "group" })
}

pub(crate) async fn run(operator: &Operator, args: &HeldArgs) -> Result<(), Failure> {
    let whose = args.whose();
    if args.apply {
        let question = format!("Apply the held end dates of {whose}? Anything already past its end date expires immediately.");
        operator.confirm(&args.confirmation, args.call(&HELD_END_DATES), &question).await?;
        return settle(operator, args, &APPLY_HELD_END_DATES).await;
    }
    if args.drop {
        let question = format!("Drop the held end dates of {whose} permanently?");
        operator.confirm(&args.confirmation, args.call(&HELD_END_DATES), &question).await?;
        return settle(operator, args, &DROP_HELD_END_DATES).await;
    }
    let held = Pages::new(&operator.admin, "held", || args.call(&HELD_END_DATES)).all().await?;
    operator.output.show(&json!({ "held": held }), |shown| table(list(shown, "held")))
}

/// Applies or drops all selected end dates, page by page.
async fn settle(operator: &Operator, args: &HeldArgs, endpoint: &Endpoint) -> Result<(), Failure> {
    let (mut applied, mut dropped, mut kept) = (0, 0, Vec::new());
    let mut dropped_dates = Vec::new();
    let mut after: Option<String> = None;
    loop {
        let call = after.iter().fold(args.call(endpoint), |call, after| call.with("after", after));
        let answer = operator.call(call).await?;
        let number = |name: &str| answer.get(name).and_then(Value::as_u64).unwrap_or_default();
        applied += number("applied");
        dropped += number("dropped");
        dropped_dates.extend(list(&answer, "dropped_dates").iter().cloned());
        kept.extend(list(&answer, "kept").iter().cloned());
        let next = answer.get("next").and_then(Value::as_str).map(str::to_owned);
        // Stop on a repeated cursor, which would otherwise loop forever.
        if next.is_none() || next == after {
            break;
        }
        after = next;
    }
    let settled = json!({ "applied": applied, "dropped": dropped, "dropped_dates": dropped_dates, "kept": kept });
    operator.output.show(&settled, |_| {
        let stay = |one: &Value| format!("{} remains on hold: {}\n", cell(one, "user_name"), cell(one, "why"));
        let kept: String = kept.iter().map(stay).collect();
        format!("{applied} applied, {dropped} dropped\n{kept}{}", dropped_table(&dropped_dates))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn superseded_dates_are_marked_in_the_list_and_named_when_dropped() {
        let date =
            |name, superseded| json!({ "user_name": name, "role": "auditor", "end_ms": 1, "superseded": superseded });
        let listed = table(&[date("alice", false), date("bob", true)]);
        let marks: Vec<_> = listed.lines().take(3).filter_map(|line| line.split_whitespace().last()).collect();
        assert_eq!(marks, ["SUPERSEDED", "no", "yes"]);
        assert!(listed.contains("--apply drops") && !table(&[date("alice", false)]).contains("--apply"));
        let dropped = dropped_table(&[date("bob", true)]);
        assert!(dropped.contains("bob") && dropped.contains("role auditor"), "{dropped}");
    }
}
