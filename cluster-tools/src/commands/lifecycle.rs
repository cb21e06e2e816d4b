//! `woadctl lifecycle …`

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
    /// Show which accounts and clients end, how far that has come, and what waits for your agreement.
    Show(ShowArgs),
    /// Agree to all suspensions and removals that wait for it, since they are many.
    GoOn(GoOnArgs),
    /// Exempt a person or a client. Whoever was suspended is let in again.
    Spare(SpareArgs),
}

#[derive(Args)]
pub(crate) struct ShowArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct GoOnArgs {
    /// The realm's id.
    realm: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Who is to be exempt.
#[derive(Args)]
#[group(required = true, multiple = false)]
struct WhomArgs {
    /// A person, by id or user name: as long as they have the label lifecycle.ignore.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// A client, by id: its days without use begin anew.
    #[arg(long, value_name = "CLIENT")]
    client: Option<String>,
}

#[derive(Args)]
pub(crate) struct SpareArgs {
    /// The realm's id.
    realm: String,
    #[command(flatten)]
    whom: WhomArgs,
}

fn table(ends: &[Value]) -> String {
    let waits = |one: &Value| one.get("waits").and_then(Value::as_bool).unwrap_or_default();
    let row = |one: &Value| {
        let name = if one.get("kind").is_some_and(|kind| kind == "client") { "id" } else { "name" };
        let mut cells = [name, "kind", "cause", "stage", "until_ms"].map(|name| cell(one, name)).to_vec();
        cells.push(if waits(one) { "your agreement".to_owned() } else { String::new() });
        cells
    };
    let rows: Vec<_> = ends.iter().map(row).collect();
    let listed = columns(&["NAME", "KIND", "CAUSE", "STAGE", "UNTIL", "WAITS FOR"], &rows);
    match ends.iter().filter(|one| waits(one)).count() {
        0 => listed,
        many => format!(
            "{listed}\n{many} wait for you. `woadctl lifecycle go-on` suspends or removes them, `woadctl lifecycle spare` \
             exempts one.\n"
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
            let question = format!("Suspend or remove all in realm {realm} that wait for your agreement?");
            operator.confirm(&confirmation, Call::ask(&LIST, &[&realm]), &question).await?;
            let approved = go_on(operator, &realm).await?;
            operator.output.show(&json!({ "approved": approved }), |_| match approved {
                0 => "nothing waited for your agreement\n".to_owned(),
                _ => format!("{approved} will be suspended or removed when their time has come, most within minutes\n"),
            })
        }
        Command::Spare(SpareArgs { realm, whom: WhomArgs { user, client } }) => {
            let whom = user.as_ref().or(client.as_ref()).cloned().unwrap_or_default();
            operator.call(Call::send(&SPARE, &[&realm], &Spare { user, client })).await?;
            operator.output.show(&json!({ "spared": whom }), |spared| format!("{} is exempt\n", cell(spared, "spared")))
        }
    }
}

/// Agrees page by page; answers to how many.
async fn go_on(operator: &Operator, realm: &str) -> Result<u64, Failure> {
    let (mut approved, mut after) = (0, None::<String>);
    loop {
        let call = Call::ask(&GO_ON, &[realm]);
        let answer = operator.call(after.iter().fold(call, |call, after| call.with("after", after))).await?;
        approved += answer.get("approved").and_then(Value::as_u64).unwrap_or_default();
        let next = answer.get("next").and_then(Value::as_str).map(str::to_owned);
        // A place that is told twice would be followed for ever.
        if next.is_none() || next == after {
            return Ok(approved);
        }
        after = next;
    }
}
