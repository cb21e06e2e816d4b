//! `woadctl idm`: identity managers.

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

/// Between two looks at a synchronisation.
const LOOK_EVERY: Duration = Duration::from_millis(200);

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Connect a directory or a provider. It is tested first.
    Create(CreateArgs),
    /// List a realm's identity managers, and what needs attention.
    List(RealmArgs),
    /// Show an identity manager's settings, keys and last synchronisation.
    Show(ManagerArgs),
    /// Change settings. They are tested first; what is not named stays.
    Update(UpdateArgs),
    /// Delete an identity manager to which nobody belongs. Its groups stay.
    Delete(DeleteArgs),
    /// Connect with the stored settings, or with others, and save nothing.
    Test(TryArgs),
    /// Show what the stored settings, or others, make of a person, and save nothing.
    Preview(PreviewArgs),
    /// Read a directory or SAML metadata now, and wait for the report.
    Sync(SyncArgs),
    /// List an identity manager's people.
    People(ManagerArgs),
    /// Keys of an identity manager's SCIM address.
    #[command(subcommand)]
    Key(KeyCommand),
    /// Move people to another identity manager. Their ids, roles and applications stay.
    Move(MoveArgs),
    /// List names of groups that look like personal data: they travel in tokens.
    Lint(RealmArgs),
}

#[derive(Subcommand)]
pub(crate) enum KeyCommand {
    /// Make a key, which is shown once. The others go on.
    Create(CreateKeyArgs),
    /// Remove a key.
    Delete(DeleteKeyArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ManagerArgs {
    /// The realm's id.
    realm: String,
    /// The identity manager's id, which never changes.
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
    /// What it is.
    #[arg(long, value_parser = presets())]
    preset: String,
    /// Save it without connecting to it first.
    #[arg(long)]
    untested: bool,
    #[command(flatten)]
    settings: SettingArgs,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Save without connecting first.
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
    /// What it is, if it does not exist yet.
    #[arg(long, value_parser = presets())]
    preset: Option<String>,
    #[command(flatten)]
    settings: SettingArgs,
}

#[derive(Args)]
pub(crate) struct PreviewArgs {
    /// Somebody's name in the directory.
    #[arg(long, value_name = "NAME", required_unless_present = "claims_file")]
    person: Option<String>,
    /// A JSON file with somebody's claims at the provider.
    #[arg(long, value_name = "FILE", conflicts_with = "person")]
    claims_file: Option<PathBuf>,
    #[command(flatten)]
    tried: TryArgs,
}

#[derive(Args)]
pub(crate) struct SyncArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// Only count what would be done.
    #[arg(long)]
    dry_run: bool,
    /// Agree that so many people are suspended, even if that is more than 5 % of all.
    #[arg(long, value_name = "NUMBER", default_value_t = 0, hide_default_value = true)]
    suspend_up_to: u64,
}

#[derive(Args)]
pub(crate) struct CreateKeyArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// For how long it counts. Default: for ever.
    #[arg(long, value_name = "TIME", value_parser = span::seconds)]
    ttl: Option<u32>,
}

#[derive(Args)]
pub(crate) struct DeleteKeyArgs {
    #[command(flatten)]
    manager: ManagerArgs,
    /// The key's id, as `idm show` has it.
    key: String,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct MoveArgs {
    /// The realm's id.
    realm: String,
    /// Move this person: a user name or an id.
    #[arg(long, required_unless_present = "from")]
    user: Option<String>,
    /// Move everybody of this identity manager.
    #[arg(long, value_name = "ID", conflicts_with = "user")]
    from: Option<String>,
    /// Where to: an identity manager, or local.
    #[arg(long, value_name = "ID")]
    to: String,
    /// Their lasting id there. Default: they are whoever has exactly their user name there.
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
            let question = format!("Delete identity manager {}? Nobody signs in by it any more.", manager.id);
            operator.confirm(&confirmation, Call::ask(&api::SHOW, &manager.parts()), &question).await?;
            operator.delete(Call::ask(&api::DELETE, &manager.parts()), "identity manager", manager.id.as_str()).await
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
                    &["USER NAME", "STATUS", "ID THERE", "ID"],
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
                .tell(call, |made| fields(made, &[("id", "id"), ("SCIM address", "scim_url"), ("key", "key")]))
                .await
        }
        Command::Key(KeyCommand::Delete(DeleteKeyArgs { manager, key, confirmation })) => {
            let question = format!("Remove SCIM key {key}? Whoever uses it is refused from now on.");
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

/// The leader reads the directory, whether or not this goes on waiting.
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
            "{waiting} people are gone or disabled, and so many are not suspended unasked: say --suspend-up-to {waiting}"
        ));
    }
    match report.get("fault").and_then(Value::as_str) {
        None | Some("") => Ok(()),
        Some(_) if is_saml => Err(Failure::Missing(format!("the last good metadata stay: {}", cell(&report, "fault")))),
        Some(_) => Err(Failure::Missing(format!(
            "the directory was not read to its end, and nobody was suspended: {}",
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
    let whom = user.unwrap_or_else(|| format!("{} people", people.len()));
    confirmation.ask(&format!("Move {whom} to {to}? From then on they sign in as its people do."))?;
    let body = MovePerson { to, external_id: external_id.unwrap_or_default() };
    for person in &people {
        operator.admin.insist(|| Call::send(&api::MOVE, &[&realm, person], &body)).await?;
    }
    operator.output.show(&json!({ "moved": people.len() }), |_| format!("{whom} moved to {}\n", body.to))
}
