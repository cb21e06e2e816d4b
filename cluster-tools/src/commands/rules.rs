//! `woadctl rules …`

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
    /// Show the rules of use.
    Show(RealmArgs),
    /// Give the realm rules of use, or change what is named. Says before how many people have to sign, and by when.
    Set(SetArgs),
    /// Have everybody, or one person, sign again. Until they do, they can't sign in, and get no tokens.
    Touch(TouchArgs),
    /// Take the rules away: nobody has to sign any more.
    Remove(RemoveArgs),
    /// Note that a person signed, on paper or elsewhere.
    Sign(SignArgs),
    /// List who signed, and from when they are stopped.
    Signatures(ListArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct SetArgs {
    /// The realm's id.
    realm: String,
    /// The address where the rules stand; an empty text unsets.
    #[arg(long, value_name = "URL")]
    page: Option<String>,
    /// File with the rules as plain text, which our own page shows; - for standard input.
    #[arg(long, value_name = "FILE")]
    text_file: Option<PathBuf>,
    /// What they are about, in a line.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// For how many days a signature counts; 0: until there is a new version.
    #[arg(long, value_name = "DAYS")]
    validity_days: Option<u32>,
    /// How many days before a signature ends its person gets a mail. Default: 30,15,1.
    #[arg(long, value_name = "DAYS", value_delimiter = ',')]
    remind: Option<Vec<u32>>,
    /// By when everybody signs again; a day is meant with all of it. Default: in 14 days where address or text change, otherwise
    /// signatures stay.
    #[arg(long, value_name = "MOMENT", value_parser = end)]
    sign_by: Option<Moment>,
    /// Keep signatures although address or text change: a slip was mended.
    #[arg(long, conflicts_with = "sign_by")]
    keep_signatures: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct TouchArgs {
    /// The realm's id.
    realm: String,
    /// Only this person, by id or user name. They get a mail.
    #[arg(long, value_name = "USER")]
    user: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct RemoveArgs {
    /// The realm's id.
    realm: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct SignArgs {
    #[command(flatten)]
    user: UserArgs,
    /// When they signed. Default: now.
    #[arg(long, value_name = "MOMENT", value_parser = moment)]
    at: Option<Moment>,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// The realm's id.
    realm: String,
    /// Only those who have not signed the present version, or whose signature has ended.
    #[arg(long)]
    unsigned: bool,
}

const FIELDS: [(&str, &str); 7] = [
    ("address", "url"),
    ("description", "description"),
    ("signature counts for days", "validity_days"),
    ("reminders, days before", "reminder_days"),
    ("this version since", "since_ms"),
    ("signed by", "sign_by_ms"),
    ("first rules", "created_ms"),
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
        "to sign"
    };
    vec![cell(one, "user_name"), state.to_owned(), cell(one, "signed_ms"), cell(one, "stop_ms")]
}

fn signatures(all: &[Value]) -> String {
    columns(&["USER NAME", "STATE", "SIGNED", "STOPPED FROM"], &all.iter().map(signature).collect::<Vec<_>>())
}

/// What a change does to people, in words; `None`: nothing.
fn effect(answer: &Value) -> Option<String> {
    let number = |name: &str| answer.get(name).and_then(Value::as_u64);
    let people = |count: u64| if count == 1 { "1 person".to_owned() } else { format!("{count} people") };
    match (number("stopped"), number("to_sign")) {
        (Some(0), Some(0)) => None,
        (Some(0), Some(to_sign)) => {
            let by = number("sign_by_ms").and_then(units::moment).unwrap_or_default();
            Some(format!("{} will have to sign by {by}; until then they go on.", people(to_sign)))
        }
        (Some(stopped), _) => {
            Some(format!("{} can't sign in and get no tokens until they have signed.", people(stopped)))
        }
        _ => Some("There are too many people to count whom this stops.".to_owned()),
    }
}

/// Changes the rules, after the operator has heard whom that stops.
async fn set(operator: &Operator, realm: &str, body: &SetRules, confirmation: &Confirmation) -> Result<(), Failure> {
    if !confirmation.yes {
        let answer = operator.call(Call::send(&EFFECT, &[realm], body)).await?;
        if let Some(effect) = effect(&answer) {
            confirmation.ask(&format!("{effect} Change the rules of realm {realm}?"))?;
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
                format!("{user} can't sign in and gets no tokens until they have signed again. Ask them to?");
            operator.confirm(&confirmation, Call::ask(&SHOW, &[&realm]), &question).await?;
            let call = Call::ask(&ASK, &[&realm, &reference(&user)]);
            operator.tell(call, |one| signatures(std::slice::from_ref(one))).await
        }
        Command::Remove(RemoveArgs { realm, confirmation }) => {
            let question = format!("Remove the rules of use of realm {realm}? Nobody has to sign them any more.");
            operator.confirm(&confirmation, Call::ask(&SHOW, &[&realm]), &question).await?;
            operator.call(Call::ask(&REMOVE, &[&realm])).await?;
            let removed = json!({ "removed": realm });
            operator.output.show(&removed, |_| format!("realm {realm} has no rules of use any more\n"))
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
