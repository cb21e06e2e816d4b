//! `woadctl user session`: lists and terminates a user's sessions.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::user::{SESSIONS, TERMINATE_SESSION, TERMINATE_SESSIONS};

use super::{OperatorContext, UserArgs};
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns};
use crate::units::{format_relative_time, pluralise};

#[derive(Subcommand)]
pub(crate) enum SessionCommand {
    /// List a user's sessions.
    List(UserArgs),
    /// Terminate one of a user's sessions (--session), or all of them (--all).
    Terminate(TerminateSessionArgs),
}

#[derive(Args)]
pub(crate) struct TerminateSessionArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Session to terminate, as listed by `woadctl user session list`. Tokens that clients already hold stay valid.
    #[arg(long, value_name = "ID", allow_hyphen_values = true)]
    session: Option<String>,
    /// Terminate all sessions, and revoke every refresh token and access token that clients hold for the user.
    #[arg(long, conflicts_with = "session")]
    all: bool,
}

/// The arguments of the superseded command `user sessions`.
#[derive(Args)]
pub(crate) struct UserSessionsArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Same as `user session terminate --session`.
    #[arg(long, alias = "end", value_name = "SESSION", allow_hyphen_values = true, conflicts_with = "terminate_all")]
    terminate: Option<String>,
    /// Same as `user session terminate --all`.
    #[arg(long, alias = "end-all")]
    terminate_all: bool,
}

impl UserSessionsArgs {
    pub(super) fn into_command(self) -> SessionCommand {
        let Self { user, terminate: session, terminate_all: all } = self;
        if all || session.is_some() {
            SessionCommand::Terminate(TerminateSessionArgs { user, session, all })
        } else {
            SessionCommand::List(user)
        }
    }
}

pub(super) async fn run(operator: &OperatorContext, command: SessionCommand) -> Result<(), CliError> {
    match command {
        SessionCommand::List(user) => list(operator, &user).await,
        SessionCommand::Terminate(args) => terminate(operator, &args).await,
    }
}

async fn terminate(operator: &OperatorContext, args: &TerminateSessionArgs) -> Result<(), CliError> {
    let call = match &args.session {
        Some(session) => args.user.request(&TERMINATE_SESSION, &[session]),
        None if args.all => args.user.request(&TERMINATE_SESSIONS, &[]),
        None => return Err(CliError::Usage("specify --session or --all".to_owned())),
    };
    let render_count =
        |response: &Value| format!("{} terminated\n", pluralise(format_cell(response, "ended"), "session"));
    operator.call_and_show(call, render_count).await
}

async fn list(operator: &OperatorContext, user: &UserArgs) -> Result<(), CliError> {
    let render_table = |response: &Value| {
        let relative_time = |session: &Value, name: &str| {
            session
                .get(name)
                .and_then(Value::as_u64)
                .and_then(format_relative_time)
                .unwrap_or_else(|| format_cell(session, name))
        };
        let build_row = |session: &Value| {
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
        let build_wide_row = |session: &Value| {
            let details =
                ["created_ms", "last_seen_ms", "ends_ms", "user_agent"].map(|name| format_cell(session, name));
            [build_row(session).into_iter().take(3).collect(), details.to_vec()].concat()
        };
        let sessions = array_field(response, "sessions").iter();
        if operator.output.is_wide() {
            let headings = ["SESSION", "BROWSER", "IP ADDRESS", "SIGNED IN", "LAST SEEN", "EXPIRES", "USER AGENT"];
            render_columns(&headings, &sessions.map(build_wide_row).collect::<Vec<_>>())
        } else {
            let headings = ["SESSION", "BROWSER", "IP ADDRESS", "LAST SEEN", "EXPIRES"];
            render_columns(&headings, &sessions.map(build_row).collect::<Vec<_>>())
        }
    };
    operator.call_and_show(user.request(&SESSIONS, &[]), render_table).await
}
