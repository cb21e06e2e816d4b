//! `woadctl idm`: manages identity sources.

mod settings;
mod view;

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::idm::{
    self as api, CreateManager, CreateScimKey, MovePerson, Synchronise, TryManager, UpdateManager,
};
use woad_admin_api::span;
use woad_settings::idm::PRESETS;

use super::{Operator, idle};
use crate::admin::{Call, Pages, reference};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::input;
use crate::output::note;
use crate::table::{cell, columns, fields, rows};
use settings::SettingArgs;

/// The interval at which a running synchronisation is polled.
const LOOK_EVERY: Duration = Duration::from_millis(200);

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Add an LDAP directory or an identity provider. The connection is tested first.
    Create(CreateArgs),
    /// List the identity sources of a realm, with any warnings.
    List(RealmArgs),
    /// Show an identity source's settings, keys and last synchronisation.
    Show(ManagerArgs),
    /// Update the given settings, keeping the others. The connection is tested first.
    Update(UpdateArgs),
    /// Delete an identity source that has no users. Its groups are kept.
    Delete(DeleteArgs),
    /// Test the connection with the stored or the given settings, without saving anything.
    Test(TryArgs),
    /// Preview how the stored or the given settings map a user, without saving anything.
    Preview(PreviewArgs),
    /// Synchronise a directory or SAML metadata now, and wait for the report.
    Sync(SyncArgs),
    /// List the users of an identity source.
    People(ManagerArgs),
    /// Manage the keys for an identity source's SCIM endpoint.
    #[command(subcommand)]
    Key(KeyCommand),
    /// Move users to another identity source. They keep their IDs, roles and applications.
    Move(MoveArgs),
    /// List group names that look like personal data, since group names appear in tokens.
    Lint(RealmArgs),
}

#[derive(Subcommand)]
pub(crate) enum KeyCommand {
    /// Create a key, which is shown only once. Existing keys remain valid.
    Create(CreateKeyArgs),
    /// Delete a key.
    Delete(DeleteKeyArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ManagerArgs {
    /// Realm ID.
    realm: String,
    /// Identity source ID, which cannot be changed.
    id: String,
}

impl ManagerArgs {
    fn parts(&self) -> [&str; 2] {
        [&self.realm, &self.id]
    }
}

fn presets() -> PossibleValuesParser {
    PossibleValuesParser::new(PRESETS.iter().map(|preset| preset.id))
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Type of identity source.
    #[arg(long, value_parser = presets())]
    preset: String,
    /// Save without testing the connection.
    #[arg(long)]
    untested: bool,
    #[command(flatten)]
    settings: SettingArgs,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Save without testing the connection.
    #[arg(long)]
    untested: bool,
    #[command(flatten)]
    settings: SettingArgs,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct TryArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Type of identity source, if it does not exist yet.
    #[arg(long, value_parser = presets())]
    preset: Option<String>,
    #[command(flatten)]
    settings: SettingArgs,
}

#[derive(Args)]
pub(crate) struct PreviewArgs {
    /// Name of a user in the directory.
    #[arg(long, value_name = "NAME", required_unless_present = "claims_file")]
    person: Option<String>,
    /// JSON file with a user's claims from the provider.
    #[arg(long, value_name = "FILE", conflicts_with = "person")]
    claims_file: Option<PathBuf>,
    #[command(flatten)]
    tried: TryArgs,
}

#[derive(Args)]
pub(crate) struct SyncArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Only count the changes that would be made.
    #[arg(long)]
    dry_run: bool,
    /// Allow this many users to be suspended, even if that is more than 5 % of all users.
    #[arg(long, value_name = "NUMBER", default_value_t = 0, hide_default_value = true)]
    suspend_up_to: u64,
}

#[derive(Args)]
pub(crate) struct CreateKeyArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Lifetime of the key. Default: unlimited.
    #[arg(long, value_name = "TIME", value_parser = span::seconds)]
    ttl: Option<u32>,
}

