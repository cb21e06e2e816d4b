//! `woadctl registration …`

use clap::{Args, Subcommand, ValueEnum};
use serde_json::{Value, json};
use woad_admin_api::Object;
use woad_admin_api::registration::{
    APPROVE, ApproveRegistration, LIST, OFFER, OfferRegistration, REFUSE, RESEND, RefuseRegistration,
    ResendRegistration, SHOW,
};
use woad_admin_api::user::Label;

use super::Operator;
use super::labels::label;
use crate::admin::Call;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, list, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// List the registrations that wait for a decision, or those with a status.
    List(ListArgs),
    /// Show one: what became of its mail, and members who may be the same person.
    Show(RegistrationArgs),
    /// Give an applicant an account. They get a mail with a link to choose a password.
    Approve(ApproveArgs),
    /// Give an applicant no account. They get a mail with the reason, if they have proved their address.
    Refuse(RefuseArgs),
    /// Send the link again for which an applicant waits, also to a corrected address.
    Resend(ResendArgs),
    /// Ask an applicant whether a member's account is theirs. Their second login then goes to that account.
    Offer(OfferArgs),
}

/// How far a registration is.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Status {
    /// The applicant has not confirmed the address yet.
    New,
    /// Somebody has to decide.
    Confirmed,
    /// They have an account.
    Approved,
    /// They get none.
    Refused,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// The realm's id.
    realm: String,
    /// Only those with this status.
    #[arg(long, value_enum)]
    status: Option<Status>,
}

#[derive(Args)]
pub(crate) struct RegistrationArgs {
    /// The realm's id.
    realm: String,
    /// The registration, by id, user name or e-mail address.
    registration: String,
}

/// One registration, or all that are confirmed.
#[derive(Args)]
struct SeveralArgs {
    /// The realm's id.
    realm: String,
    /// The registration, by id, user name or e-mail address.
    #[arg(required_unless_present = "all")]
    registration: Option<String>,
    /// All whose address is confirmed, in place of one.
    #[arg(long, conflicts_with = "registration")]
    all: bool,
}

#[derive(Args)]
pub(crate) struct ApproveArgs {
    #[command(flatten)]
    which: SeveralArgs,
    /// A label of the account, as NAME, NAME=VALUE or PREFIX/NAME=VALUE; may repeat.
    #[arg(long = "label", value_name = "LABEL", value_parser = label)]
    labels: Vec<Label>,
}

#[derive(Args)]
pub(crate) struct RefuseArgs {
    #[command(flatten)]
    which: SeveralArgs,
    /// Why; the person is told.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
    /// Send no mail.
    #[arg(long)]
    silent: bool,
}

#[derive(Args)]
pub(crate) struct ResendArgs {
    #[command(flatten)]
    registration: RegistrationArgs,
    /// The right address, if the first one was wrong.
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
}

#[derive(Args)]
pub(crate) struct OfferArgs {
    #[command(flatten)]
    registration: RegistrationArgs,
    /// The member, by id or user name.
    #[arg(long, value_name = "USER")]
    user: String,
}

const FIELDS: [(&str, &str); 12] = [
    ("id", "id"),
    ("status", "status"),
    ("user name", "user_name"),
    ("given name", "given_name"),
    ("family name", "family_name"),
    ("e-mail", "email"),
    ("groups", "groups"),
    ("certificate", "certificate"),
    ("notes", "notes"),
    ("since", "created_ms"),
    ("mail", "mail"),
    ("mail server", "mail_answer"),
];

fn one(registration: &Value) -> String {
    let alike = list(registration, "similar").iter();
    let alike = alike.map(|one| format!("may be {}: same {}\n", cell(one, "user_name"), cell(one, "by")));
    fields(registration, &FIELDS) + &alike.collect::<String>()
}

fn table(answer: &Value) -> String {
    let members = ["user_name", "given_name", "family_name", "email", "status", "created_ms", "mail", "groups", "id"];
    let headings = ["USER", "GIVEN", "FAMILY", "ADDRESS", "STATUS", "SINCE", "MAIL", "GROUPS", "ID"];
    columns(&headings, &rows(answer, "registrations", &members))
}

impl RegistrationArgs {
    fn path(&self) -> [&str; 2] {
        [&self.realm, &self.registration]
    }
}

/// Decides on one registration, or on all that are confirmed, one after the other. What is refused doesn't stop the others.
async fn decide(operator: &Operator, which: SeveralArgs, call: impl Fn(&[&str]) -> Call) -> Result<(), Failure> {
    let SeveralArgs { realm, registration, .. } = which;
    if let Some(registration) = registration {
        return operator.tell(call(&[&realm, &registration]), one).await;
    }
    let waiting = operator.call(Call::ask(&LIST, &[&realm]).with("status", "confirmed")).await?;
    let (mut decided, mut failed) = (Vec::new(), Vec::new());
    for registration in list(&waiting, "registrations") {
        match operator.call(call(&[&realm, &cell(registration, "id")])).await {
            Ok(done) => decided.push(done),
            Err(failure @ Failure::Refused { .. }) => {
                failed.push(format!("{}: {}", cell(registration, "user_name"), failure.reason()));
            }
            Err(failure) => return Err(failure),
        }
    }
    operator.output.show(&json!({ "registrations": decided }), table)?;
    if failed.is_empty() { Ok(()) } else { Err(Failure::Stopped(format!("not decided: {}", failed.join("; ")))) }
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::List(ListArgs { realm, status }) => {
            let status = status.and_then(|status| Some(status.to_possible_value()?.get_name().to_owned()));
            let call = Call::ask(&LIST, &[&realm]);
            operator.tell(status.iter().fold(call, |call, status| call.with("status", status)), table).await
        }
        Command::Show(args) => operator.tell(Call::ask(&SHOW, &args.path()), one).await,
        Command::Approve(ApproveArgs { which, labels }) => {
            let body = ApproveRegistration { labels: labels.into_iter().map(Object).collect() };
            decide(operator, which, |path| Call::send(&APPROVE, path, &body)).await
        }
        Command::Refuse(RefuseArgs { which, reason, silent }) => {
            let body = RefuseRegistration { reason, silent };
            decide(operator, which, |path| Call::send(&REFUSE, path, &body)).await
        }
        Command::Resend(ResendArgs { registration, email }) => {
            operator.tell(Call::send(&RESEND, &registration.path(), &ResendRegistration { email }), one).await
        }
        Command::Offer(OfferArgs { registration, user }) => {
            operator.tell(Call::send(&OFFER, &registration.path(), &OfferRegistration { user }), one).await
        }
    }
}
