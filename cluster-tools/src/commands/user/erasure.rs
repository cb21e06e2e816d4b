//! `woadctl user erase|erased|readmit|data`

use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};
use tokio::time::sleep;
use woad_admin_api::erasure::{LIST, READMIT, Readmit, SHOW};
use woad_admin_api::user::{self, DATA, DELETE};

use super::{Operator, UserArgs};
use crate::admin::{Call, Pages, is_id};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::note;
use crate::table::{cell, columns, list as members};

/// How long the command waits for an erasure to complete. With a long audit log it takes several seconds.
const PATIENCE: Duration = Duration::from_secs(60);
/// Interval between checks of the erasure's progress.
const PAUSE: Duration = Duration::from_millis(300);

#[derive(Args)]
pub(crate) struct EraseArgs {
    #[command(flatten)]
    user: UserArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct ErasedArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ReadmitArgs {
    /// Realm ID.
    realm: String,
    /// The erased user's former user name, or one of their email addresses.
    login: String,
}

/// Formats the counts of removed records: "3 sessions, 12 audit events".
fn went(erasure: &Value) -> String {
    let removed = members(erasure, "removed").iter().map(|one| format!("{} {}", cell(one, "count"), cell(one, "what")));
    removed.collect::<Vec<_>>().join(", ")
}

fn is_done(erasure: &Value) -> bool {
    erasure.get("done_ms").is_some_and(Value::is_u64)
}

pub(super) async fn erase(operator: &Operator, args: &EraseArgs) -> Result<(), Failure> {
    let UserArgs { realm, user: who } = &args.user;
    let question =
        format!("Erase {who} of realm {realm}? All data about this user is removed, and no restore brings it back.");
    if is_id(who) {
        // A user who was already deleted cannot be looked up; only the audit log still refers to them.
        args.confirmation.ask(&question)?;
    } else {
        operator.confirm(&args.confirmation, args.user.ask(&user::SHOW, &[]), &question).await?;
    }
    let mut erasure = operator.call(args.user.ask(&DELETE, &[]).with("erase", "true")).await?;
    let (id, begun) = (cell(&erasure, "id"), Instant::now());
    while !is_done(&erasure) && begun.elapsed() < PATIENCE {
        sleep(PAUSE).await;
        erasure = operator.call(Call::ask(&SHOW, &[realm, &id])).await?;
    }
    operator.output.show(&erasure, |erasure| format!("erased: {}\n", went(erasure)))?;
    if is_done(&erasure) {
        note(&format!("the audit log now refers to the user as {id}. Backups and logs outside Woad still contain the user's data"));
    } else {
        note("the user is erased, and the remaining data is being removed: woadctl user erased shows when that is \
            complete");
    }
    Ok(())
}

pub(super) async fn list(operator: &Operator, args: &ErasedArgs) -> Result<(), Failure> {
    let found = Pages::new(&operator.admin, "erasures", || Call::ask(&LIST, &[&args.realm])).all().await?;
    operator.output.show(&json!({ "erasures": found }), |answer| {
        let row = |one: &Value| vec![cell(one, "id"), cell(one, "erased_ms"), cell(one, "done_ms"), went(one)];
        let rows: Vec<_> = members(answer, "erasures").iter().map(row).collect();
        columns(&["CALLED", "ERASED", "DONE", "REMOVED"], &rows)
    })
}

pub(super) async fn readmit(operator: &Operator, args: &ReadmitArgs) -> Result<(), Failure> {
    let body = Readmit { login: args.login.clone() };
    let call = Call::send(&READMIT, &[&args.realm], &body);
    let told = |_: &Value| format!("{} is readmitted: an account with this name can be created again\n", args.login);
    operator.tell(call, told).await
}

/// Prints a user's data, as JSON even in table mode, because it is meant to be given to the user.
pub(super) async fn data(operator: &Operator, user: &UserArgs) -> Result<(), Failure> {
    let held = operator.call(user.ask(&DATA, &[])).await?;
    operator.output.show(&held, |held| format!("{held:#}\n"))
}
