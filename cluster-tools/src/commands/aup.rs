//! `woadctl aup`: manages the acceptable use policy (AUP) of a realm and its signatures.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::aup::{
    PREVIEW_EFFECT, REMOVE, REQUEST_SIGNATURE, RecordSignatureRequest, SET, SHOW, SIGN, SIGNATURES, SetAupRequest,
};

use super::user::UserArgs;
use super::{OperatorContext, already_exists_error, empty_update_error};
use crate::admin::{ApiCall, Paginator, format_reference};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::table::{array_field, format_cell, is_true, render_columns, render_key_values, sanitise_text};
use crate::timestamp::{EpochMillis, parse_end, parse_timestamp};
use crate::units;

#[derive(Subcommand)]
pub(crate) enum AupCommand {
    /// Create the acceptable use policy (AUP). First shows how many users will have to sign, and by when.
    Create(SetAupArgs),
    /// Show the AUP.
    Show(ShowAupArgs),
    /// Update the given fields of the AUP. First shows how many users will have to sign, and by when.
    Update(SetAupArgs),
    /// Create the AUP, or update the given fields. Superseded by `create` and `update`.
    #[command(hide = true)]
    Set(SetAupArgs),
    /// Require all users, or one user, to sign again. Until they do, they cannot sign in or get tokens.
    Touch(TouchAupArgs),
    /// Delete the AUP, so that users no longer have to sign it.
    Delete(DeleteAupArgs),
    /// Record that a user has signed the AUP, on paper or elsewhere.
    Sign(SignAupArgs),
    /// Inspect the users' signatures.
    #[command(subcommand)]
    Signature(SignatureCommand),
    /// Superseded by `aup signature list`.
    #[command(hide = true)]
    Signatures(ListSignaturesArgs),
}

#[derive(Subcommand)]
pub(crate) enum SignatureCommand {
    /// List the users' signatures, and from when each user is blocked.
    List(ListSignaturesArgs),
}

