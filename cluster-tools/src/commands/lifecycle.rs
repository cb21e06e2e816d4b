//! `woadctl lifecycle`: shows and controls the expiry of accounts and clients.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::lifecycle::{GO_ON, LIST, SPARE, Spare};

use super::Operator;
use crate::admin::{Call, Pages};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, list};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Show the accounts and clients that are expiring, their stage, and which of them await your approval.
    Show(ShowArgs),
    /// Approve all suspensions and removals that are on hold because there are many of them.
    GoOn(GoOnArgs),
    /// Exempt a user or a client from expiry. One that was already suspended is resumed.
    Spare(SpareArgs),
}

#[derive(Args)]
pub(crate) struct ShowArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct GoOnArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// The user or client to exempt.
#[derive(Args)]
#[group(required = true, multiple = false)]
struct WhomArgs {
    /// User, by ID or user name. The exemption lasts as long as the user has the label lifecycle.ignore.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Client ID. Its count of unused days starts again.
    #[arg(long, value_name = "CLIENT")]
    client: Option<String>,
}

#[derive(Args)]
pub(crate) struct SpareArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    whom: WhomArgs,
}

fn table(ends: &[Value]) -> String {
    let waits = |one: &Value| one.get("waits").and_then(Value::as_bool).unwrap_or_default();
    let row = |one: &Value| {
        let name = if one.get("kind").is_some_and(|kind| kind == "client") { "id" } else { "name" };
        let mut cells = [name, "kind", "cause", "stage", "until_ms"].map(|name| cell(one, name)).to_vec();
        cells.push(if waits(one) { "your approval".to_owned() } else { String::new() });
        cells
    };
    let rows: Vec<_> = ends.iter().map(row).collect();
    let listed = columns(&["NAME", "KIND", "CAUSE", "STAGE", "UNTIL", "WAITS FOR"], &rows);
    match ends.iter().filter(|one| waits(one)).count() {
        0 => listed,
        many => format!(
            "{listed}\n{many} await your approval. `woadctl lifecycle go-on` suspends or removes them, \
             `woadctl lifecycle spare` exempts one.\n"
        ),
    }
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Show(ShowArgs { realm }) => {
            let ends = Pages::new(&operator.admin, "ends", || Call::ask(&LIST, &[&realm])).all().await?;
            operator.output.show(&json!({ "ends": ends }), |shown| table(list(shown, "ends")))
        }
        Command::GoOn(GoOnArgs { realm, confirmation }) => {
            let question = format!("Suspend or remove all accounts and clients in realm {realm} that await your approval?");
            operator.confirm(&confirmation, Call::ask(&LIST, &[&realm]), &question).await?;
            let approved = go_on(operator, &realm).await?;
            operator.output.show(&json!({ "approved": approved }), |_| match approved {
                0 => "nothing was awaiting approval\n".to_owned(),
                _ => format!("{approved} will be suspended or removed when due, most within minutes\n"),
            })
        }
        Command::Spare(SpareArgs { realm, whom: WhomArgs { user, client } }) => {
            let whom = user.as_ref().or(client.as_ref()).cloned().unwrap_or_default();
            operator.call(Call::send(&SPARE, &[&realm], &Spare { user, client })).await?;
            operator.output.show(&json!({ "spared": whom }), |spared| format!("{} is exempt\n", cell(spared, "spared")))
        }
    }
}

/// Approves the pending actions page by page, and returns their number.
async fn go_on(operator: &Operator, realm: &str) -> Result<u64, Failure> {
    let (mut approved, mut after) = (0, None::<String>);
    loop {
        let call = Call::ask(&GO_ON, &[realm]);
        let answer = operator.call(after.iter().fold(call, |call, after| call.with("after", after))).await?;
        approved += answer.get("approved").and_then(Value::as_u64).unwrap_or_default();
        let next = answer.get("next").and_then(Value::as_str).map(str::to_owned);
        // A cursor that is returned twice would loop forever.
        if next.is_none() || next == after {
            return Ok(approved);
        }
        after = next;
    }
}
