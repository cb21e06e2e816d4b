//! `woadctl user sessions`: lists and terminates a user's sessions.

use clap::Args;
use serde_json::Value;
use woad_admin_api::user::{SESSIONS, TERMINATE_SESSION, TERMINATE_SESSIONS};

use super::{OperatorContext, UserArgs};
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns};
use crate::units::{format_relative_time, pluralise};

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

pub(super) async fn run_sessions(operator: &OperatorContext, args: &UserSessionsArgs) -> Result<(), CliError> {
    let render_count =
        |response: &Value| format!("{} terminated\n", pluralise(format_cell(response, "ended"), "session"));
    if args.terminate_all {
        return operator.call_and_show(args.user.request(&TERMINATE_SESSIONS, &[]), render_count).await;
    }
    if let Some(session) = &args.terminate {
        return operator.call_and_show(args.user.request(&TERMINATE_SESSION, &[session]), render_count).await;
    }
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
    operator.call_and_show(args.user.request(&SESSIONS, &[]), render_table).await
}
