//! `woadctl source`: manages identity sources.

mod idp;
mod settings;
mod view;

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::duration;
use woad_admin_api::identity_source::{
    self as api, CreateScimKeyRequest, CreateSourceRequest, MoveUserRequest, SyncSourceRequest, TestSourceRequest,
    UpdateSourceRequest,
};
use woad_settings::source_setting::PRESETS;

use super::{OperatorContext, empty_update_error};
use crate::admin::{ApiCall, Paginator, format_reference};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::output::print_note;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values};
use crate::units::pluralise;
use settings::SourceSettingArgs;

/// The interval at which a running synchronisation is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Subcommand)]
pub(crate) enum SourceCommand {
    /// Add an LDAP directory or an identity provider. The connection is tested first.
    Create(CreateSourceArgs),
    /// List the identity sources of a realm, with any warnings.
    List(RealmArgs),
    /// Show an identity source's settings, keys and last synchronisation.
    Show(SourceArgs),
    /// Update the given settings, keeping the others. The connection is tested first.
    Update(UpdateSourceArgs),
    /// Delete an identity source that has no users. Its groups are kept.
    Delete(DeleteSourceArgs),
    /// Test the connection with the stored or the given settings, without saving anything.
    Test(TestSourceArgs),
    /// Preview how the stored or the given settings map a user, without saving anything.
    Preview(PreviewSourceArgs),
    /// Synchronise a directory or SAML metadata now, and wait for the report.
    Sync(SyncSourceArgs),
    /// Inspect the users of an identity source.
    #[command(subcommand)]
    User(SourceUserCommand),
    /// Inspect or block the identity providers of a SAML source, or give them rules of their own.
    #[command(subcommand)]
    Idp(idp::IdpCommand),
    /// Superseded by `source user list`.
    #[command(hide = true, alias = "people")]
    Users(SourceArgs),
    /// Manage the keys for an identity source's SCIM endpoint.
    #[command(subcommand)]
    Key(ScimKeyCommand),
    /// Move users to another identity source. They keep their IDs, roles and applications.
    Move(MoveUsersArgs),
    /// List group names that look like personal data, since group names appear in tokens.
    Lint(RealmArgs),
}

#[derive(Subcommand)]
pub(crate) enum SourceUserCommand {
    /// List the users of an identity source.
    List(SourceArgs),
}

#[derive(Subcommand)]
pub(crate) enum ScimKeyCommand {
    /// Create a key, which is shown only once. Existing keys remain valid.
    Create(CreateScimKeyArgs),
    /// List the keys, with their expiry and last use.
    List(SourceArgs),
    /// Delete a key.
    Delete(DeleteScimKeyArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct SourceArgs {
    /// Realm ID.
    realm: String,
    /// Identity source ID, which cannot be changed.
    id: String,
}

impl SourceArgs {
    fn path_params(&self) -> [&str; 2] {
        [&self.realm, &self.id]
    }
}

fn preset_parser() -> PossibleValuesParser {
    PossibleValuesParser::new(PRESETS.iter().map(|preset| preset.id))
}

#[derive(Args)]
pub(crate) struct CreateSourceArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Type of identity source.
    #[arg(long, value_parser = preset_parser())]
    preset: String,
    /// Save without testing the connection.
    #[arg(long)]
    untested: bool,
    #[command(flatten)]
    settings: SourceSettingArgs,
}

#[derive(Args)]
pub(crate) struct UpdateSourceArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Save without testing the connection.
    #[arg(long)]
    untested: bool,
    #[command(flatten)]
    settings: SourceSettingArgs,
}

#[derive(Args)]
pub(crate) struct DeleteSourceArgs {
    #[command(flatten)]
    source: SourceArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct TestSourceArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Type of identity source, if it does not exist yet.
    #[arg(long, value_parser = preset_parser())]
    preset: Option<String>,
    #[command(flatten)]
    settings: SourceSettingArgs,
}

#[derive(Args)]
pub(crate) struct PreviewSourceArgs {
    /// Name of a user in the directory.
    #[arg(long, alias = "person", value_name = "NAME", required_unless_present = "claims_file")]
    user: Option<String>,
    /// JSON file with a user's claims from the provider.
    #[arg(long, value_name = "FILE", conflicts_with = "user")]
    claims_file: Option<PathBuf>,
    #[command(flatten)]
    test: TestSourceArgs,
}

#[derive(Args)]
pub(crate) struct SyncSourceArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Only count the changes that would be made.
    #[arg(long)]
    dry_run: bool,
    /// Allow this many users to be suspended, even if that is more than 5 % of all users.
    #[arg(long, value_name = "NUMBER", default_value_t = 0, hide_default_value = true)]
    suspend_up_to: u64,
}