#[derive(Args)]
pub(crate) struct DeleteKeyArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Key ID, as listed by `woadctl idm show`.
    key: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct MoveArgs {
    /// Realm ID.
    realm: String,
    /// User to move, by user name or ID.
    #[arg(long, required_unless_present = "from")]
    user: Option<String>,
    /// Move all users of this identity source.
    #[arg(long, value_name = "ID", conflicts_with = "user")]
    from: Option<String>,
    /// Destination: an identity source ID, or local.
    #[arg(long, value_name = "ID")]
    to: String,
    /// External ID of the user at the destination. Default: match the user who has exactly the same user name there.
    #[arg(long, value_name = "TEXT", conflicts_with = "from")]
    external_id: Option<String>,
    #[command(flatten)]
    confirmation: Confirmation,
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(CreateArgs { manager: ManagerArgs { realm, id }, preset, untested, settings }) => {
            let body = CreateManager { id, preset, settings: settings.read()?, untested };
            operator.tell(Call::send(&api::CREATE, &[&realm], &body), view::one).await
        }
        Command::List(RealmArgs { realm }) => operator.tell(Call::ask(&api::LIST, &[&realm]), view::all).await,
        Command::Show(manager) => operator.tell(Call::ask(&api::SHOW, &manager.parts()), view::one).await,
        Command::Update(UpdateArgs { manager, untested, settings }) => {
            let settings =
                Some(settings.read()?).filter(|given| !given.is_empty()).ok_or_else(|| idle("idm update"))?;
            operator
                .tell(Call::send(&api::UPDATE, &manager.parts(), &UpdateManager { settings, untested }), view::one)
                .await
        }
        Command::Delete(DeleteArgs { manager, confirmation }) => {
            let question = format!("Delete identity source {}? Users will no longer be able to sign in with it.", manager.id);
            operator.confirm(&confirmation, Call::ask(&api::SHOW, &manager.parts()), &question).await?;
            operator.delete(Call::ask(&api::DELETE, &manager.parts()), "identity source", manager.id.as_str()).await
        }
        Command::Test(TryArgs { manager, preset, settings }) => {
            let body = TryManager { preset, settings: settings.read()?, person: String::new() };
            operator.tell(Call::send(&api::TEST, &manager.parts(), &body), view::findings).await
        }
        Command::Preview(PreviewArgs { person, claims_file, tried: TryArgs { manager, preset, settings } }) => {
            let claims = claims_file
                .map(|path| input::object(&path))
                .transpose()?
                .map(|claims| Value::Object(claims).to_string());
            let body = TryManager { preset, settings: settings.read()?, person: person.or(claims).unwrap_or_default() };
            operator.tell(Call::send(&api::PREVIEW, &manager.parts(), &body), view::preview).await
        }
        Command::Sync(args) => synchronise(operator, args).await,
        Command::People(manager) => {
            let users =
                Pages::new(&operator.admin, "users", || Call::ask(&api::PEOPLE, &manager.parts())).all().await?;
            let table = |all: &Value| {
                columns(
                    &["USER NAME", "STATUS", "EXTERNAL ID", "ID"],
                    &rows(all, "users", &["user_name", "status", "external_id", "id"]),
                )
            };
            operator.output.show(&json!({ "users": users }), table)
        }
        Command::Key(KeyCommand::Create(CreateKeyArgs { manager, ttl })) => {
            let call = Call::send(
                &api::CREATE_KEY,
                &manager.parts(),
                &CreateScimKey { valid_seconds: ttl.unwrap_or_default() },
            );
            operator
                .tell(call, |made| fields(made, &[("id", "id"), ("SCIM URL", "scim_url"), ("key", "key")]))
                .await
        }
        Command::Key(KeyCommand::Delete(DeleteKeyArgs { manager, key, confirmation })) => {
            let question = format!("Delete SCIM key {key}? Requests that use it will be rejected.");
            operator.confirm(&confirmation, Call::ask(&api::SHOW, &manager.parts()), &question).await?;
            operator
                .delete(Call::ask(&api::DELETE_KEY, &[&manager.realm, &manager.id, &key]), "SCIM key", key.as_str())
                .await
        }
        Command::Move(args) => move_people(operator, args).await,
        Command::Lint(RealmArgs { realm }) => {
            let findings = Pages::new(&operator.admin, "findings", || Call::ask(&api::LINT, &[&realm])).all().await?;
            let table = |all: &Value| {
                columns(
                    &["GROUP", "ATTRIBUTE", "LOOKS LIKE"],
                    &rows(all, "findings", &["group", "attribute", "looks_like"]),
                )
            };
            operator.output.show(&json!({ "findings": findings }), table)
        }
    }
}

/// Starts a synchronisation and waits for its report. The leader runs it, whether or not this command keeps waiting.
async fn synchronise(
    operator: &Operator,
    SyncArgs { manager, dry_run, suspend_up_to }: SyncArgs,
) -> Result<(), Failure> {
    let asked =
        operator.call(Call::send(&api::SYNC, &manager.parts(), &Synchronise { dry_run, suspend_up_to })).await?;
    let (report, is_saml) = loop {
        tokio::time::sleep(LOOK_EVERY).await;
        let now = operator.admin.insist(|| Call::ask(&api::SHOW, &manager.parts())).await?;
        if now.pointer("/sync/answered").and_then(Value::as_u64) >= asked.get("run").and_then(Value::as_u64) {
            break (now.pointer("/sync/last").cloned().unwrap_or_default(), view::is_saml(&now));
        }
    };
    operator.output.show(&report, |report| view::report(report, is_saml))?;
    if let Some(waiting) = report.get("waiting").and_then(Value::as_u64).filter(|waiting| *waiting != 0) {
        note(&format!(
            "{waiting} users are missing or disabled at the source, too many to suspend without confirmation: \
             pass --suspend-up-to {waiting}"
        ));
    }
    match report.get("fault").and_then(Value::as_str) {
        None | Some("") => Ok(()),
        Some(_) if is_saml => Err(Failure::Missing(format!("keeping the last valid metadata: {}", cell(&report, "fault")))),
        Some(_) => Err(Failure::Missing(format!(
            "the directory was not read completely, so no user was suspended: {}",
            cell(&report, "fault")
        ))),
    }
}

async fn move_people(operator: &Operator, args: MoveArgs) -> Result<(), Failure> {
    let MoveArgs { realm, user, from, to, external_id, confirmation } = args;
    let mut people: Vec<String> = user.iter().map(|user| reference(user)).collect();
    if let Some(from) = &from {
        let all = Pages::new(&operator.admin, "users", || Call::ask(&api::PEOPLE, &[&realm, from])).all().await?;
        people.extend(all.iter().map(|person| cell(person, "id")));
    }
    let whom = user.unwrap_or_else(|| format!("{} users", people.len()));
    confirmation.ask(&format!("Move {whom} to {to}? They will then sign in through it."))?;
    let body = MovePerson { to, external_id: external_id.unwrap_or_default() };
    for person in &people {
        operator.admin.insist(|| Call::send(&api::MOVE, &[&realm, person], &body)).await?;
    }
    operator.output.show(&json!({ "moved": people.len() }), |_| format!("{whom} moved to {}\n", body.to))
}
