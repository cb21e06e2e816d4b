//! `woadctl settings`: manages the cluster-wide settings.

mod definition;

use clap::{Args, Subcommand};
use serde_json::{Map, Value, json};
use woad_admin_api::settings::{HISTORY, ROLL_BACK, RollBackSettingsRequest, SHOW, UPDATE};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns, render_key_values};
use definition::{BACKUP, ClusterSetting, SETTINGS, SettingTarget};

#[derive(Subcommand)]
pub(crate) enum SettingsCommand {
    /// Show the settings.
    Show,
    /// Change settings. Either all changes are applied, or none.
    #[command(alias = "set", after_help = definition::render_help())]
    Update(UpdateSettingsArgs),
    /// Reset settings to their defaults. `unset backup` removes the backup schedule.
    Unset(UnsetSettingsArgs),
    /// Show the last hundred versions, with their time, author and changes.
    History,
    /// Create a new version with the content of an earlier one.
    #[command(alias = "roll-back")]
    Rollback(RollbackSettingsArgs),
}

#[derive(Args)]
pub(crate) struct UpdateSettingsArgs {
    /// Settings with their new values.
    // Parsed by `name`, because clap's own errors would echo a secret that was passed here by mistake.
    #[arg(required = true, value_name = "NAME=VALUE")]
    changes: Vec<String>,
}

#[derive(Args)]
pub(crate) struct UnsetSettingsArgs {
    /// Names of settings, or backup for the whole backup schedule.
    #[arg(required = true, value_name = "NAME")]
    names: Vec<String>,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct RollbackSettingsArgs {
    /// Version number, as shown by `history`.
    version: u64,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const NO_SCHEDULE_NOTE: &str = "backups are created only on request; woadctl settings update backup.to=… creates a \
    schedule (--help lists all settings)\n";

pub(crate) async fn run(operator: &OperatorContext, command: SettingsCommand) -> Result<(), CliError> {
    match command {
        SettingsCommand::Show => operator.call_and_show(ApiCall::new(&SHOW, &[]), render_settings).await,
        SettingsCommand::Update(args) => {
            let changes = definition::parse_changes(&args.changes)?;
            operator.call_and_show(ApiCall::with_fields(&UPDATE, &[], changes), render_settings).await
        }
        SettingsCommand::Unset(args) => unset(operator, args).await,
        SettingsCommand::History => operator.call_and_show(ApiCall::new(&HISTORY, &[]), render_history).await,
        SettingsCommand::Rollback(args) => roll_back(operator, &args).await,
    }
}

/// Returns the backup schedule of a settings version, if it has one.
fn backup_schedule(version: &Value) -> Option<&Value> {
    version.get("settings")?.get(BACKUP).filter(|backup| !backup.is_null())
}

fn format_author(version: &Value) -> String {
    let author = format_cell(version, "changed_by");
    if author == "-" { "the cluster".to_owned() } else { author }
}

fn render_settings(response: &Value) -> String {
    let heading = match response.get("version").and_then(Value::as_u64) {
        None | Some(0) => String::new(),
        Some(version) => format!(
            "version {version}, created {} by {}\n",
            format_cell(response, "changed_ms"),
            format_author(response)
        ),
    };
    let Some(backup) = backup_schedule(response) else { return heading + NO_SCHEDULE_NOTE };
    let to_entry =
        |setting: &ClusterSetting| (setting.name.to_owned(), setting.format_value(backup.get(setting.field)).into());
    let values: Map<String, Value> = SETTINGS.iter().map(to_entry).collect();
    let names: Vec<(&str, &str)> = SETTINGS.iter().map(|setting| (setting.name, setting.name)).collect();
    heading + &render_key_values(&values.into(), &names)
}

fn render_history(response: &Value) -> String {
    let rows = array_field(response, "versions").iter().flat_map(|version| {
        let changes = match version.get("changes").and_then(Value::as_array) {
            Some(changes) => changes.iter().map(format_change).collect(),
            None => vec!["the previous version is no longer stored".to_owned()],
        };
        let build_row = |change| {
            vec![format_cell(version, "version"), format_cell(version, "changed_ms"), format_author(version), change]
        };
        changes.into_iter().map(build_row).collect::<Vec<_>>()
    });
    render_columns(&["VERSION", "CREATED", "AUTHOR", "CHANGE"], &rows.collect::<Vec<_>>())
}

/// Formats a change, such as `backup.keep: 7 → 14`.
fn format_change(change: &Value) -> String {
    let name = format_cell(change, "name");
    let definition = SETTINGS.iter().find(|setting| setting.matches_field(&name));
    let [old, new] = ["old", "new"].map(|side| match definition {
        Some(setting) => setting.format_value(change.get(side)),
        None => format_cell(change, side),
    });
    format!("{}: {old} → {new}", definition.map_or(&*name, |setting| setting.name))
}

async fn unset(operator: &OperatorContext, args: UnsetSettingsArgs) -> Result<(), CliError> {
    let mut defaults = Map::new();
    for name in &args.names {
        match definition::find_by_name(name)? {
            SettingTarget::Schedule => return remove_schedule(operator, &args.confirmation).await,
            SettingTarget::Setting(setting) => drop(defaults.insert(setting.field.to_owned(), setting.reset_value()?)),
        }
    }
    let current = operator.call(ApiCall::new(&SHOW, &[])).await?;
    if backup_schedule(&current).is_none() {
        return operator.output.print(&current, render_settings);
    }
    let body = Map::from_iter([(BACKUP.to_owned(), defaults.into())]);
    operator.call_and_show(ApiCall::with_fields(&UPDATE, &[], body), render_settings).await
}

async fn remove_schedule(operator: &OperatorContext, confirmation: &ConfirmationArgs) -> Result<(), CliError> {
    let current = operator.call(ApiCall::new(&SHOW, &[])).await?;
    if let Some(backup) = backup_schedule(&current) {
        let to = format_cell(backup, "to");
        confirmation.confirm(&format!("Remove the schedule of backups to {to}? Existing backups are kept."))?;
    }
    let body = Map::from_iter([(BACKUP.to_owned(), Value::Null)]);
    operator
        .call_and_show(ApiCall::with_fields(&UPDATE, &[], body).if_revision(read_revision(&current)?), render_settings)
        .await
}

async fn roll_back(operator: &OperatorContext, args: &RollbackSettingsArgs) -> Result<(), CliError> {
    let history = operator.call(ApiCall::new(&HISTORY, &[])).await?;
    let versions = array_field(&history, "versions");
    let target = versions.iter().find(|version| version.get("version") == Some(&json!(args.version)));
    let removes_schedule = target.is_some_and(|target| backup_schedule(target).is_none());
    if removes_schedule && versions.first().and_then(backup_schedule).is_some() {
        let question = format!("Version {} has no backup schedule. Remove the current one?", args.version);
        args.confirmation.confirm(&question)?;
    }
    let call = ApiCall::with_body(&ROLL_BACK, &[], &RollBackSettingsRequest { version: args.version });
    operator.call_and_show(call.if_revision(read_revision(&history)?), render_settings).await
}

/// Returns the revision that the operator has seen. The node rejects the request if the settings have changed since.
fn read_revision(response: &Value) -> Result<u64, CliError> {
    response.get("revision").and_then(Value::as_u64).ok_or(CliError::InvalidResponse)
}
