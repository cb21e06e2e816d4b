//! `woadctl user sign-in`: shows why a user's sign-ins fail.

use clap::Subcommand;
use serde_json::Value;
use woad_admin_api::user::SIGN_INS;

use super::{OperatorContext, UserArgs};
use crate::error::CliError;
use crate::table::{array_field, extract_rows, format_cell, render_columns};

#[derive(Subcommand)]
pub(crate) enum SignInCommand {
    /// List a user's recent sign-ins, including failed ones, and the conditions that block the next one.
    List(UserArgs),
}

pub(super) async fn run(operator: &OperatorContext, command: SignInCommand) -> Result<(), CliError> {
    let SignInCommand::List(user) = command;
    operator.call_and_show(user.request(&SIGN_INS, &[]), render_sign_ins).await
}

fn render_sign_ins(response: &Value) -> String {
    let names =
        |key: &str| if array_field(response, key).is_empty() { "none".to_owned() } else { format_cell(response, key) };
    let mut lines = vec![format!("blockers: {}", names("blockers")), format!("methods: {}", names("methods"))];
    if response.get("delayed_until_ms").is_some() {
        lines.push(format!("delayed until: {}", format_cell(response, "delayed_until_ms")));
    }
    let rows = extract_rows(response, "sign_ins", &["at_ms", "result", "count", "amr", "client_id"]);
    lines.push(if rows.is_empty() {
        "no recent sign-ins\n".to_owned()
    } else {
        render_columns(&["TIME", "RESULT", "ATTEMPTS", "METHODS", "CLIENT"], &rows)
    });
    lines.join("\n")
}
