//! `woadctl invite`: manages invitations.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Endpoint;
use woad_admin_api::invitation::{APPROVE, INVITE, Invite, LIST, REFUSE, RESEND, WITHDRAW};

use super::Operator;
use super::idempotency::IdempotencyArgs;
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{cell, columns, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Invite a user. They get an email with a link that is valid for seven days.
    Create(CreateArgs),
    /// List the invitations that have not been accepted yet.
    List(ListArgs),
    /// Send an invitation again. The earlier link stops working.
    Resend(InvitationArgs),
    /// Allow an existing user to accept an invitation that was sent to another email address.
    Approve(InvitationArgs),
    /// Reject an existing user's request to accept an invitation. The invitee can still use the link.
    Refuse(InvitationArgs),
    /// Revoke an invitation, so that its link stops working.
    Withdraw(InvitationArgs),
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// Realm ID.
    realm: String,
    /// Email address of the invitee.
    email: String,
    /// Group that the invitee joins, by ID or full name; can be repeated.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    /// Name of the invitee, for the greeting.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    name: String,
    /// Language of the email, such as de. Default: the realm's language.
    #[arg(long, value_name = "LANGUAGE", default_value = "", hide_default_value = true)]
    language: String,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct ListArgs {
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
    fn ask(&self, endpoint: &Endpoint) -> Call {
        Call::ask(endpoint, &[&self.realm, &self.id])
    }
}

fn table(answer: &Value) -> String {
    let members = ["id", "email", "groups", "inviter", "ends_ms", "mail", "claimant"];
    columns(
        &["ID", "ADDRESS", "GROUPS", "BY", "ENDS", "MAIL", "CLAIMED BY"],
        &rows(answer, "invitations", &members),
    )
}

/// Sends a request for an invitation and reports the outcome.
async fn done(operator: &Operator, args: InvitationArgs, endpoint: &Endpoint, what: &str) -> Result<(), Failure> {
    operator.call(args.ask(endpoint)).await?;
    operator.output.show(&json!({ what: args.id }), |_| format!("invitation {} is {what}\n", args.id))
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(CreateArgs { realm, email, groups, name, language, idempotency }) => {
            let body = Invite { email, name, language, groups };
            let call = Call::send(&INVITE, &[&realm], &body).with_key(idempotency.key());
            let told = |made: &Value| format!("{} is invited\n", cell(made, "email"));
            operator.tell(call, told).await.map_err(|failure| idempotency.explain(failure))
        }
        Command::List(ListArgs { realm }) => operator.tell(Call::ask(&LIST, &[&realm]), table).await,
        Command::Resend(args) => {
            operator.tell(args.ask(&RESEND), |sent| format!("invitation sent to {} again\n", cell(sent, "email"))).await
        }
        Command::Approve(args) => done(operator, args, &APPROVE, "approved").await,
        Command::Refuse(args) => done(operator, args, &REFUSE, "refused").await,
        Command::Withdraw(args) => done(operator, args, &WITHDRAW, "withdrawn").await,
    }
}
