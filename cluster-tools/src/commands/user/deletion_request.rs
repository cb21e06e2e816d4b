//! `woadctl user deletion-request`: lists and decides users' requests to delete their account.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::deletion_request::{APPROVE, LIST, REJECT, RejectDeletionRequest};
use woad_admin_api::user::SHOW;

use super::{DeleteUserArgs, UserArgs};
use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::table::{extract_rows, render_columns};

#[derive(Subcommand)]
pub(crate) enum DeletionRequestCommand {
    /// List the pending requests, oldest first.
    List(ListDeletionRequestsArgs),
    /// Approve a request. The user is deleted and notified by email.
    Approve(DeleteUserArgs),
    /// Reject a request. The user gets an email with the reason.
    Reject(RejectDeletionArgs),
}

#[derive(Args)]
pub(crate) struct ListDeletionRequestsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RejectDeletionArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Reason for the rejection, which is sent to the user.
    #[arg(long, value_name = "TEXT")]
    reason: String,
}

fn render_list(response: &Value) -> String {
    let rows = extract_rows(response, "requests", &["user_name", "created_ms", "user"]);
    let mut table = render_columns(&["USER", "SINCE", "ID"], &rows);
    if response.get("has_more") == Some(&Value::Bool(true)) {
        table.push_str("More requests are pending; they are listed once these are decided.\n");
    }
    table
}

pub(super) async fn run(operator: &OperatorContext, command: DeletionRequestCommand) -> Result<(), CliError> {
    match command {
        DeletionRequestCommand::List(ListDeletionRequestsArgs { realm }) => {
            operator.call_and_show(ApiCall::new(&LIST, &[&realm]), render_list).await
        }
        DeletionRequestCommand::Approve(DeleteUserArgs { user, confirmation }) => {
            let question = format!("Delete user {} of realm {}?", user.user, user.realm);
            operator.confirm(&confirmation, user.request(&SHOW, &[]), &question).await?;
            operator.delete(user.request(&APPROVE, &[]), "user", user.user.as_str()).await
        }
        DeletionRequestCommand::Reject(RejectDeletionArgs { user, reason }) => {
            let call = user.request_with_body(&REJECT, &[], &RejectDeletionRequest { reason });
            operator.call_and_report(call, format!("the deletion request of {} is rejected", user.user)).await
        }
    }
}