#[derive(Args)]
pub(crate) struct ShowAupArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct SetAupArgs {
    /// Realm ID.
    realm: String,
    /// URL at which the AUP is published; an empty value removes it.
    #[arg(long, value_name = "URL")]
    page: Option<String>,
    /// File with the AUP as Markdown or plain text, which Woad shows on its own page; - for standard input.
    #[arg(long, value_name = "FILE")]
    text_file: Option<PathBuf>,
    /// One-line description of the AUP.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Number of days for which a signature is valid; 0 means until there is a new version.
    #[arg(long, value_name = "DAYS")]
    validity_days: Option<u32>,
    /// Days before a signature expires on which to email the user a reminder. Default: 30,15,1.
    #[arg(long, value_name = "DAYS", value_delimiter = ',')]
    remind: Option<Vec<u32>>,
    /// Deadline by which all users must sign again; a date includes that whole day. Default: in 14 days if the URL or
    /// text changes; otherwise signatures stay valid.
    #[arg(long, value_name = "TIME", value_parser = parse_end)]
    sign_by: Option<EpochMillis>,
    /// Keep the signatures although the URL or text changes, for example to fix a typo.
    #[arg(long, conflicts_with = "sign_by")]
    keep_signatures: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct TouchAupArgs {
    /// Realm ID.
    realm: String,
    /// Only this user, by ID or user name. They are notified by email.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct DeleteAupArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct SignAupArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Time of the signature. Default: now.
    #[arg(long, value_name = "TIME", value_parser = parse_timestamp)]
    at: Option<EpochMillis>,
}

#[derive(Args)]
pub(crate) struct ListSignaturesArgs {
    /// Realm ID.
    realm: String,
    /// Only the users who have not signed the current version, or whose signature has expired.
    #[arg(long)]
    unsigned: bool,
}

const FIELDS: [(&str, &str); 7] = [
    ("URL", "url"),
    ("description", "description"),
    ("signature validity (days)", "validity_days"),
    ("reminders (days before)", "reminder_days"),
    ("current version since", "since_ms"),
    ("signing deadline", "sign_by_ms"),
    ("created", "created_ms"),
];

fn render_aup(aup: &Value) -> String {
    let text = aup.get("text").and_then(Value::as_str).unwrap_or_default();
    let mut view = render_key_values(aup, &FIELDS);
    if !text.is_empty() {
        view.push('\n');
    }
    for line in text.lines() {
        view.extend(["  ", &sanitise_text(line), "\n"]);
    }
    view
}

fn signature_row(entry: &Value) -> Vec<String> {
    let state = if is_true(entry, "stopped") {
        "blocked"
    } else if is_true(entry, "is_present") {
        "signed"
    } else {
        "must sign"
    };
    vec![
        format_cell(entry, "user_name"),
        state.to_owned(),
        format_cell(entry, "signed_ms"),
        format_cell(entry, "stop_ms"),
    ]
}

fn render_signatures(signatures: &[Value]) -> String {
    render_columns(
        &["USER NAME", "STATE", "SIGNED", "BLOCKED FROM"],
        &signatures.iter().map(signature_row).collect::<Vec<_>>(),
    )
}

/// Describes the effect of a change on users; `None` if the change does not affect them.
fn describe_effect(response: &Value) -> Option<String> {
    let number_field = |name: &str| response.get(name).and_then(Value::as_u64);
    let format_user_count = |count: u64| units::pluralise(count, "user");
    match (number_field("stopped"), number_field("to_sign")) {
        (Some(0), Some(0)) => None,
        (Some(0), Some(to_sign)) => {
            let deadline = number_field("sign_by_ms").and_then(units::format_timestamp).unwrap_or_default();
            Some(format!(
                "{} will have to sign by {deadline}; until then they keep their access.",
                format_user_count(to_sign)
            ))
        }
        (Some(blocked), _) => {
            Some(format!("{} cannot sign in or get tokens until they have signed.", format_user_count(blocked)))
        }
        _ => Some("The realm has too many users to count how many this change blocks.".to_owned()),
    }
}

impl SetAupArgs {
    /// Builds the request. `command` is named in the error if no field is given.
    fn build_request(&self, command: &str) -> Result<SetAupRequest, CliError> {
        let text = self.text_file.as_deref().map(input::read_text).transpose()?;
        let body = SetAupRequest {
            url: self.page.clone(),
            text: text.map(|text| text.to_string()),
            description: self.description.clone(),
            validity_days: self.validity_days,
            reminder_days: self.remind.clone(),
            sign_by_ms: self.sign_by.map(|EpochMillis(millis)| millis),
            keep_signatures: self.keep_signatures.then_some(true),
        };
        if json!(body) == json!({}) { Err(empty_update_error(command)) } else { Ok(body) }
    }
}

async fn has_aup(operator: &OperatorContext, realm: &str) -> Result<bool, CliError> {
    match operator.call(ApiCall::new(&SHOW, &[realm])).await {
        Err(failure) if failure.is_kind("no-rules") => Ok(false),
        result => result.map(|_| true),
    }
}

/// Updates the AUP, after the operator has confirmed its effect on users.
async fn confirm_and_set(
    operator: &OperatorContext,
    realm: &str,
    body: &SetAupRequest,
    confirmation: &ConfirmationArgs,
) -> Result<(), CliError> {
    if !confirmation.yes {
        let response = operator.call(ApiCall::with_body(&PREVIEW_EFFECT, &[realm], body)).await?;
        if let Some(effect) = describe_effect(&response) {
            confirmation.confirm(&format!("{effect} Change the AUP of realm {realm}?"))?;
        }
    }
    operator.call_and_show(ApiCall::with_body(&SET, &[realm], body), render_aup).await
}

pub(crate) async fn run(operator: &OperatorContext, command: AupCommand) -> Result<(), CliError> {
    match command {
        AupCommand::Show(ShowAupArgs { realm }) => {
            operator.call_and_show(ApiCall::new(&SHOW, &[&realm]), render_aup).await
        }
        AupCommand::Create(args) => {
            let body = args.build_request("aup create")?;
            if has_aup(operator, &args.realm).await? {
                return Err(already_exists_error(&format!("the AUP of realm {}", args.realm), "aup"));
            }
            confirm_and_set(operator, &args.realm, &body, &args.confirmation).await
        }
        AupCommand::Update(args) => {
            let body = args.build_request("aup update")?;
            if !has_aup(operator, &args.realm).await? {
                let realm = &args.realm;
                return Err(CliError::NotFound(format!("realm {realm} has no AUP; woadctl aup create adds one")));
            }
            confirm_and_set(operator, &args.realm, &body, &args.confirmation).await
        }
        AupCommand::Set(args) => {
            confirm_and_set(operator, &args.realm, &args.build_request("aup set")?, &args.confirmation).await
        }
        AupCommand::Touch(TouchAupArgs { realm, user: None, confirmation }) => {
            operator.call(ApiCall::new(&SHOW, &[&realm])).await?;
            let body = SetAupRequest { sign_by_ms: Some(0), ..SetAupRequest::default() };
            confirm_and_set(operator, &realm, &body, &confirmation).await
        }
        AupCommand::Touch(TouchAupArgs { realm, user: Some(user), confirmation }) => {
            let question = format!(
                "{user} will not be able to sign in or get tokens until they have signed again. Require a \
                    new signature?"
            );
            operator.confirm(&confirmation, ApiCall::new(&SHOW, &[&realm]), &question).await?;
            let call = ApiCall::new(&REQUEST_SIGNATURE, &[&realm, &format_reference(&user)]);
            operator.call_and_show(call, |entry| render_signatures(std::slice::from_ref(entry))).await
        }
        AupCommand::Delete(DeleteAupArgs { realm, confirmation }) => {
            let question = format!("Delete the AUP of realm {realm}? Users will no longer have to sign it.");
            operator.confirm(&confirmation, ApiCall::new(&SHOW, &[&realm]), &question).await?;
            operator.call(ApiCall::new(&REMOVE, &[&realm])).await?;
            let removed = json!({ "removed": realm });
            operator.output.print(&removed, |_| format!("realm {realm} no longer has an AUP\n"))
        }
        AupCommand::Sign(SignAupArgs { user: UserArgs { realm, user }, at }) => {
            let body = RecordSignatureRequest { signed_ms: at.map(|EpochMillis(millis)| millis) };
            let call = ApiCall::with_body(&SIGN, &[&realm, &format_reference(&user)], &body);
            operator.call_and_show(call, |entry| render_signatures(std::slice::from_ref(entry))).await
        }
        AupCommand::Signature(SignatureCommand::List(args)) | AupCommand::Signatures(args) => {
            let ListSignaturesArgs { realm, unsigned } = args;
            let build_call = || {
                let call = ApiCall::new(&SIGNATURES, &[&realm]);
                if unsigned { call.query("unsigned", "true") } else { call }
            };
            let signatures = Paginator::new(&operator.admin, "signatures", build_call).fetch_all().await?;
            operator
                .output
                .print(&json!({ "signatures": signatures }), |view| render_signatures(array_field(view, "signatures")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn change_reports_the_users_that_it_blocks() {
        let describe = |blocked: u64, to_sign: u64| {
            describe_effect(
                &json!({ "people": 9, "stopped": blocked, "to_sign": to_sign, "sign_by_ms": 1_801_396_800_000_u64 }),
            )
        };
        assert_eq!(describe(0, 0), None);
        assert!(describe(0, 1).unwrap().starts_with("1 user will have to sign by 2027-01-31 "));
        assert!(describe(7, 7).unwrap().starts_with("7 users cannot sign in"));
        assert!(describe_effect(&json!({ "sign_by_ms": 1 })).unwrap().contains("too many"));
    }
}
