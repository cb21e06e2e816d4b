//! Passwords, password setup links and sessions: `woadctl user set-password|link|sessions` and `woadctl admin …`

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::user::{
    CREATE_ADMINISTRATOR, CREATE_LINK, CreateAdministratorRequest, CreatePasswordLinkRequest, SESSIONS, SET_PASSWORD,
    SetPasswordRequest, TERMINATE_SESSION, TERMINATE_SESSIONS,
};

use super::{IdempotencyArgs, OperatorContext, UserArgs};
use crate::admin::ApiCall;
use crate::commands::token::parse_duration_up_to;
use crate::error::CliError;
use crate::output::print_note;
use crate::password;
use crate::table::{array_field, format_cell, render_columns};
use crate::units::format_relative_time;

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

#[derive(Args)]
pub(crate) struct UserSessionsArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Terminate this session.
    #[arg(long, alias = "end", value_name = "SESSION", conflicts_with = "terminate_all")]
    terminate: Option<String>,
    /// Terminate all sessions, and revoke every refresh token and access token that clients hold for the user.
    #[arg(long, alias = "end-all")]
    terminate_all: bool,
}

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

fn parse_duration_up_to_hour(text: &str) -> Result<Duration, String> {
    parse_duration_up_to(Duration::from_secs(3600), text)
}

/// Renders only the URL, so that the output can be piped to another program.
fn render_url(response: &Value) -> String {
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

pub(super) async fn run_sessions(operator: &OperatorContext, args: &UserSessionsArgs) -> Result<(), CliError> {
    let render_count = |response: &Value| format!("{} terminated\n", format_cell(response, "ended"));
    if args.terminate_all {
        return operator.call_and_show(args.user.request(&TERMINATE_SESSIONS, &[]), render_count).await;
    }
    if let Some(session) = &args.terminate {
        return operator.call_and_show(args.user.request(&TERMINATE_SESSION, &[session]), render_count).await;
    }
    let table = |response: &Value| {
        let relative_time = |session: &Value, name: &str| {
            session
                .get(name)
                .and_then(Value::as_u64)
                .and_then(format_relative_time)
                .unwrap_or_else(|| format_cell(session, name))
        };
        let row = |session: &Value| {
            let browser = if session.get("device").is_some() { "device" } else { "user_agent" };
            let last_seen = relative_time(session, "last_seen_ms");
            vec![
                format_cell(session, "id"),
                format_cell(session, browser),
                format_cell(session, "address"),
                last_seen,
                relative_time(session, "ends_ms"),
            ]
        };
        let wide = |session: &Value| {
            let details =
                ["created_ms", "last_seen_ms", "ends_ms", "user_agent"].map(|name| format_cell(session, name));
            [row(session).into_iter().take(3).collect(), details.to_vec()].concat()
        };
        let sessions = array_field(response, "sessions").iter();
        if operator.output.is_wide() {
            let headings = ["SESSION", "BROWSER", "IP ADDRESS", "SIGNED IN", "LAST SEEN", "EXPIRES", "USER AGENT"];
            render_columns(&headings, &sessions.map(wide).collect::<Vec<_>>())
        } else {
            let headings = ["SESSION", "BROWSER", "IP ADDRESS", "LAST SEEN", "EXPIRES"];
            render_columns(&headings, &sessions.map(row).collect::<Vec<_>>())
        }
    };
    operator.call_and_show(args.user.request(&SESSIONS, &[]), table).await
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
        let (name, expires) = (&args.administrator.user_name, format_cell(&response, "expires_ms"));
        print_note(&format!("{name} can set a password at this link; it is valid once, until {expires}"));
    } else {
        print_note(&format_cell(&response, "note"));
    }
    Ok(())
}
