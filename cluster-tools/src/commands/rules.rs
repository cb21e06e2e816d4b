//! `woadctl rules`: manages the acceptable use policy (AUP) of a realm and its signatures.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::rules::{ASK, EFFECT, REMOVE, SET, SHOW, SIGN, SIGNATURES, SetRules, SignFor};

use super::user::UserArgs;
use super::{Operator, idle};
use crate::admin::{Call, Pages, reference};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::moment::{Moment, end, moment};
use crate::table::{cell, columns, fields, is, list, printable};
use crate::units;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Show the acceptable use policy (AUP).
    Show(RealmArgs),
    /// Create the AUP, or update the given fields. First shows how many users will have to sign, and by when.
    Set(SetArgs),
    /// Require all users, or one user, to sign again. Until they do, they cannot sign in or get tokens.
    Touch(TouchArgs),
    /// Remove the AUP, so that users no longer have to sign it.
    Remove(RemoveArgs),
    /// Record that a user has signed the AUP, on paper or elsewhere.
    Sign(SignArgs),
    /// List the users' signatures, and from when each user is blocked.
    Signatures(ListArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    /// Realm ID.
    realm: String,
    /// URL at which the AUP is published; an empty value removes it.
    #[arg(long, value_name = "URL")]
    page: Option<String>,
    /// File with the AUP as plain text, which Woad shows on its own page; - for standard input.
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
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    sign_by: Option<Moment>,
    /// Keep the signatures although the URL or text changes, for example to fix a typo.
    #[arg(long, conflicts_with = "sign_by")]
    keep_signatures: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct TouchArgs {
    /// Realm ID.
    realm: String,
    /// Only this user, by ID or user name. They are notified by email.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct RemoveArgs {
    /// Realm ID.
    realm: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct SignArgs {
    #[command(flatten)]
    user: UserArgs,
    /// Time of the signature. Default: now.
    #[arg(long, value_name = "MOMENT", value_parser = moment)]
    at: Option<Moment>,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
    /// Only the users who have not signed the current version, or whose signature has expired.
    #[arg(long)]
    unsigned: bool,
}

const FIELDS: [(&str, &str); 7] = [
    ("address", "url"),
    ("description", "description"),
    ("signature validity (days)", "validity_days"),
    ("reminders (days before)", "reminder_days"),
    ("current version since", "since_ms"),
    ("signing deadline", "sign_by_ms"),
    ("created", "created_ms"),
];

fn table(rules: &Value) -> String {
    let text = rules.get("text").and_then(Value::as_str).unwrap_or_default();
    let mut shown = fields(rules, &FIELDS);
    if !text.is_empty() {
        shown.push('\n');
    }
    for line in text.lines() {
        shown.extend(["  ", &printable(line), "\n"]);
    }
    shown
}

fn signature(one: &Value) -> Vec<String> {
    let state = if is(one, "stopped") {
        "stopped"
    } else if is(one, "is_present") {
        "signed"
    } else {
        "must sign"
    };
    vec![cell(one, "user_name"), state.to_owned(), cell(one, "signed_ms"), cell(one, "stop_ms")]
}

fn signatures(all: &[Value]) -> String {
    columns(&["USER NAME", "STATE", "SIGNED", "BLOCKED FROM"], &all.iter().map(signature).collect::<Vec<_>>())
}

/// Describes the effect of a change on users; `None` if it has none.
fn effect(answer: &Value) -> Option<String> {
    let number = |name: &str| answer.get(name).and_then(Value::as_u64);
    let people = |count: u64| if count == 1 { "1 person".to_owned() } else { format!("{count} users") };
    match (number("stopped"), number("to_sign")) {
        (Some(0), Some(0)) => None,
        (Some(0), Some(to_sign)) => {
            let by = number("sign_by_ms").and_then(units::moment).unwrap_or_default();
            Some(format!("{} will have to sign by {by}; until then they keep their access.", people(to_sign)))
        }
        (Some(stopped), _) => {
            Some(format!("{} cannot sign in or get tokens until they have signed.", people(stopped)))
        }
        _ => Some("There are too many users to count how many this blocks.".to_owned()),
    }
}

/// Updates the AUP, after the operator has confirmed its effect on users.
async fn set(operator: &Operator, realm: &str, body: &SetRules, confirmation: &Confirmation) -> Result<(), Failure> {
    if !confirmation.yes {
        let answer = operator.call(Call::send(&EFFECT, &[realm], body)).await?;
        if let Some(effect) = effect(&answer) {
            confirmation.ask(&format!("{effect} Change the AUP of realm {realm}?"))?;
        }
    }
    operator.tell(Call::send(&SET, &[realm], body), table).await
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Show(RealmArgs { realm }) => operator.tell(Call::ask(&SHOW, &[&realm]), table).await,
        Command::Set(args) => {
            let text = args.text_file.as_deref().map(input::text).transpose()?;
            let body = SetRules {
                url: args.page,
                text: text.map(|text| text.to_string()),
                description: args.description,
                validity_days: args.validity_days,
                reminder_days: args.remind,
                sign_by_ms: args.sign_by.map(|Moment(millis)| millis),
                keep_signatures: args.keep_signatures.then_some(true),
            };
            if json!(body) == json!({}) {
                return Err(idle("rules set"));
            }
            set(operator, &args.realm, &body, &args.confirmation).await
        }
        Command::Touch(TouchArgs { realm, user: None, confirmation }) => {
            operator.call(Call::ask(&SHOW, &[&realm])).await?;
            let body = SetRules { sign_by_ms: Some(0), ..SetRules::default() };
            set(operator, &realm, &body, &confirmation).await
        }
        Command::Touch(TouchArgs { realm, user: Some(user), confirmation }) => {
            let question =
                format!("{user} will not be able to sign in or get tokens until they have signed again. Require a \
                    new signature?");
            operator.confirm(&confirmation, Call::ask(&SHOW, &[&realm]), &question).await?;
            let call = Call::ask(&ASK, &[&realm, &reference(&user)]);
            operator.tell(call, |one| signatures(std::slice::from_ref(one))).await
        }
        Command::Remove(RemoveArgs { realm, confirmation }) => {
            let question = format!("Remove the AUP of realm {realm}? Users will no longer have to sign it.");
            operator.confirm(&confirmation, Call::ask(&SHOW, &[&realm]), &question).await?;
            operator.call(Call::ask(&REMOVE, &[&realm])).await?;
            let removed = json!({ "removed": realm });
            operator.output.show(&removed, |_| format!("realm {realm} no longer has an AUP\n"))
        }
        Command::Sign(SignArgs { user: UserArgs { realm, user }, at }) => {
            let body = SignFor { signed_ms: at.map(|Moment(millis)| millis) };
            let call = Call::send(&SIGN, &[&realm, &reference(&user)], &body);
            operator.tell(call, |one| signatures(std::slice::from_ref(one))).await
        }
        Command::Signatures(ListArgs { realm, unsigned }) => {
            let call = || {
                let call = Call::ask(&SIGNATURES, &[&realm]);
                if unsigned { call.with("unsigned", "true") } else { call }
            };
            let all = Pages::new(&operator.admin, "signatures", call).all().await?;
            operator.output.show(&json!({ "signatures": all }), |shown| signatures(list(shown, "signatures")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_says_whom_it_stops() {
        let said = |stopped: u64, to_sign: u64| {
            effect(&json!({ "people": 9, "stopped": stopped, "to_sign": to_sign, "sign_by_ms": 1_801_396_800_000_u64 }))
        };
        assert_eq!(said(0, 0), None);
        assert!(said(0, 1).unwrap().starts_with("1 person will have to sign by 2027-01-31 "));
        assert!(said(7, 7).unwrap().starts_with("7 people can't sign in"));
        assert!(effect(&json!({ "sign_by_ms": 1 })).unwrap().contains("too many"));
    }
}
