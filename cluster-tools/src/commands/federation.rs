//! `woadctl federation`: checks a realm's SAML and OpenID Federation metadata, and rolls its keys over.

use std::fmt::Write as _;
use std::path::PathBuf;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Secret;
use woad_admin_api::federation::{self as api, AddFederationKeyRequest, SelectFederationKeyRequest};

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::input;
use crate::output::print_note;
use crate::table::{array_field, extract_rows, format_cell, is_true, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum FederationCommand {
    /// List what the realm's own metadata lacks for a federation, and the SAML certificates and applications that need
    /// attention.
    Check(CheckArgs),
    /// Manage the keys by which federations and SAML applications know the realm.
    #[command(subcommand)]
    Key(FederationKeyCommand),
    /// Inspect the rejected messages from SAML identity providers.
    #[command(subcommand)]
    Rejection(RejectionCommand),
}

#[derive(Subcommand)]
pub(crate) enum FederationKeyCommand {
    /// List the keys of all entities.
    List(RealmArgs),
    /// Show an entity's certificates and fingerprints, or its public keys.
    Show(EntityArgs),
    /// Publish a new key beside the active one. This is the first step of a rollover.
    Add(AddKeyArgs),
    /// Start signing with the next key, once the other parties have it.
    Promote(SelectKeyArgs),
    /// Delete the previous key, once the other parties no longer use it.
    Retire(SelectKeyArgs),
}

#[derive(Subcommand)]
pub(crate) enum RejectionCommand {
    /// List the last week's rejections, with the identity provider and the reason.
    List(RealmArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CheckArgs {
    /// Realm ID.
    realm: String,
    /// Check only this entity's metadata: saml-idp, saml-sp:SOURCE or openid-federation.
    #[arg(long, value_name = "ENTITY")]
    entity: Option<String>,
}

#[derive(Args)]
pub(crate) struct EntityArgs {
    /// Realm ID.
    realm: String,
    /// saml-idp (towards applications), saml-sp:SOURCE (towards a source's identity providers) or openid-federation.
    entity: String,
}

#[derive(Args)]
pub(crate) struct AddKeyArgs {
    #[command(flatten)]
    target: EntityArgs,
    /// File with an RSA key and its certificate in PEM, for a SAML entity; - for standard input. Default: generate one.
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
}

#[derive(Args)]
pub(crate) struct SelectKeyArgs {
    #[command(flatten)]
    target: EntityArgs,
    /// Key ID. It is needed only to promote the previous key again, or to retire the next one.
    #[arg(long, value_name = "ID", allow_hyphen_values = true)]
    key: Option<String>,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

impl EntityArgs {
    fn path_params(&self) -> [&str; 2] {
        [&self.realm, &self.entity]
    }
}

fn render_keys(response: &Value) -> String {
    let rows = extract_rows(response, "keys", &["entity", "id", "state", "expires_ms", "changed_ms"]);
    render_columns(&["ENTITY", "KEY", "STATE", "EXPIRES", "LAST STEP"], &rows)
}

fn render_key_details(response: &Value) -> String {
    let fields = [
        ("key", "id"),
        ("state", "state"),
        ("expires", "expires_ms"),
        ("SHA-256", "sha256_fingerprint"),
        ("SHA-1", "sha1_fingerprint"),
    ];
    let render_key = |key: &Value| {
        let public_part = match (key.get("certificate").and_then(Value::as_str), key.get("jwk")) {
            (Some(pem), _) => pem.to_owned(),
            (None, jwk) => format!("{}\n", jwk.unwrap_or(&Value::Null)),
        };
        render_key_values(key, &fields) + &public_part
    };
    array_field(response, "keys").iter().map(render_key).collect::<Vec<_>>().join("\n")
}

/// Returns the command that fills a gap in an entity's metadata.
fn describe_remedy(entity: &str, gap: &Value) -> String {
    let option = match format_cell(gap, "setting").as_str() {
        "issuer" => return "use a realm with an https issuer".to_owned(),
        "logo" => "logo-file".to_owned(),
        other => other.replace('_', "-"),
    };
    match entity.strip_prefix("saml-sp:").filter(|_| is_true(gap, "is_source_setting")) {
        Some(source) => format!("woadctl source update {source} --{option}"),
        None => format!("woadctl realm update --{option}"),
    }
}

fn describe_problem(problem: &Value) -> String {
    let subject = problem
        .get("client_id")
        .and_then(Value::as_str)
        .map(|_| format!("client {}", format_cell(problem, "client_id")));
    let details = [
        ("certificate_expires_ms", "its certificate expires "),
        ("refresh_error", "its metadata could not be refreshed: "),
    ];
    let details = details
        .into_iter()
        .filter(|(field, _)| problem.get(field).is_some_and(|value| !value.is_null() && value != ""));
    let details: Vec<String> = details.map(|(field, text)| format!("{text}{}", format_cell(problem, field))).collect();
    format!("{}: {}\n", subject.as_deref().unwrap_or("saml-idp"), details.join("; "))
}

fn render_check(response: &Value) -> String {
    let mut out = String::new();
    for entity in array_field(response, "entities") {
        let name = format_cell(entity, "entity");
        let build_row = |gap: &Value| {
            let need = if is_true(gap, "required") { "required" } else { "recommended" };
            vec![format_cell(gap, "missing"), need.to_owned(), format_cell(gap, "profile"), describe_remedy(&name, gap)]
        };
        let rows: Vec<_> = array_field(entity, "gaps").iter().map(build_row).collect();
        let gaps = if rows.is_empty() {
            "nothing is missing\n".to_owned()
        } else {
            render_columns(&["MISSING", "NEED", "PROFILE", "REMEDY"], &rows)
        };
        // Writing to a string cannot fail.
        let _ = writeln!(out, "{name}: {}\n{gaps}", format_cell(entity, "metadata_url"));
    }
    out.extend(array_field(response, "problems").iter().map(describe_problem));
    out
}

/// Returns the entries of a list that belong to an entity.
fn select_entity(response: &Value, list: &str, entity: &str) -> Result<Vec<Value>, CliError> {
    let entries =
        array_field(response, list).iter().filter(|entry| format_cell(entry, "entity").eq_ignore_ascii_case(entity));
    let missing =
        || CliError::NotFound(format!("the realm has no {list} named {entity}: see woadctl federation check"));
    Some(entries.cloned().collect::<Vec<_>>()).filter(|entries| !entries.is_empty()).ok_or_else(missing)
}

async fn check(operator: &OperatorContext, CheckArgs { realm, entity }: CheckArgs) -> Result<(), CliError> {
    let mut response = operator.call(ApiCall::new(&api::CHECK, &[&realm])).await?;
    if let Some(entity) = entity {
        response = json!({ "entities": select_entity(&response, "entities", &entity)?, "problems": [] });
    }
    operator.output.print(&response, render_check)?;
    let gaps = array_field(&response, "entities").iter().flat_map(|entity| array_field(entity, "gaps"));
    match gaps.filter(|gap| is_true(gap, "required")).count() + array_field(&response, "problems").len() {
        0 => Ok(()),
        count => Err(CliError::Findings(count)),
    }
}

async fn run_key_command(operator: &OperatorContext, command: FederationKeyCommand) -> Result<(), CliError> {
    let (endpoint, question, SelectKeyArgs { target, key, confirmation }) = match command {
        FederationKeyCommand::List(RealmArgs { realm }) => {
            return operator.call_and_show(ApiCall::new(&api::KEYS, &[&realm]), render_keys).await;
        }
        FederationKeyCommand::Show(EntityArgs { realm, entity }) => {
            let response = operator.call(ApiCall::new(&api::KEYS, &[&realm])).await?;
            let missing = |_| {
                CliError::NotFound(format!(
                    "{entity} does not exist or has no key yet: see woadctl federation key list"
                ))
            };
            return operator.output.print(
                &json!({ "keys": select_entity(&response, "keys", &entity).map_err(missing)? }),
                render_key_details,
            );
        }
        FederationKeyCommand::Add(AddKeyArgs { target, key_file }) => {
            let pem = key_file.map(|path| input::read_text(&path)).transpose()?.map(Secret);
            let response = operator
                .call(ApiCall::with_body(&api::ADD_KEY, &target.path_params(), &AddFederationKeyRequest { pem }))
                .await?;
            operator.output.print(&response, render_keys)?;
            if array_field(&response, "keys").len() > 1 {
                print_note(
                    "give the new metadata to the other parties; once they all have it, run woadctl federation key promote",
                );
            }
            return Ok(());
        }
        FederationKeyCommand::Promote(args) => {
            (&api::PROMOTE_KEY, "Sign with the other key? Parties that do not have it yet will reject sign-ins.", args)
        }
        FederationKeyCommand::Retire(args) => (
            &api::RETIRE_KEY,
            "Delete the key for good? Parties that still encrypt for it can no longer sign users in.",
            args,
        ),
    };
    confirmation.confirm(question)?;
    operator
        .call_and_show(
            ApiCall::with_body(endpoint, &target.path_params(), &SelectFederationKeyRequest { key }),
            render_keys,
        )
        .await
}

pub(super) fn render_rejections(response: &Value) -> String {
    let rows = extract_rows(response, "rejections", &["last_ms", "count", "source", "idp", "reason"]);
    render_columns(&["LAST", "COUNT", "SOURCE", "IDENTITY PROVIDER", "REASON"], &rows)
}

pub(crate) async fn run(operator: &OperatorContext, command: FederationCommand) -> Result<(), CliError> {
    match command {
        FederationCommand::Check(args) => check(operator, args).await,
        FederationCommand::Key(command) => run_key_command(operator, command).await,
        FederationCommand::Rejection(RejectionCommand::List(RealmArgs { realm })) => {
            operator.call_and_show(ApiCall::new(&api::REJECTIONS, &[&realm]), render_rejections).await
        }
    }
}
