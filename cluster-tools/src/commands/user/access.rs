//! Passwords, password setup links and sessions: `woadctl user set-password|link|sessions` and `woadctl admin …`

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::user::{
    CREATE_ADMINISTRATOR, CREATE_LINK, CreateAdministrator, CreateLink, END_SESSION, END_SESSIONS, SESSIONS,
    SET_PASSWORD, SetPassword,
};

use super::{IdempotencyArgs, Operator, UserArgs};
use crate::admin::Call;
use crate::commands::token::up_to;
use crate::failure::Failure;
use crate::output::note;
use crate::password;
use crate::table::{cell, columns, list};
use crate::units::from_now;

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
pub(crate) struct LinkArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Link lifetime, such as 30m; at most 1h.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = up_to_an_hour)]
    ttl: Duration,
}

#[derive(Args)]
pub(crate) struct SessionArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Terminate this session.
    #[arg(long, value_name = "SESSION", conflicts_with = "end_all")]
    end: Option<String>,
    /// Terminate all sessions, and revoke every refresh token and access token that clients hold for the user.
    #[arg(long)]
    end_all: bool,
}

#[derive(Subcommand)]
pub(crate) enum AdminCommand {
    /// Create the first administrator of a realm, and print a single-use link for setting the password.
    Create(CreateAdminArgs),
    /// List the administrators of a realm, including suspended ones.
    List(AdminListArgs),
}

#[derive(Args)]
pub(crate) struct AdminListArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateAdminArgs {
    /// Realm ID.
    #[arg(long)]
    realm: String,
    #[command(flatten)]
    administrator: CreateAdministrator,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

pub(super) async fn set_password(operator: &Operator, args: &SetPasswordArgs) -> Result<(), Failure> {
    let user = &args.user.user;
    let password = match &args.file {
        Some(path) => password::from_file(path)?,
        None => password::from_terminal(&format!("New password of {user}"))?,
    };
    let body = SetPassword { password: Secret(password), temporary: args.temporary };
    operator.call(args.user.send(&SET_PASSWORD, &[], &body)).await?;
    let set = json!({ "password_set": user });
    operator.output.show(&set, |set| format!("password of {} is set\n", cell(set, "password_set")))
}

fn up_to_an_hour(text: &str) -> Result<Duration, String> {
    up_to(Duration::from_secs(3600), text)
}

/// Renders only the URL, so that the output can be piped to another program.
fn url(answer: &Value) -> String {
    if answer.get("url").is_some() { format!("{}\n", cell(answer, "url")) } else { String::new() }
}

pub(super) async fn link(operator: &Operator, args: &LinkArgs) -> Result<(), Failure> {
    let body = CreateLink { valid_seconds: Some(args.ttl.as_secs()) };
    let answer = operator.call(args.user.send(&CREATE_LINK, &[], &body)).await?;
    operator.output.show(&answer, url)?;
    note(&format!("the link is valid once, until {}; give it only to that user", cell(&answer, "expires_ms")));
    Ok(())
}

pub(super) async fn sessions(operator: &Operator, args: &SessionArgs) -> Result<(), Failure> {
    let ended = |answer: &Value| format!("{} terminated\n", cell(answer, "ended"));
    if args.end_all {
        return operator.tell(args.user.ask(&END_SESSIONS, &[]), ended).await;
    }
    if let Some(session) = &args.end {
        return operator.tell(args.user.ask(&END_SESSION, &[session]), ended).await;
    }
    let table = |answer: &Value| {
        let ago = |session: &Value, name: &str| {
            session.get(name).and_then(Value::as_u64).and_then(from_now).unwrap_or_else(|| cell(session, name))
        };
        let row = |session: &Value| {
            let browser = if session.get("device").is_some() { "device" } else { "user_agent" };
            let last_seen = ago(session, "last_seen_ms");
            vec![
                cell(session, "id"),
                cell(session, browser),
                cell(session, "address"),
                last_seen,
                ago(session, "ends_ms"),
            ]
        };
        let wide = |session: &Value| {
            let more = ["created_ms", "last_seen_ms", "ends_ms", "user_agent"].map(|name| cell(session, name));
            [row(session).into_iter().take(3).collect(), more.to_vec()].concat()
        };
        let sessions = list(answer, "sessions").iter();
        if operator.output.is_wide() {
            let headings = ["SESSION", "BROWSER", "ADDRESS", "SIGNED IN", "LAST SEEN", "ENDS", "USER AGENT"];
            columns(&headings, &sessions.map(wide).collect::<Vec<_>>())
        } else {
            let headings = ["SESSION", "BROWSER", "ADDRESS", "LAST SEEN", "ENDS"];
            columns(&headings, &sessions.map(row).collect::<Vec<_>>())
        }
    };
    operator.tell(args.user.ask(&SESSIONS, &[]), table).await
}

pub(crate) async fn run_admin(operator: &Operator, command: AdminCommand) -> Result<(), Failure> {
    match command {
        AdminCommand::Create(args) => create_administrator(operator, &args).await,
        AdminCommand::List(args) => super::list::administrators(operator, &args.realm).await,
    }
}

async fn create_administrator(operator: &Operator, args: &CreateAdminArgs) -> Result<(), Failure> {
    let call = Call::send(&CREATE_ADMINISTRATOR, &[&args.realm], &args.administrator);
    let answer = operator.call(call.with_key(args.idempotency.key())).await;
    let answer = answer.map_err(|failure| args.idempotency.explain(failure))?;
    operator.output.show(&answer, url)?;
    if answer.get("url").is_some() {
        let (name, until) = (&args.administrator.user_name, cell(&answer, "expires_ms"));
        note(&format!("{name} can set a password at this link; it is valid once, until {until}"));
    } else {
        note(&cell(&answer, "note"));
    }
    Ok(())
}
