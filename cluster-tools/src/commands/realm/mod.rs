//! `woadctl realm`: manages realms.

mod deletion;
mod issuer;
mod restore;

use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::JsonObject;
use woad_admin_api::realm::{
    ALGORITHM_SETTINGS, CREATE, CreateRealmRequest, LIST, SHOW, UPDATE, UpdateRealmRequest, find_algorithm_warning,
};

use super::declared_fields::{DeclaredArgs, RealmSettings, field_labels};
use super::idempotency::IdempotencyArgs;
use super::{OperatorContext, empty_update_error};
use crate::admin::{AdminClient, ApiCall};
use crate::connection::ConnectionArgs;
use crate::error::CliError;
use crate::input;
use crate::output::print_note;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum RealmCommand {
    /// Create a realm with its first signing keys.
    Create(CreateRealmArgs),
    /// List all realms, the deleted ones with their purge times, and running restores.
    List,
    /// Show a realm with its settings.
    Show(ShowRealmArgs),
    /// Update a realm's name, host names, logo and settings. Its ID cannot be changed.
    Update(UpdateRealmArgs),
    /// Change a realm's issuer, after listing what depends on it. The old one is accepted until its tokens expire.
    SetIssuer(issuer::SetIssuerArgs),
    /// Stop accepting a previous issuer before its time.
    RetireIssuer(issuer::RetireIssuerArgs),
    /// Delete a realm. It stops serving immediately, and can be recovered until it is purged.
    Delete(deletion::DeleteRealmArgs),
    /// Put a deleted realm back into service.
    Recover(deletion::RecoverRealmArgs),
    /// Permanently remove a deleted realm's data now.
    Purge(deletion::PurgeRealmArgs),
    /// Cancel a restore of one realm (woad restore --realm) before it replaces any data.
    CancelRestore(restore::CancelRestoreArgs),
}

