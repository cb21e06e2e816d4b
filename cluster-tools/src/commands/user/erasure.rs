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

/// How long the command waits until nothing is left. With a long audit log it takes some seconds.
const PATIENCE: Duration = Duration::from_secs(60);
/// The pause before it asks again.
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
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ReadmitArgs {
    /// The realm's id.
    realm: String,
    /// The user name that they had, or one of their mail addresses.
    login: String,
}

/// What went: "3 sessions, 12 audit events".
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
        format!("Erase {who} of realm {realm}? Nothing that tells of them stays, and no restore brings them back.");
    if is_id(who) {
        // Of somebody who was deleted before there is nothing to look at but what the audit log says.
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
        note(&format!("the audit log calls them {id} from now on. Backups and logs outside of Woad still have them"));
    } else {
        note("they are gone, and the rest of their data is being removed: woadctl user erased shows when that is done");
    }
    Ok(())
}

pub(super) async fn list(operator: &Operator, args: &ErasedArgs) -> Result<(), Failure> {
    let found = Pages::new(&operator.admin, "erasures", || Call::ask(&LIST, &[&args.realm])).all().await?;
    operator.output.show(&json!({ "erasures": found }), |answer| {
        let row = |one: &Value| vec![cell(one, "id"), cell(one, "erased_ms"), cell(one, "done_ms"), went(one)];
        let rows: Vec<_> = members(answer, "erasures").iter().map(row).collect();
        columns(&["CALLED", "ERASED", "DONE", "WHAT WENT"], &rows)
    })
}

pub(super) async fn readmit(operator: &Operator, args: &ReadmitArgs) -> Result<(), Failure> {
    let body = Readmit { login: args.login.clone() };
    let call = Call::send(&READMIT, &[&args.realm], &body);
    let told = |_: &Value| format!("{} may return: an account with this name can be made again\n", args.login);
    operator.tell(call, told).await
}

/// JSON in any case, since the person is to get it.
pub(super) async fn data(operator: &Operator, user: &UserArgs) -> Result<(), Failure> {
    let held = operator.call(user.ask(&DATA, &[])).await?;
    operator.output.show(&held, |held| format!("{held:#}\n"))
}
