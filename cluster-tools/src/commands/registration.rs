//! `woadctl registration`: manages registration requests.

use clap::{Args, Subcommand, ValueEnum};
use serde_json::{Value, json};
use woad_admin_api::JsonObject;
use woad_admin_api::registration::{
    APPROVE, ApproveRegistrationRequest, LIST, OFFER, OfferAccountRequest, REJECT, RESEND, RejectRegistrationRequest,
    ResendRegistrationRequest, SHOW,
};
use woad_admin_api::user::Label;

use super::OperatorContext;
use super::labels::parse_label;
use crate::admin::ApiCall;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum RegistrationCommand {
    /// List the registration requests that await a decision, or those with a given status.
    List(ListRegistrationsArgs),
    /// Show a request, with the delivery state of its email and the existing users who may be the applicant.
    Show(RegistrationArgs),
    /// Approve a request and create the account. The applicant gets an email with a link to choose a password.
    Approve(ApproveRegistrationArgs),
    /// Reject a request. The applicant gets an email with the reason, if they have verified their email address.
    #[command(alias = "refuse")]
    Reject(RejectRegistrationArgs),
    /// Resend the link that an applicant is waiting for, optionally to a corrected email address.
    Resend(ResendRegistrationArgs),
    /// Ask an applicant whether an existing account is theirs. If they sign in to it, the request is merged into it.
    Offer(OfferAccountArgs),
}

/// The status of a registration request.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum RegistrationStatus {
    /// The applicant has not confirmed their email address yet.
    New,
    /// Awaiting a decision.
    Confirmed,
    /// Approved: the applicant has an account.
    Approved,
    /// Rejected. Shown as `refused` in output, and can also be given that way.
    #[value(alias = "refused")]
    Rejected,
}

impl RegistrationStatus {
    const fn api_name(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Confirmed => "confirmed",
            Self::Approved => "approved",
            Self::Rejected => "refused",
        }
    }
}

