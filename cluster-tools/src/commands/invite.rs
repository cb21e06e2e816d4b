//! `woadctl invite …`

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
    /// Invite somebody: they get a mail with a link that works for seven days.
    Create(CreateArgs),
    /// List the invitations that nobody has accepted yet.
    List(ListArgs),
    /// Send an invitation again. The earlier link ends.
    Resend(InvitationArgs),
    /// Let a member use an invitation that was sent to another address.
    Approve(InvitationArgs),
    /// Don't let them. The invited person can still use the link.
    Refuse(InvitationArgs),
    /// Withdraw an invitation: its link works no more.
    Withdraw(InvitationArgs),
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// The realm's id.
    realm: String,
    /// The e-mail address.
    email: String,
    /// A group that they join, by id or full name; may repeat.
    #[arg(long = "group", value_name = "GROUP")]
    groups: Vec<String>,
    /// Their name, for the greeting.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    name: String,
    /// The language of the mail, such as de. Default: the realm's.
    #[arg(long, value_name = "LANGUAGE", default_value = "", hide_default_value = true)]
    language: String,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct InvitationArgs {
    /// The realm's id.
    realm: String,
    /// The invitation's id.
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
        &["ID", "ADDRESS", "GROUPS", "BY", "ENDS", "MAIL", "ASKS TO USE IT"],
        &rows(answer, "invitations", &members),
    )
}

/// Tells what was done with an invitation.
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
            operator.tell(args.ask(&RESEND), |sent| format!("{} gets another mail\n", cell(sent, "email"))).await
        }
        Command::Approve(args) => done(operator, args, &APPROVE, "approved").await,
        Command::Refuse(args) => done(operator, args, &REFUSE, "refused").await,
        Command::Withdraw(args) => done(operator, args, &WITHDRAW, "withdrawn").await,
    }
}
