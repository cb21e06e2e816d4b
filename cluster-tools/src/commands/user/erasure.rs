//! `woadctl user erase|erasure|readmit`: erases users, lists the erasures, and readmits erased users.

use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use tokio::time::sleep;
use woad_admin_api::erasure::{LIST, READMIT, ReadmitUserRequest, SHOW};
use woad_admin_api::user::{self, DELETE};

use super::{OperatorContext, UserArgs};
use crate::admin::{ApiCall, Paginator, is_id};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell, render_columns};

/// How long the command waits for an erasure to complete. With a long audit log it takes several seconds.
const COMPLETION_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between checks of the erasure's progress.
const POLL_INTERVAL: Duration = Duration::from_millis(300);

#[derive(Subcommand)]
pub(crate) enum ErasureCommand {
    /// List erasures and what they removed. The list does not identify the users.
    List(ListErasuresArgs),
}

#[derive(Args)]
pub(crate) struct EraseUserArgs {
    #[command(flatten)]
    user: UserArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct ListErasuresArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ReadmitUserArgs {
    /// Realm ID.
    realm: String,
    /// The erased user's former user name, or one of their email addresses.
    login: String,
}

/// Formats the counts of removed records: "3 sessions, 12 audit events".
fn format_removed(erasure: &Value) -> String {
    let removed = array_field(erasure, "removed")
        .iter()
        .map(|entry| format!("{} {}", format_cell(entry, "count"), format_cell(entry, "what")));
    removed.collect::<Vec<_>>().join(", ")
}

fn is_done(erasure: &Value) -> bool {
    erasure.get("done_ms").is_some_and(Value::is_u64)
}

pub(super) async fn erase(operator: &OperatorContext, args: &EraseUserArgs) -> Result<(), CliError> {
    let UserArgs { realm, user: user_ref } = &args.user;
    let prompt = format!(
        "Erase {user_ref} of realm {realm}? All data about this user is removed, and no restore brings it back."
    );
    if is_id(user_ref) {
        // A user who was already deleted cannot be looked up; only the audit log still refers to them.
        args.confirmation.confirm(&prompt)?;
    } else {
        operator.confirm(&args.confirmation, args.user.request(&user::SHOW, &[]), &prompt).await?;
    }
    let mut erasure = operator.call(args.user.request(&DELETE, &[]).query("erase", "true")).await?;
    let id = format_cell(&erasure, "id");
    let started = Instant::now();
    while !is_done(&erasure) && started.elapsed() < COMPLETION_TIMEOUT {
        sleep(POLL_INTERVAL).await;
        erasure = operator.call(ApiCall::new(&SHOW, &[realm, &id])).await?;
    }
    operator.output.print(&erasure, |erasure| format!("erased: {}\n", format_removed(erasure)))?;
    if is_done(&erasure) {
        print_note(&format!(
            "the audit log now refers to the user as {id}. Backups and logs outside Woad still contain the user's data"
        ));
    } else {
        print_note(
            "the user is erased, and the remaining data is being removed: woadctl user erasure list shows when that \
            is complete, and woadctl audit status whether a part of the audit archive delays it",
        );
    }
    Ok(())
}

pub(super) async fn list(operator: &OperatorContext, args: &ListErasuresArgs) -> Result<(), CliError> {
    let erasures =
        Paginator::new(&operator.admin, "erasures", || ApiCall::new(&LIST, &[&args.realm])).fetch_all().await?;
    operator.output.print(&json!({ "erasures": erasures }), |response| {
        let build_row = |entry: &Value| {
            vec![
                format_cell(entry, "id"),
                format_cell(entry, "erased_ms"),
                format_cell(entry, "done_ms"),
                format_removed(entry),
            ]
        };
        let rows: Vec<_> = array_field(response, "erasures").iter().map(build_row).collect();
        render_columns(&["ID", "ERASED", "COMPLETED", "REMOVED"], &rows)
    })
}

pub(super) async fn readmit(operator: &OperatorContext, args: &ReadmitUserArgs) -> Result<(), CliError> {
    let body = ReadmitUserRequest { login: args.login.clone() };
    let call = ApiCall::with_body(&READMIT, &[&args.realm], &body);
    let render = |_: &Value| format!("{} is readmitted: an account with this name can be created again\n", args.login);
    operator.call_and_show(call, render).await
}
