//! `woadctl registration`: manages registration requests.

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
    /// List the registration requests that await a decision, or those with a given status.
    List(ListArgs),
    /// Show a request, with the delivery state of its email and the existing users who may be the applicant.
    Show(RegistrationArgs),
    /// Approve a request and create the account. The applicant gets an email with a link to choose a password.
    Approve(ApproveArgs),
    /// Reject a request. The applicant gets an email with the reason, if they have verified their email address.
    Refuse(RefuseArgs),
    /// Resend the link that an applicant is waiting for, optionally to a corrected email address.
    Resend(ResendArgs),
    /// Ask an applicant whether an existing account is theirs. Their second login is then linked to that account.
    Offer(OfferArgs),
}

/// The status of a registration request.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Status {
    /// The applicant has not confirmed their email address yet.
    New,
    /// Awaiting a decision.
    Confirmed,
    /// Approved: the applicant has an account.
    Approved,
    /// Rejected.
    Refused,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
    /// Only the requests with this status.
    #[arg(long, value_enum)]
    status: Option<Status>,
}

#[derive(Args)]
pub(crate) struct RegistrationArgs {
    /// Realm ID.
    realm: String,
    /// Registration request, by ID, user name or email address.
    registration: String,
}

/// Selects one registration request, or all confirmed ones.
#[derive(Args)]
struct SeveralArgs {
    /// Realm ID.
    realm: String,
    /// Registration request, by ID, user name or email address.
    #[arg(required_unless_present = "all")]
    registration: Option<String>,
    /// Apply to all requests with a confirmed email address, instead of one.
    #[arg(long, conflicts_with = "registration")]
    all: bool,
}

#[derive(Args)]
pub(crate) struct ApproveArgs {
    #[command(flatten)]
    which: SeveralArgs,
    /// Label for the account, as NAME, NAME=VALUE or PREFIX/NAME=VALUE; can be repeated.
    #[arg(long = "label", value_name = "LABEL", value_parser = label)]
    labels: Vec<Label>,
}

#[derive(Args)]
pub(crate) struct RefuseArgs {
    #[command(flatten)]
    which: SeveralArgs,
    /// Reason for the rejection, which is sent to the applicant.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
    /// Do not send an email.
    #[arg(long)]
    silent: bool,
}

#[derive(Args)]
pub(crate) struct ResendArgs {
    #[command(flatten)]
    registration: RegistrationArgs,
    /// Corrected email address, if the first one was wrong.
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
}

#[derive(Args)]
pub(crate) struct OfferArgs {
    #[command(flatten)]
    registration: RegistrationArgs,
    /// Existing user, by ID or user name.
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

/// Decides one registration request, or all confirmed ones in turn. An error for one request does not stop the others.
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
