//! `woadctl realm delete`, `recover` and `purge`. The realm's ID is never taken from a default.

use std::time::Duration;

use clap::Args;
use serde_json::Value;
use woad_admin_api::realm::{DELETE, KEEP_FOR_SECONDS, LIST, PURGE, RECOVER, SHOW};

use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::commands::duration_parsers::parse_whole_seconds;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, is_true, render_columns};
use crate::units::format_duration;

#[derive(Args)]
pub(crate) struct DeleteRealmArgs {
    /// Realm ID.
    id: String,
    /// How long the realm can be recovered before it is purged, up to 365 days.
    #[arg(long, value_name = "DURATION", default_value = "30d", value_parser = parse_keep_for)]
    keep_for: Duration,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Requires a unit, because a number that was meant as days would purge the realm after as many seconds.
fn parse_keep_for(text: &str) -> Result<Duration, String> {
    match text.trim().parse::<u64>() {
        Ok(number) => Err(format!("add a unit, as in {number}d for days")),
        Err(_) => parse_whole_seconds(text),
    }
}

#[derive(Args)]
pub(crate) struct RecoverRealmArgs {
    /// ID of the deleted realm.
    id: String,
}

#[derive(Args)]
pub(crate) struct PurgeRealmArgs {
    /// ID of the deleted realm.
    id: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Renders the deleted realms of a list as a table below that of the others. Returns nothing if there are none.
pub(super) fn render_deleted(response: &Value) -> String {
    let to_row = |realm: &Value| {
        let purge = if is_true(realm, "purging") { "in progress".to_owned() } else { format_cell(realm, "purge_ms") };
        vec![format_cell(realm, "id"), format_cell(realm, "issuer"), format_cell(realm, "deleted_ms"), purge]
    };
    let rows: Vec<Vec<String>> = array_field(response, "deleted").iter().map(to_row).collect();
    if rows.is_empty() {
        return String::new();
    }
    format!("\nDeleted realms:\n{}", render_columns(&["ID", "ISSUER", "DELETED", "PURGE"], &rows))
}

pub(super) async fn delete(operator: &OperatorContext, args: DeleteRealmArgs) -> Result<(), CliError> {
    let (id, seconds) = (&args.id, args.keep_for.as_secs());
    let question = format!(
        "Realm {id} will stop serving sign-ins, tokens and every other request immediately. You can recover it for {}; \
         after that its users, clients, keys and audit log are permanently removed. Delete it?",
        format_duration(seconds).unwrap_or_default()
    );
    operator.confirm(&args.confirmation, ApiCall::new(&SHOW, &[id]), &question).await?;
    let call = ApiCall::new(&DELETE, &[id]).query(KEEP_FOR_SECONDS, &seconds.to_string());
    let render = |realm: &Value| {
        let [id, purge] = ["id", "purge_ms"].map(|name| format_cell(realm, name));
        format!("realm {id} is deleted; until {purge} you can undo this with: woadctl realm recover {id}\n")
    };
    operator.call_and_show(call, render).await
}

pub(super) async fn recover(operator: &OperatorContext, args: RecoverRealmArgs) -> Result<(), CliError> {
    let render = |realm: &Value| format!("realm {} is recovered\n", format_cell(realm, "id"));
    operator.call_and_show(ApiCall::new(&RECOVER, &[&args.id]), render).await
}

pub(super) async fn purge(operator: &OperatorContext, args: PurgeRealmArgs) -> Result<(), CliError> {
    let id = &args.id;
    let question = format!(
        "All users, clients, keys and audit events of realm {id} will be permanently removed, and it can no longer be \
         recovered. Purge it?"
    );
    let is_target = |realm: &Value| format_cell(realm, "id").eq_ignore_ascii_case(id);
    let not_found = CliError::NotFound(format!("there is no deleted realm {id}; only a deleted realm can be purged"));
    let list = ApiCall::new(&LIST, &[]);
    operator.confirm_listed(&args.confirmation, list, "deleted", is_target, not_found, &question).await?;
    let render = |realm: &Value| {
        format!("realm {} is being purged; woadctl realm list shows it until it is gone\n", format_cell(realm, "id"))
    };
    operator.call_and_show(ApiCall::new(&PURGE, &[id]), render).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn period_before_the_purge_needs_a_unit() {
        assert_eq!(parse_keep_for("2d"), Ok(Duration::from_hours(48)));
        assert_eq!(parse_keep_for("30s"), Ok(Duration::from_secs(30)));
        assert_eq!(parse_keep_for(" 30"), Err("add a unit, as in 30d for days".to_owned()));
    }
}