#[derive(Args)]
pub(crate) struct ShowRealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateRealmArgs {
    /// Realm ID: lower-case letters, digits and inner hyphens.
    id: String,
    /// Issuer URL, published exactly as given: https, optionally with a path such as /realms/x.
    #[arg(long, value_name = "URL")]
    issuer: String,
    /// Host name that serves the realm; can be repeated. Default: the issuer's host.
    #[arg(long = "host", value_name = "HOST[:PORT]")]
    hosts: Vec<String>,
    /// Display name of the realm.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    display_name: String,
    #[command(flatten)]
    settings: DeclaredArgs<RealmSettings>,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateRealmArgs {
    /// Realm ID.
    realm: String,
    /// Display name of the realm.
    #[arg(long, value_name = "TEXT")]
    display_name: Option<String>,
    /// Host name that serves the realm; can be repeated. Replaces all existing host names, so include the issuer's.
    #[arg(long = "host", value_name = "HOST[:PORT]")]
    hosts: Vec<String>,
    /// PNG logo for the sign-in page.
    #[arg(long, value_name = "FILE")]
    logo_file: Option<PathBuf>,
    /// Remove the logo.
    #[arg(long, conflicts_with = "logo_file")]
    no_logo: bool,
    #[command(flatten)]
    settings: DeclaredArgs<RealmSettings>,
}

const FIELDS: [(&str, &str); 5] =
    [("id", "id"), ("issuer", "issuer"), ("hosts", "hosts"), ("name", "display_name"), ("created", "created_ms")];

fn render_realm(realm: &Value) -> String {
    let settings = realm.get("settings").unwrap_or(&Value::Null);
    let labels: Vec<_> = field_labels::<RealmSettings>().collect();
    let previous = issuer::render_previous(realm);
    format!("{}{previous}\n{}", render_key_values(realm, &FIELDS), render_key_values(settings, &labels))
}

/// Returns the ID of the login's realm or else of the only realm, for a command that specifies none.
pub(crate) async fn find_only_realm(connection: &ConnectionArgs) -> Result<String, CliError> {
    let admin = AdminClient::new(connection)?;
    if let Some(realm) = admin.login_realm() {
        return Ok(realm.to_owned());
    }
    let response = admin.call(ApiCall::new(&LIST, &[])).await?;
    let ids: Vec<String> = array_field(&response, "realms").iter().map(|realm| format_cell(realm, "id")).collect();
    match ids.as_slice() {
        [only] => Ok(only.clone()),
        [] if !array_field(&response, "restoring").is_empty() => {
            Err(CliError::Usage("the realm is being restored; woadctl realm list shows the progress".to_owned()))
        }
        [] if !array_field(&response, "deleted").is_empty() => {
            Err(CliError::Usage("every realm is deleted; woadctl realm recover ID recovers one".to_owned()))
        }
        [] => Err(CliError::Usage("there is no realm yet; woadctl realm create creates one".to_owned())),
        [first, ..] => {
            let id_list = ids.join(", ");
            Err(CliError::Usage(format!(
                "there are several realms: {id_list}. Pass --realm {first}, or set WOAD_REALM={first}"
            )))
        }
    }
}

pub(crate) async fn run(operator: &OperatorContext, command: RealmCommand) -> Result<(), CliError> {
    match command {
        RealmCommand::Create(args) => create(operator, args).await,
        RealmCommand::List => {
            let render_table = |response: &Value| {
                let rows = extract_rows(response, "realms", &["id", "issuer", "hosts", "created_ms"]);
                render_columns(&["ID", "ISSUER", "HOSTS", "CREATED"], &rows)
                    + &deletion::render_deleted(response)
                    + &restore::render_restoring(response)
            };
            operator.call_and_show(ApiCall::new(&LIST, &[]), render_table).await
        }
        RealmCommand::Show(args) => operator.call_and_show(ApiCall::new(&SHOW, &[&args.realm]), render_realm).await,
        RealmCommand::Update(args) => update(operator, args).await,
        RealmCommand::SetIssuer(args) => issuer::set(operator, args).await,
        RealmCommand::RetireIssuer(args) => issuer::retire(operator, args).await,
        RealmCommand::Delete(args) => deletion::delete(operator, args).await,
        RealmCommand::Recover(args) => deletion::recover(operator, args).await,
        RealmCommand::Purge(args) => deletion::purge(operator, args).await,
        RealmCommand::CancelRestore(args) => restore::cancel(operator, args).await,
    }
}

async fn create(operator: &OperatorContext, args: CreateRealmArgs) -> Result<(), CliError> {
    let CreateRealmArgs { id, issuer, hosts, display_name, settings, idempotency } = args;
    let realm = CreateRealmRequest { id, issuer, hosts, display_name, settings: JsonObject(settings.values) };
    let call = ApiCall::with_body(&CREATE, &[], &realm).with_idempotency_key(idempotency.key());
    operator.call_and_show(call, render_realm).await.map_err(|failure| idempotency.add_retry_hint(failure))
}

async fn update(operator: &OperatorContext, args: UpdateRealmArgs) -> Result<(), CliError> {
    let logo_png = match &args.logo_file {
        Some(path) => Some(input::read_logo(path)?),
        None => args.no_logo.then(String::new),
    };
    let affects_signing = ALGORITHM_SETTINGS.iter().any(|name| args.settings.values.contains_key(*name));
    let settings = Some(JsonObject(args.settings.values)).filter(|settings| !settings.0.is_empty());
    let hosts = (!args.hosts.is_empty()).then_some(args.hosts);
    let body = UpdateRealmRequest { display_name: args.display_name, hosts, logo_png, settings };
    if input::merge_fields(None, &body)?.is_empty() {
        return Err(empty_update_error("realm update"));
    }
    let realm = operator.call(ApiCall::with_body(&UPDATE, &[&args.realm], &body)).await?;
    operator.output.print(&realm, render_realm)?;
    if affects_signing {
        warn_about_wlcg_algorithm(&args.realm, realm.get("settings").unwrap_or(&Value::Null));
    }
    Ok(())
}

/// The algorithm is not switched, because other services may have been configured for the current one (ADR 0034).
fn warn_about_wlcg_algorithm(realm: &str, settings: &Value) {
    if let Some(warning) = settings.as_object().and_then(find_algorithm_warning) {
        print_note(&format!(
            "Warning: {warning}. To switch, run: woadctl realm update {realm} --access-token-alg RS256"
        ));
    }
}