#[derive(Args)]
pub(crate) struct CreateScimKeyArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Lifetime of the key. Default: unlimited.
    #[arg(long, value_name = "DURATION", value_parser = duration::parse_seconds)]
    ttl: Option<u32>,
}

#[derive(Args)]
pub(crate) struct DeleteScimKeyArgs {
    #[command(flatten)]
    source: SourceArgs,
    /// Key ID, as listed by `woadctl source key list`.
    key: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct MoveUsersArgs {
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
    confirmation: ConfirmationArgs,
}

pub(crate) async fn run(operator: &OperatorContext, command: SourceCommand) -> Result<(), CliError> {
    dispatch(operator, command).await.map_err(settings::add_option_hint)
}

async fn dispatch(operator: &OperatorContext, command: SourceCommand) -> Result<(), CliError> {
    match command {
        SourceCommand::Create(CreateSourceArgs { source: SourceArgs { realm, id }, preset, untested, settings }) => {
            let body = CreateSourceRequest { id, preset, settings: settings.into_settings()?, skip_test: untested };
            operator.call_and_show(ApiCall::with_body(&api::CREATE, &[&realm], &body), view::render_source).await
        }
        SourceCommand::List(RealmArgs { realm }) => {
            operator.call_and_show(ApiCall::new(&api::LIST, &[&realm]), view::render_list).await
        }
        SourceCommand::Show(source) => {
            operator.call_and_show(ApiCall::new(&api::SHOW, &source.path_params()), view::render_source).await
        }
        SourceCommand::Update(UpdateSourceArgs { source, untested, settings }) => {
            let settings = Some(settings.into_settings()?)
                .filter(|given| !given.is_empty())
                .ok_or_else(|| empty_update_error("source update"))?;
            operator
                .call_and_show(
                    ApiCall::with_body(
                        &api::UPDATE,
                        &source.path_params(),
                        &UpdateSourceRequest { settings, skip_test: untested },
                    ),
                    view::render_source,
                )
                .await
        }
        SourceCommand::Delete(DeleteSourceArgs { source, confirmation }) => {
            let question =
                format!("Delete identity source {}? Users will no longer be able to sign in with it.", source.id);
            operator.confirm(&confirmation, ApiCall::new(&api::SHOW, &source.path_params()), &question).await?;
            operator
                .delete(ApiCall::new(&api::DELETE, &source.path_params()), "identity source", source.id.as_str())
                .await
        }
        SourceCommand::Test(TestSourceArgs { source, preset, settings }) => {
            let body = TestSourceRequest { preset, settings: settings.into_settings()?, user: String::new() };
            operator
                .call_and_show(ApiCall::with_body(&api::TEST, &source.path_params(), &body), view::render_test_result)
                .await
        }
        SourceCommand::Preview(PreviewSourceArgs {
            user: user_ref,
            claims_file,
            test: TestSourceArgs { source, preset, settings },
        }) => {
            let claims = claims_file
                .map(|path| input::read_json_object(&path))
                .transpose()?
                .map(|claims| Value::Object(claims).to_string());
            let body = TestSourceRequest {
                preset,
                settings: settings.into_settings()?,
                user: user_ref.or(claims).unwrap_or_default(),
            };
            operator
                .call_and_show(ApiCall::with_body(&api::PREVIEW, &source.path_params(), &body), view::render_preview)
                .await
        }
        SourceCommand::Idp(command) => idp::run(operator, command).await,
        SourceCommand::Sync(args) => synchronise(operator, args).await,
        SourceCommand::User(SourceUserCommand::List(source)) | SourceCommand::Users(source) => {
            list_users(operator, &source).await
        }
        SourceCommand::Key(ScimKeyCommand::Create(CreateScimKeyArgs { source, ttl })) => {
            let call = ApiCall::with_body(
                &api::CREATE_KEY,
                &source.path_params(),
                &CreateScimKeyRequest { valid_seconds: ttl.unwrap_or_default() },
            );
            operator
                .call_and_show(call, |created| {
                    render_key_values(created, &[("id", "id"), ("SCIM URL", "scim_url"), ("key", "key")])
                })
                .await
        }
        SourceCommand::Key(ScimKeyCommand::List(source)) => {
            let response = operator.call(ApiCall::new(&api::SHOW, &source.path_params())).await?;
            operator.output.print(&json!({ "keys": array_field(&response, "keys") }), view::render_keys)
        }
        SourceCommand::Key(ScimKeyCommand::Delete(DeleteScimKeyArgs { source, key, confirmation })) => {
            let question = format!("Delete SCIM key {key}? Requests that use it will be rejected.");
            operator.confirm(&confirmation, ApiCall::new(&api::SHOW, &source.path_params()), &question).await?;
            operator
                .delete(ApiCall::new(&api::DELETE_KEY, &[&source.realm, &source.id, &key]), "SCIM key", key.as_str())
                .await
        }
        SourceCommand::Move(args) => move_users(operator, args).await,
        SourceCommand::Lint(RealmArgs { realm }) => lint(operator, &realm).await,
    }
}

async fn lint(operator: &OperatorContext, realm: &str) -> Result<(), CliError> {
    let findings =
        Paginator::new(&operator.admin, "findings", || ApiCall::new(&api::LINT, &[realm])).fetch_all().await?;
    let render_table = |listing: &Value| {
        render_columns(
            &["GROUP", "ATTRIBUTE", "LOOKS LIKE"],
            &extract_rows(listing, "findings", &["group", "attribute", "looks_like"]),
        )
    };
    operator.output.print(&json!({ "findings": findings }), render_table)
}

async fn list_users(operator: &OperatorContext, source: &SourceArgs) -> Result<(), CliError> {
    let users = Paginator::new(&operator.admin, "users", || ApiCall::new(&api::USERS, &source.path_params()))
        .fetch_all()
        .await?;
    let render_table = |listing: &Value| {
        render_columns(
            &["USER NAME", "STATUS", "EXTERNAL ID", "ID"],
            &extract_rows(listing, "users", &["user_name", "status", "external_id", "id"]),
        )
    };
    operator.output.print(&json!({ "users": users }), render_table)
}

/// Starts a synchronisation and waits for its report. The leader runs it, whether or not this command keeps waiting.
async fn synchronise(
    operator: &OperatorContext,
    SyncSourceArgs { source, dry_run, suspend_up_to }: SyncSourceArgs,
) -> Result<(), CliError> {
    let requested = operator
        .call(ApiCall::with_body(&api::SYNC, &source.path_params(), &SyncSourceRequest { dry_run, suspend_up_to }))
        .await?;
    let (report, is_saml) = loop {
        tokio::time::sleep(POLL_INTERVAL).await;
        let current = operator.admin.call_with_retries(|| ApiCall::new(&api::SHOW, &source.path_params())).await?;
        if current.pointer("/sync/answered").and_then(Value::as_u64) >= requested.get("run").and_then(Value::as_u64) {
            break (current.pointer("/sync/last").cloned().unwrap_or_default(), view::is_saml(&current));
        }
    };
    operator.output.print(&report, |report| view::render_sync_report(report, is_saml))?;
    if let Some(waiting) = report.get("waiting").and_then(Value::as_u64).filter(|waiting| *waiting != 0) {
        print_note(&format!(
            "{waiting} users are missing or disabled at the source, too many to suspend without confirmation: \
             pass --suspend-up-to {waiting}"
        ));
    }
    match report.get("fault").and_then(Value::as_str) {
        None | Some("") => Ok(()),
        Some(_) if is_saml => {
            Err(CliError::NotFound(format!("keeping the last valid metadata: {}", format_cell(&report, "fault"))))
        }
        Some(_) => Err(CliError::NotFound(format!(
            "the directory was not read completely, so no user was suspended: {}",
            format_cell(&report, "fault")
        ))),
    }
}

async fn move_users(operator: &OperatorContext, args: MoveUsersArgs) -> Result<(), CliError> {
    let MoveUsersArgs { realm, user, from, to, external_id, confirmation } = args;
    let mut users: Vec<String> = user.iter().map(|user| format_reference(user)).collect();
    if let Some(from) = &from {
        let listing =
            Paginator::new(&operator.admin, "users", || ApiCall::new(&api::USERS, &[&realm, from])).fetch_all().await?;
        users.extend(listing.iter().map(|user_ref| format_cell(user_ref, "id")));
    }
    let label = user.unwrap_or_else(|| pluralise(users.len(), "user"));
    confirmation.confirm(&format!("Move {label} to {to}? They will then sign in through it."))?;
    let body = MoveUserRequest { to, external_id: external_id.unwrap_or_default() };
    for user_ref in &users {
        operator.admin.call_with_retries(|| ApiCall::with_body(&api::MOVE, &[&realm, user_ref], &body)).await?;
    }
    operator.output.print(&json!({ "moved": users.len() }), |_| format!("{label} moved to {}\n", body.to))
}
