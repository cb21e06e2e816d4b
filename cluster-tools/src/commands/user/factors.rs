//! `woadctl user factors`

use clap::Args;
use serde_json::Value;
use woad_admin_api::user::{FACTORS, RESET_FACTORS};

use super::{Operator, UserArgs};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, list, rows};

#[derive(Args)]
pub(crate) struct FactorArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Remove all second factors and recovery codes, and terminate the user's sessions. The password alone is then
    /// enough to sign in or to add a new factor, so verify who is asking for the reset.
    #[arg(long)]
    reset: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, args: &FactorArgs) -> Result<(), Failure> {
    let UserArgs { realm, user } = &args.user;
    if !args.reset {
        return operator.tell(args.user.ask(&FACTORS, &[]), table).await;
    }
    let question = format!("Remove all second factors of {user} of realm {realm}?");
    operator.confirm(&args.confirmation, args.user.ask(&FACTORS, &[]), &question).await?;
    operator.delete(args.user.ask(&RESET_FACTORS, &[]), "second factors of", user.as_str()).await
}

fn table(answer: &Value) -> String {
    if list(answer, "factors").is_empty() {
        return "no second factor\n".to_owned();
    }
    let members = ["kind", "name", "signs_in_alone", "blocked", "created_ms", "used_ms"];
    let factors =
        columns(&["KIND", "NAME", "ALONE", "BLOCKED", "ADDED", "LAST USED"], &rows(answer, "factors", &members));
    format!("{factors}{} recovery codes left\n", cell(answer, "recovery_codes"))
}
