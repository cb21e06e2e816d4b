//! `woadctl invitation`: manages invitations.

mod create;
mod link;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::invitation::{APPROVE, LIST, REJECT, RESEND, REVOKE};

use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{extract_rows, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum InvitationCommand {
    /// Invite one or more users. Each gets an email with a link that is valid for seven days.
    Create(create::CreateInvitationArgs),
    /// List the invitations that have not been accepted yet.
    List(ListInvitationsArgs),
    /// Show an invitation that has not been accepted yet.
    Show(InvitationArgs),
    /// Send an invitation again. The earlier link stops working.
    Resend(InvitationArgs),
    /// Allow an existing user to accept an invitation that was sent to another email address.
    Approve(InvitationArgs),
    /// Reject an existing user's request to accept an invitation. The invitee can still use the link.
    #[command(alias = "refuse")]
    Reject(InvitationArgs),
    /// Revoke an invitation, so that its link stops working.
    #[command(alias = "withdraw")]
    Revoke(InvitationArgs),
    /// Manage invitation links, which several people can use, such as the participants of a course.
    #[command(subcommand)]
    Link(link::LinkCommand),
}

#[derive(Args)]
pub(crate) struct ListInvitationsArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct InvitationArgs {
    /// Realm ID.
    realm: String,
    /// Invitation ID.
    id: String,
}

impl InvitationArgs {
    fn build_call(&self, endpoint: &Endpoint) -> ApiCall {
        ApiCall::new(endpoint, &[&self.realm, &self.id])
    }
}

const FIELDS: [(&str, &str); 8] = [
    ("id", "id"),
    ("email", "email"),
    ("name", "name"),
    ("groups", "groups"),
    ("invited by", "inviter"),
    ("expires", "ends_ms"),
    ("delivery", "mail"),
    ("claimed by", "claimant"),
];

fn render_list(response: &Value) -> String {
    let keys = ["id", "email", "groups", "inviter", "ends_ms", "mail", "claimant"];
    render_columns(
        &["ID", "EMAIL", "GROUPS", "INVITED BY", "EXPIRES", "DELIVERY", "CLAIMED BY"],
        &extract_rows(response, "invitations", &keys),
    )
}

/// Sends a request for an invitation and reports the outcome: as the field `key` in JSON, and as `outcome` in text.
async fn call_and_report(
    operator: &OperatorContext,
    args: InvitationArgs,
    endpoint: &Endpoint,
    key: &str,
    outcome: &str,
) -> Result<(), CliError> {
    operator.call(args.build_call(endpoint)).await?;
    operator.output.print(&json!({ key: args.id }), |_| format!("invitation {} is {outcome}\n", args.id))
}

pub(crate) async fn run(operator: &OperatorContext, command: InvitationCommand) -> Result<(), CliError> {
    match command {
        InvitationCommand::Create(args) => create::run(operator, &args).await,
        InvitationCommand::Link(command) => link::run(operator, command).await,
        InvitationCommand::List(ListInvitationsArgs { realm }) => {
            operator.call_and_show(ApiCall::new(&LIST, &[&realm]), render_list).await
        }
        InvitationCommand::Show(InvitationArgs { realm, id }) => {
            let list = ApiCall::new(&LIST, &[&realm]);
            let invitation = operator
                .find_listed(list, "invitations", |entry| format_cell(entry, "id").eq_ignore_ascii_case(&id))
                .await?;
            let not_found = || not_found_error(&format!("invitation {id} in realm {realm}"), "invitation list");
            operator.output.print(&invitation.ok_or_else(not_found)?, |entry| render_key_values(entry, &FIELDS))
        }
        InvitationCommand::Resend(args) => {
            operator
                .call_and_show(args.build_call(&RESEND), |sent| {
                    format!("invitation sent to {} again\n", format_cell(sent, "email"))
                })
                .await
        }
        InvitationCommand::Approve(args) => call_and_report(operator, args, &APPROVE, "approved", "approved").await,
        InvitationCommand::Reject(args) => call_and_report(operator, args, &REJECT, "refused", "rejected").await,
        InvitationCommand::Revoke(args) => call_and_report(operator, args, &REVOKE, "withdrawn", "revoked").await,
    }
}
