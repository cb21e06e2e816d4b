//! `woadctl client logo`: sets and removes a client's logo.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use woad_admin_api::client::{REMOVE_LOGO, SET_LOGO, SetLogoRequest};

use super::{ClientArgs, resolve_client_id};
use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::input;

#[derive(Subcommand)]
pub(crate) enum LogoCommand {
    /// Set or replace the logo of a client.
    Set(SetLogoArgs),
    /// Remove the logo of a client. Pages then show its initials.
    Remove(ClientArgs),
}

#[derive(Args)]
pub(crate) struct SetLogoArgs {
    #[command(flatten)]
    client: ClientArgs,
    /// PNG file of at most 64 KiB. A square image works best.
    #[arg(long, value_name = "FILE")]
    file: PathBuf,
}

pub(super) async fn run(operator: &OperatorContext, command: LogoCommand) -> Result<(), CliError> {
    match command {
        LogoCommand::Set(SetLogoArgs { client: ClientArgs { realm, client }, file }) => {
            let body = SetLogoRequest { logo_png: input::read_logo(&file)? };
            let id = resolve_client_id(operator, &realm, &client).await?;
            let call = ApiCall::with_body(&SET_LOGO, &[&realm, &id], &body);
            operator.call_and_report(call, format!("set the logo of client {id}")).await
        }
        LogoCommand::Remove(ClientArgs { realm, client }) => {
            let id = resolve_client_id(operator, &realm, &client).await?;
            let call = ApiCall::new(&REMOVE_LOGO, &[&realm, &id]);
            operator.call_and_report(call, format!("client {id} has no logo now")).await
        }
    }
}
