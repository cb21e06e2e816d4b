//! `woadctl cluster reverted-restriction`: lists and acknowledges the access restrictions that a restore has reverted.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::cluster::{ACKNOWLEDGE_REVERTED, REVERTED_RESTRICTIONS};

use crate::admin::{ApiCall, Paginator};
use crate::commands::OperatorContext;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{extract_rows, render_columns};
use crate::units::pluralise;

#[derive(Subcommand)]
pub(crate) enum RevertedRestrictionCommand {
    /// List the access restrictions that a restore has reverted. `cluster doctor` reports them until they are
    /// acknowledged.
    List,
    /// Clear the list, after you have reapplied the changes that should stay. This does not change any access.
    Acknowledge(ConfirmationArgs),
}

/// The arguments of the superseded command `cluster reverted`.
#[derive(Args)]
pub(crate) struct ListRevertedArgs {
    /// Same as `cluster reverted-restriction acknowledge`.
    #[arg(long)]
    acknowledge: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl ListRevertedArgs {
    pub(super) fn into_command(self) -> RevertedRestrictionCommand {
        let Self { acknowledge, confirmation } = self;
        if acknowledge {
            RevertedRestrictionCommand::Acknowledge(confirmation)
        } else {
            RevertedRestrictionCommand::List
        }
    }
}

pub(super) async fn run(operator: &OperatorContext, command: RevertedRestrictionCommand) -> Result<(), CliError> {
    match command {
        RevertedRestrictionCommand::List => list(operator).await,
        RevertedRestrictionCommand::Acknowledge(confirmation) => acknowledge(operator, &confirmation).await,
    }
}

async fn list(operator: &OperatorContext) -> Result<(), CliError> {
    let restrictions = Paginator::new(&operator.admin, "restrictions", || ApiCall::new(&REVERTED_RESTRICTIONS, &[]))
        .fetch_all()
        .await?;
    operator.output.print(&json!({ "restrictions": restrictions }), |listing| {
        let rows = extract_rows(listing, "restrictions", &["realm", "user_name", "change"]);
        render_columns(&["REALM", "USER NAME", "REVERTED CHANGE"], &rows)
    })
}

async fn acknowledge(operator: &OperatorContext, confirmation: &ConfirmationArgs) -> Result<(), CliError> {
    let question = "Clear the list of reverted restrictions? The access that the restore reinstated will remain.";
    operator.confirm(confirmation, ApiCall::new(&REVERTED_RESTRICTIONS, &[]), question).await?;
    let mut total = 0;
    loop {
        let response = operator.call(ApiCall::new(&ACKNOWLEDGE_REVERTED, &[])).await?;
        match response.get("acknowledged").and_then(Value::as_u64).ok_or(CliError::InvalidResponse)? {
            0 => break,
            count => total += count,
        }
    }
    let changes = pluralise(total, "reverted change");
    operator.output.print(&json!({ "acknowledged": total }), |_| format!("{changes} acknowledged\n"))
}
