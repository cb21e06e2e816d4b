//! Passwords and password setup links: `woadctl user set-password` and `woadctl user password-link`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::user::{CREATE_LINK, CreatePasswordLinkRequest, SET_PASSWORD, SetPasswordRequest};

use super::{OperatorContext, UserArgs};
use crate::commands::duration_parsers::parse_duration_up_to_hour;
use crate::error::CliError;
use crate::output::print_note;
use crate::password;
use crate::table::format_cell;

#[derive(Subcommand)]
pub(crate) enum PasswordLinkCommand {
    /// Create and print a single-use link at which the user can set a password.
    Create(CreateLinkArgs),
}

#[derive(Args)]
pub(crate) struct SetPasswordArgs {
    #[command(flatten)]
    user: UserArgs,
    /// File with the password on its first line; - for standard input. Default: prompt for the password without echo.
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// Make the password temporary: the user must choose a new one on the login page before being signed in.
    #[arg(long)]
    temporary: bool,
}

#[derive(Args)]
pub(crate) struct CreateLinkArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Link lifetime, such as 30m; at most 1h.
    #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = parse_duration_up_to_hour)]
    ttl: Duration,
}

pub(super) async fn set_password(operator: &OperatorContext, args: &SetPasswordArgs) -> Result<(), CliError> {
    let user = &args.user.user;
    let password = match &args.file {
        Some(path) => password::from_file(path)?,
        None => password::from_terminal(&format!("New password of {user}"))?,
    };
    let body = SetPasswordRequest { password: Secret(password), temporary: args.temporary };
    operator.call(args.user.request_with_body(&SET_PASSWORD, &[], &body)).await?;
    let result = json!({ "password_set": user });
    operator.output.print(&result, |result| format!("password of {} is set\n", format_cell(result, "password_set")))
}

/// Renders only the URL, so that the output can be piped to another program.
pub(super) fn render_url(response: &Value) -> String {
    if response.get("url").is_some() { format!("{}\n", format_cell(response, "url")) } else { String::new() }
}

pub(super) async fn create_link(operator: &OperatorContext, args: &CreateLinkArgs) -> Result<(), CliError> {
    let body = CreatePasswordLinkRequest { valid_seconds: Some(args.ttl.as_secs()) };
    let response = operator.call(args.user.request_with_body(&CREATE_LINK, &[], &body)).await?;
    operator.output.print(&response, render_url)?;
    print_note(&format!(
        "the link is valid once, until {}; give it only to that user",
        format_cell(&response, "expires_ms")
    ));
    Ok(())
}
