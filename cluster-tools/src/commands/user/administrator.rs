//! `woadctl admin`: creates and lists the administrators of a realm.

use clap::{Args, Subcommand};
use woad_admin_api::user::{CREATE_ADMINISTRATOR, CreateAdministratorRequest};

use super::password_setup::render_url;
use super::{IdempotencyArgs, OperatorContext};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::format_cell;

#[derive(Subcommand)]
pub(crate) enum AdminCommand {
    /// Create the first administrator of a realm, and print a single-use link for setting the password.
    Create(CreateAdminArgs),
    /// List the administrators of a realm, including suspended ones.
    List(ListAdminsArgs),
}

#[derive(Args)]
pub(crate) struct ListAdminsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateAdminArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    #[command(flatten)]
    administrator: CreateAdministratorRequest,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

pub(crate) async fn run_admin(operator: &OperatorContext, command: AdminCommand) -> Result<(), CliError> {
    match command {
        AdminCommand::Create(args) => create_administrator(operator, &args).await,
        AdminCommand::List(args) => super::list::list_administrators(operator, &args.realm).await,
    }
}

async fn create_administrator(operator: &OperatorContext, args: &CreateAdminArgs) -> Result<(), CliError> {
    let call = ApiCall::with_body(&CREATE_ADMINISTRATOR, &[&args.realm], &args.administrator);
    let response = operator.call(call.with_idempotency_key(args.idempotency.key())).await;
    let response = response.map_err(|failure| args.idempotency.add_retry_hint(failure))?;
    operator.output.print(&response, render_url)?;
    if response.get("url").is_some() {
        let name = &args.administrator.user_name;
        let expires = format_cell(&response, "expires_ms");
        print_note(&format!("{name} can set a password at this link; it is valid once, until {expires}"));
    } else {
        print_note(&format_cell(&response, "note"));
    }
    Ok(())
}
