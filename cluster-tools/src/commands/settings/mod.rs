//! `woadctl settings`: manages the cluster-wide settings.

mod name;

use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};
use woad_admin_api::settings::{HISTORY, ROLL_BACK, RollBack, SHOW, UPDATE};

use super::Operator;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, list};
use name::{BACKUP, Named, SETTINGS, Setting};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Show the settings.
    Show,
    /// Change settings. Either all changes are applied, or none.
    #[command(after_help = name::help())]
    Set(SetArgs),
    /// Reset settings to their defaults. `unset backup` removes the backup schedule.
    Unset(UnsetArgs),
    /// Show the last hundred versions, with their time, author and changes.
    History,
    /// Create a new version with the content of an earlier one.
    #[command(alias = "roll-back")]
    Rollback(RollbackArgs),
}

#[derive(Args)]
pub(crate) struct SetArgs {
    /// Settings with their new values.
    // Parsed by `name`, because clap's own errors would echo a secret that was passed here by mistake.
    #[arg(required = true, value_name = "NAME=VALUE")]
    changes: Vec<String>,
}

#[derive(Args)]
pub(crate) struct UnsetArgs {
    /// Names of settings, or backup for the whole backup schedule.
    #[arg(required = true, value_name = "NAME")]
    names: Vec<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct RollbackArgs {
    /// Version number, as shown by `history`.
    version: u64,
    #[command(flatten)]
    confirmation: Confirmation,
}

const NO_SCHEDULE: &str = "backups are created only on request; woadctl settings set backup.to=… creates a schedule \
    (--help lists all settings)\n";

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Show => operator.tell(Call::ask(&SHOW, &[]), table).await,
        Command::Set(args) => {
            let changes = name::changes(&args.changes)?;
            operator.tell(Call::send_fields(&UPDATE, &[], changes), table).await
        }
        Command::Unset(args) => unset(operator, args).await,
        Command::History => operator.tell(Call::ask(&HISTORY, &[]), history).await,
        Command::Rollback(args) => roll_back(operator, &args).await,
    }
}

/// Returns the backup schedule of a settings version, if it has one.
fn schedule(version: &Value) -> Option<&Value> {
    version.get("settings")?.get(BACKUP).filter(|backup| !backup.is_null())
}

fn by(version: &Value) -> String {
    let by = cell(version, "changed_by");
    if by == "-" { "the cluster".to_owned() } else { by }
}

fn table(answer: &Value) -> String {
    let head = match answer.get("version").and_then(Value::as_u64) {
        None | Some(0) => String::new(),
        Some(version) => format!("version {version}, created {} by {}\n", cell(answer, "changed_ms"), by(answer)),
    };
    let Some(backup) = schedule(answer) else { return head + NO_SCHEDULE };
    let value = |setting: &Setting| (setting.name.to_owned(), setting.written(backup.get(setting.field)).into());
    let shown: Map<String, Value> = SETTINGS.iter().map(value).collect();
    let names: Vec<(&str, &str)> = SETTINGS.iter().map(|setting| (setting.name, setting.name)).collect();
    head + &fields(&shown.into(), &names)
}

fn history(answer: &Value) -> String {
    let rows = list(answer, "versions").iter().flat_map(|version| {
        let changes = match version.get("changes").and_then(Value::as_array) {
            Some(changes) => changes.iter().map(change).collect(),
            None => vec!["the previous version is no longer stored".to_owned()],
        };
        let row = |change| vec![cell(version, "version"), cell(version, "changed_ms"), by(version), change];
        changes.into_iter().map(row).collect::<Vec<_>>()
    });
    columns(&["VERSION", "MADE", "BY", "CHANGE"], &rows.collect::<Vec<_>>())
}

/// Formats a change, such as `backup.keep: 7 → 14`.
fn change(change: &Value) -> String {
    let name = cell(change, "name");
    let known = SETTINGS.iter().find(|setting| setting.is_field(&name));
    let [old, new] = ["old", "new"].map(|side| match known {
        Some(setting) => setting.written(change.get(side)),
        None => cell(change, side),
    });
    format!("{}: {old} → {new}", known.map_or(&*name, |setting| setting.name))
}

async fn unset(operator: &Operator, args: UnsetArgs) -> Result<(), Failure> {
    let mut defaults = Map::new();
    for name in &args.names {
        match name::named(name)? {
            Named::Schedule => return end_schedule(operator, &args.confirmation).await,
            Named::Setting(setting) => drop(defaults.insert(setting.field.to_owned(), setting.default()?)),
        }
    }
    let now = operator.call(Call::ask(&SHOW, &[])).await?;
    if schedule(&now).is_none() {
        return operator.output.show(&now, table);
    }
    let body = Map::from_iter([(BACKUP.to_owned(), defaults.into())]);
    operator.tell(Call::send_fields(&UPDATE, &[], body), table).await
}

async fn end_schedule(operator: &Operator, confirmation: &Confirmation) -> Result<(), Failure> {
    let now = operator.call(Call::ask(&SHOW, &[])).await?;
    if let Some(backup) = schedule(&now) {
        let to = cell(backup, "to");
        confirmation.ask(&format!("Remove the schedule of backups to {to}? Existing backups are kept."))?;
    }
    let body = Map::from_iter([(BACKUP.to_owned(), Value::Null)]);
    operator.tell(Call::send_fields(&UPDATE, &[], body).if_revision(revision(&now)?), table).await
}

async fn roll_back(operator: &Operator, args: &RollbackArgs) -> Result<(), Failure> {
    let history = operator.call(Call::ask(&HISTORY, &[])).await?;
    let versions = list(&history, "versions");
    let wanted = versions.iter().find(|version| version.get("version") == Some(&json!(args.version)));
    let ends = wanted.is_some_and(|wanted| schedule(wanted).is_none());
    if ends && versions.first().and_then(schedule).is_some() {
        let question = format!("Version {} has no backup schedule. Remove the current one?", args.version);
        args.confirmation.ask(&question)?;
    }
    let call = Call::send(&ROLL_BACK, &[], &RollBack { version: args.version });
    operator.tell(call.if_revision(revision(&history)?), table).await
}

/// Returns the revision that the operator has seen. The node rejects the request if the settings have changed since.
fn revision(answer: &Value) -> Result<u64, Failure> {
    answer.get("revision").and_then(Value::as_u64).ok_or(Failure::Answer)
}