#[derive(Args)]
pub(crate) struct ListRegistrationsArgs {
    /// Realm ID.
    realm: String,
    /// Only the requests with this status.
    #[arg(long, value_enum)]
    status: Option<RegistrationStatus>,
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
struct RegistrationSelectorArgs {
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
pub(crate) struct ApproveRegistrationArgs {
    #[command(flatten)]
    selector: RegistrationSelectorArgs,
    /// Label for the account, as NAME, NAME=VALUE or PREFIX/NAME=VALUE; can be repeated.
    #[arg(long = "label", value_name = "LABEL", value_parser = parse_label)]
    labels: Vec<Label>,
}

#[derive(Args)]
pub(crate) struct RejectRegistrationArgs {
    #[command(flatten)]
    selector: RegistrationSelectorArgs,
    /// Reason for the rejection, which is sent to the applicant.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    reason: String,
    /// Do not send an email.
    #[arg(long)]
    silent: bool,
}

#[derive(Args)]
pub(crate) struct ResendRegistrationArgs {
    #[command(flatten)]
    registration: RegistrationArgs,
    /// Corrected email address, if the first one was wrong.
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
}

#[derive(Args)]
pub(crate) struct OfferAccountArgs {
    #[command(flatten)]
    registration: RegistrationArgs,
    /// Existing user, by ID or user name.
    #[arg(long, value_name = "USER")]
    user: String,
}

const FIELDS: [(&str, &str); 13] = [
    ("id", "id"),
    ("status", "status"),
    ("user name", "user_name"),
    ("given name", "given_name"),
    ("family name", "family_name"),
    ("email", "email"),
    ("groups", "groups"),
    ("certificate", "certificate"),
    ("signs in with", "linked_account"),
    ("notes", "notes"),
    ("since", "created_ms"),
    ("delivery", "mail"),
    ("mail server", "mail_answer"),
];

fn render_registration(registration: &Value) -> String {
    let similar = array_field(registration, "similar").iter();
    let similar = similar.map(|candidate| {
        format!("may be {}: same {}\n", format_cell(candidate, "user_name"), format_cell(candidate, "by"))
    });
    render_key_values(registration, &FIELDS) + &similar.collect::<String>()
}

fn render_list(response: &Value) -> String {
    let keys = ["user_name", "given_name", "family_name", "email", "status", "created_ms", "mail", "groups", "id"];
    let headings = ["USER", "GIVEN NAME", "FAMILY NAME", "EMAIL", "STATUS", "SINCE", "DELIVERY", "GROUPS", "ID"];
    render_columns(&headings, &extract_rows(response, "registrations", &keys))
}

impl RegistrationArgs {
    fn path_params(&self) -> [&str; 2] {
        [&self.realm, &self.registration]
    }
}

/// Decides one registration request, or all confirmed ones in turn. An error for one request does not stop the others.
async fn decide(
    operator: &OperatorContext,
    selector: RegistrationSelectorArgs,
    call: impl Fn(&[&str]) -> ApiCall,
) -> Result<(), CliError> {
    let RegistrationSelectorArgs { realm, registration, .. } = selector;
    if let Some(registration) = registration {
        return operator.call_and_show(call(&[&realm, &registration]), render_registration).await;
    }
    let pending = operator.call(ApiCall::new(&LIST, &[&realm]).query("status", "confirmed")).await?;
    let mut decided = Vec::new();
    let mut failed = Vec::new();
    for registration in array_field(&pending, "registrations") {
        match operator.call(call(&[&realm, &format_cell(registration, "id")])).await {
            Ok(updated) => decided.push(updated),
            Err(failure @ CliError::Rejected { .. }) => {
                failed.push(format!("{}: {}", format_cell(registration, "user_name"), failure.reason()));
            }
            Err(failure) => return Err(failure),
        }
    }
    operator.output.print(&json!({ "registrations": decided }), render_list)?;
    if failed.is_empty() { Ok(()) } else { Err(CliError::Aborted(format!("not decided: {}", failed.join("; ")))) }
}

pub(crate) async fn run(operator: &OperatorContext, command: RegistrationCommand) -> Result<(), CliError> {
    match command {
        RegistrationCommand::List(ListRegistrationsArgs { realm, status }) => {
            let status = status.map(|status| status.api_name().to_owned());
            let call = ApiCall::new(&LIST, &[&realm]);
            operator
                .call_and_show(status.iter().fold(call, |call, status| call.query("status", status)), render_list)
                .await
        }
        RegistrationCommand::Show(args) => {
            operator.call_and_show(ApiCall::new(&SHOW, &args.path_params()), render_registration).await
        }
        RegistrationCommand::Approve(ApproveRegistrationArgs { selector, labels }) => {
            let body = ApproveRegistrationRequest { labels: labels.into_iter().map(JsonObject).collect() };
            decide(operator, selector, |path| ApiCall::with_body(&APPROVE, path, &body)).await
        }
        RegistrationCommand::Reject(RejectRegistrationArgs { selector, reason, silent }) => {
            let body = RejectRegistrationRequest { reason, silent };
            decide(operator, selector, |path| ApiCall::with_body(&REJECT, path, &body)).await
        }
        RegistrationCommand::Resend(ResendRegistrationArgs { registration, email }) => {
            operator
                .call_and_show(
                    ApiCall::with_body(&RESEND, &registration.path_params(), &ResendRegistrationRequest { email }),
                    render_registration,
                )
                .await
        }
        RegistrationCommand::Offer(OfferAccountArgs { registration, user }) => {
            operator
                .call_and_show(
                    ApiCall::with_body(&OFFER, &registration.path_params(), &OfferAccountRequest { user }),
                    render_registration,
                )
                .await
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejected_is_sent_as_refused() {
        for spelling in ["rejected", "refused"] {
            assert_eq!(RegistrationStatus::from_str(spelling, false).unwrap().api_name(), "refused");
        }
    }
}
