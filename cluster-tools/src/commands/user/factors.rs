//! `woadctl user factor`: lists or resets a user's second factors.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::user::{FACTORS, RESET_FACTORS};

use super::{OperatorContext, UserArgs};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, format_cell, render_columns};
use crate::units::pluralise;

#[derive(Subcommand)]
pub(crate) enum FactorCommand {
    /// List a user's second factors.
    List(UserArgs),
    /// Remove all second factors and recovery codes of a user who has lost them, and terminate the user's sessions. The
    /// password alone is then enough to sign in or to add a new factor, so verify who is asking for the reset.
    Reset(ResetFactorsArgs),
}

#[derive(Args)]
pub(crate) struct ResetFactorsArgs {
    #[command(flatten)]
    user: UserArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// The arguments of the superseded command `user factors`.
#[derive(Args)]
pub(crate) struct UserFactorsArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Same as `user factor reset`.
    #[arg(long)]
    reset: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl UserFactorsArgs {
    pub(super) fn into_command(self) -> FactorCommand {
        let Self { user, reset, confirmation } = self;
        if reset { FactorCommand::Reset(ResetFactorsArgs { user, confirmation }) } else { FactorCommand::List(user) }
    }
}

pub(super) async fn run(operator: &OperatorContext, command: FactorCommand) -> Result<(), CliError> {
    match command {
        FactorCommand::List(user) => operator.call_and_show(user.request(&FACTORS, &[]), render_factors).await,
        FactorCommand::Reset(args) => reset(operator, &args).await,
    }
}

async fn reset(operator: &OperatorContext, args: &ResetFactorsArgs) -> Result<(), CliError> {
    let UserArgs { realm, user } = &args.user;
    let prompt = format!("Remove all second factors of {user} of realm {realm}?");
    operator.confirm(&args.confirmation, args.user.request(&FACTORS, &[]), &prompt).await?;
    operator.call(args.user.request(&RESET_FACTORS, &[])).await?;
    operator.output.print(&json!({ "deleted": user }), |deleted| {
        format!("the second factors of {} are removed\n", format_cell(deleted, "deleted"))
    })
}

fn render_factors(response: &Value) -> String {
    if array_field(response, "factors").is_empty() {
        return "no second factor\n".to_owned();
    }
    let keys = ["kind", "name", "signs_in_alone", "blocked", "created_ms", "used_ms"];
    let factors = render_columns(
        &["KIND", "NAME", "PASSWORDLESS", "BLOCKED", "ADDED", "LAST USED"],
        &extract_rows(response, "factors", &keys),
    );
    format!("{factors}{} left\n", pluralise(format_cell(response, "recovery_codes"), "recovery code"))
}
