//! `woadctl lifecycle`: shows and controls the expiry of accounts and clients.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::lifecycle::{APPROVE, EXEMPT, ExemptRequest, LIST};

use super::OperatorContext;
use crate::admin::{ApiCall, Paginator};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns};

#[derive(Subcommand)]
pub(crate) enum LifecycleCommand {
    /// Show the accounts and clients that are expiring, their stage, and which of them await your approval.
    Show(ShowLifecycleArgs),
    /// Approve all suspensions and removals that are on hold because there are many of them.
    #[command(alias = "go-on")]
    Approve(ApproveLifecycleArgs),
    /// Exempt a user from expiry, or restart a client's inactivity period. Lifts a suspension for either reason.
    #[command(alias = "spare")]
    Exempt(ExemptArgs),
}

#[derive(Args)]
pub(crate) struct ShowLifecycleArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ApproveLifecycleArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// The user or client to exempt.
#[derive(Args)]
#[group(required = true, multiple = false)]
struct ExemptSubjectArgs {
    /// User, by ID or user name. The exemption lasts as long as the user has the label lifecycle.ignore.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    /// Client ID. Its count of unused days starts again.
    #[arg(long, value_name = "CLIENT")]
    client: Option<String>,
}

#[derive(Args)]
pub(crate) struct ExemptArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    subject: ExemptSubjectArgs,
}

fn render_expiries(expiries: &[Value]) -> String {
    let needs_approval = |entry: &Value| entry.get("waits").and_then(Value::as_bool).unwrap_or_default();
    let build_row = |entry: &Value| {
        let name = if entry.get("kind").is_some_and(|kind| kind == "client") { "id" } else { "name" };
        let mut cells = [name, "kind", "cause", "stage", "until_ms"].map(|name| format_cell(entry, name)).to_vec();
        cells.push(if needs_approval(entry) { "your approval".to_owned() } else { String::new() });
        cells
    };
    let rows: Vec<_> = expiries.iter().map(build_row).collect();
    let listed = render_columns(&["NAME", "KIND", "CAUSE", "STAGE", "UNTIL", "WAITING FOR"], &rows);
    match expiries.iter().filter(|entry| needs_approval(entry)).count() {
        0 => listed,
        pending => format!(
            "{listed}\nAccounts and clients that await your approval: {pending}. `woadctl lifecycle approve` suspends \
             or removes them, `woadctl lifecycle exempt` exempts one.\n"
        ),
    }
}

pub(crate) async fn run(operator: &OperatorContext, command: LifecycleCommand) -> Result<(), CliError> {
    match command {
        LifecycleCommand::Show(ShowLifecycleArgs { realm }) => {
            let expiries =
                Paginator::new(&operator.admin, "ends", || ApiCall::new(&LIST, &[&realm])).fetch_all().await?;
            operator.output.print(&json!({ "ends": expiries }), |listing| render_expiries(array_field(listing, "ends")))
        }
        LifecycleCommand::Approve(ApproveLifecycleArgs { realm, confirmation }) => {
            let question =
                format!("Suspend or remove all accounts and clients in realm {realm} that await your approval?");
            operator.confirm(&confirmation, ApiCall::new(&LIST, &[&realm]), &question).await?;
            let approved = approve_all(operator, &realm).await?;
            operator.output.print(&json!({ "approved": approved }), |_| match approved {
                0 => "nothing was awaiting approval\n".to_owned(),
                1 => "1 account or client will be suspended or removed when due, usually within minutes\n".to_owned(),
                _ => format!(
                    "{approved} accounts and clients will be suspended or removed when due, most within minutes\n"
                ),
            })
        }
        LifecycleCommand::Exempt(ExemptArgs { realm, subject: ExemptSubjectArgs { user, client } }) => {
            let subject = user.as_ref().or(client.as_ref()).cloned().unwrap_or_default();
            operator.call(ApiCall::with_body(&EXEMPT, &[&realm], &ExemptRequest { user, client })).await?;
            operator.output.print(&json!({ "spared": subject }), |exempted| {
                format!("{} is exempt\n", format_cell(exempted, "spared"))
            })
        }
    }
}

/// Approves the pending actions page by page, and returns their number.
async fn approve_all(operator: &OperatorContext, realm: &str) -> Result<u64, CliError> {
    let mut approved = 0;
    let mut after = None::<String>;
    loop {
        let call = ApiCall::new(&APPROVE, &[realm]);
        let response = operator.call(after.iter().fold(call, |call, after| call.query("after", after))).await?;
        approved += response.get("approved").and_then(Value::as_u64).unwrap_or_default();
        let next = response.get("next").and_then(Value::as_str).map(str::to_owned);
        // A cursor that is returned twice would loop forever.
        if next.is_none() || next == after {
            return Ok(approved);
        }
        after = next;
    }
}
