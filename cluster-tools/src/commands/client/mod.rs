//! `woadctl client`: manages OAuth and SAML clients.

mod fields;
mod logo;
mod lookup;

use std::fmt::Write as _;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::JsonObject;
use woad_admin_api::client::{
    CREATE, ClientTemplate, CreateClientRequest, DELETE, DISABLE, ENABLE, LIST, REVOKE_OLD_SECRET, ROTATE_SECRET,
    RotateSecretRequest, SHOW, UPDATE, find_warning,
};
use woad_admin_api::duration::parse_seconds;

use super::declared_fields::{ClientFields, field_labels};
use super::idempotency::IdempotencyArgs;
use super::search::SearchListArgs;
use super::{OperatorContext, empty_update_error};
use crate::admin::{ApiCall, Paginator};
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{self, extract_rows, format_cell, render_columns};
use fields::ClientFieldArgs;
pub(super) use fields::read_public_keys;
pub(super) use lookup::resolve_client_id;

#[derive(Subcommand)]
pub(crate) enum ClientCommand {
    /// Create a client. Its secret is shown only once.
    Create(CreateClientArgs),
    /// List the clients of a realm.
    List(SearchListArgs),
    /// Show a client, without its secret.
    Show(ClientArgs),
    /// Update the given fields of a client.
    Update(UpdateClientArgs),
    /// Suspend a client. Its access tokens become invalid on every node; its refresh tokens are kept until it is
    /// resumed.
    #[command(alias = "disable")]
    Suspend(ClientArgs),
    /// Resume a suspended client.
    #[command(aliases = ["enable", "restore"])]
    Resume(ClientArgs),
    /// Delete a client. Its tokens become invalid on every node.
    Delete(ConfirmedClientArgs),
    /// Generate a new client secret, shown only once. The old secret stops working, unless you pass --keep-old.
    RotateSecret(RotateSecretArgs),
    /// Revoke the old secret that rotate-secret --keep-old has kept.
    RevokeOldSecret(ConfirmedClientArgs),
    /// Manage the logo that pages show beside the name of a client.
    #[command(subcommand)]
    Logo(logo::LogoCommand),
}

#[derive(Args)]
pub(crate) struct ClientArgs {
    /// Realm ID.
    realm: String,
    /// Client ID, or a unique client name.
    client: String,
}

impl ClientArgs {
    /// Sends a request for the client. If no client has this ID, sends it again for the client with this name.
    async fn call(
        &self,
        operator: &OperatorContext,
        build_call: impl Fn(&[&str]) -> ApiCall,
    ) -> Result<Value, CliError> {
        match operator.call(build_call(&[&self.realm, &self.client])).await {
            Err(failure) if failure.is_kind("no-such-client") => {
                let id = lookup::find_id_by_name(operator, &self.realm, &self.client, failure).await?;
                operator.call(build_call(&[&self.realm, &id])).await
            }
            response => response,
        }
    }

    /// Sends a request for the client and prints the response.
    async fn call_and_show(
        &self,
        operator: &OperatorContext,
        build_call: impl Fn(&[&str]) -> ApiCall,
    ) -> Result<(), CliError> {
        operator.output.print(&self.call(operator, build_call).await?, render_client)
    }

    /// Checks that the client exists, then asks for confirmation. `question` receives the client's ID and name.
    async fn confirm(
        &self,
        operator: &OperatorContext,
        confirmation: &ConfirmationArgs,
        question: impl FnOnce(&str) -> String,
    ) -> Result<(), CliError> {
        if confirmation.yes {
            return Ok(());
        }
        let client = self.call(operator, |parts| ApiCall::new(&SHOW, parts)).await?;
        let id = format_cell(&client, "client_id");
        let name = format_cell(&client, "client_name");
        confirmation.confirm(&question(&if name == "-" { id } else { format!("{id} ({name})") }))
    }
}

#[derive(Args)]
pub(crate) struct CreateClientArgs {
    /// Realm ID.
    realm: String,
    /// Client ID. Default: a generated UUID.
    #[arg(long, value_name = "ID")]
    id: Option<String>,
    /// Application type, which sets defaults that other options override.
    #[arg(long, value_enum, value_name = "KIND", conflicts_with = "metadata_document")]
    template: Option<ClientTemplate>,
    #[command(flatten)]
    fields: ClientFieldArgs,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateClientArgs {
    #[command(flatten)]
    client: ClientArgs,
    #[command(flatten)]
    fields: ClientFieldArgs,
}

#[derive(Args)]
pub(crate) struct ConfirmedClientArgs {
    #[command(flatten)]
    client: ClientArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

#[derive(Args)]
pub(crate) struct RotateSecretArgs {
    #[command(flatten)]
    client: ClientArgs,
    /// Also revoke the tokens issued so far. Use this if the secret has leaked.
    #[arg(long, alias = "end-tokens")]
    revoke_tokens: bool,
    /// Keep the old secret valid for this long, such as 7d; at most 90d.
    #[arg(long, value_name = "DURATION", value_parser = parse_seconds, conflicts_with = "revoke_tokens")]
    keep_old: Option<u32>,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// The fields shown before those that `woad_settings` declares.
const LEADING_FIELDS: [(&str, &str); 18] = [
    ("id", "client_id"),
    ("name", "client_name"),
    ("active", "active"),
    ("grant types", "grant_types"),
    ("authentication", "token_endpoint_auth_method"),
    ("keys", "jwk"),
    ("JWKS URI", "jwks_uri"),
    ("assertion algorithm", "token_endpoint_auth_signing_alg"),
    ("certificate subject", "tls_client_auth_subject_dn"),
    ("certificate host", "tls_client_auth_san_dns"),
    ("certificate URI", "tls_client_auth_san_uri"),
    ("certificate IP address", "tls_client_auth_san_ip"),
    ("certificate email", "tls_client_auth_san_email"),
    ("scope", "scope"),
    ("PKCE", "code_challenge_method"),
    ("ID token algorithm", "id_token_signed_response_alg"),
    ("userinfo algorithm", "userinfo_signed_response_alg"),
    ("contacts", "contacts"),
];
/// The fields shown after those that `woad_settings` declares.
const TRAILING_FIELDS: [(&str, &str); 28] = [
    ("logo hash", "logo_hash"),
    ("SAML entity ID", "saml_entity_id"),
    ("SAML ACS URL", "saml_acs_url"),
    ("SAML metadata URL", "saml_metadata_url"),
    ("SAML name ID", "saml_name_id"),
    ("SAML attributes", "saml_attributes"),
    ("SAML encrypted", "saml_encrypt"),
    ("SAML context is a minimum", "saml_minimum_context"),
    ("SAML logout URI", "saml_logout_uri"),
    ("SAML certificates", "saml_certificates"),
    ("trust anchor", "trust_anchor"),
    ("trust chain expires", "trust_chain_ends_ms"),
    ("metadata document fetched", "document_fetched_ms"),
    ("metadata document error", "document_error"),
    ("metadata document note", "document_note"),
    ("dynamically registered", "dynamically_registered"),
    ("registered by", "registered_by"),
    ("owners", "owners"),
    ("blocked owners", "blocked_owners"),
    ("created", "created_at"),
    ("last used", "last_used"),
    ("secret created", "secret_created_ms"),
    ("secret last used", "secret_last_used_ms"),
    ("old secret expires", "old_secret_expires_ms"),
    ("old secret last used", "old_secret_last_used_ms"),
    ("deleted if unused until", "unused_until_ms"),
    ("status changed by", "status_changed_by"),
    ("warnings", "warnings"),
];

fn render_client(client: &Value) -> String {
    let fields: Vec<_> =
        LEADING_FIELDS.into_iter().chain(field_labels::<ClientFields>()).chain(TRAILING_FIELDS).collect();
    let warnings: Vec<_> = table::array_field(client, "warnings").iter().filter_map(Value::as_str).collect();
    let mut client = client.clone();
    if let Some(field) = client.get_mut("warnings") {
        *field = warnings.join("; ").into();
    }
    table::render_key_values(&client, &fields)
}

/// Renders a new client, followed by its secret.
fn render_created(response: &Value) -> String {
    let mut out = render_client(response.get("client").unwrap_or(&Value::Null));
    for (label, name) in [("secret", "client_secret"), ("note", "note")] {
        if response.get(name).is_some() {
            // Writing to a string cannot fail.
            let _ = write!(out, "\n{label}: {}\n", format_cell(response, name));
        }
    }
    out
}

fn warn_about_access(client: &Value) {
    if let Some(warning) = client.as_object().and_then(|fields| find_warning(&format_cell(client, "client_id"), fields))
    {
        print_note(&format!("Warning: {warning}"));
    }
}

fn warn_about_secret() {
    print_note("the secret is shown only once; the cluster stores only what is needed to verify it");
}

pub(crate) async fn run(operator: &OperatorContext, command: ClientCommand) -> Result<(), CliError> {
    match command {
        ClientCommand::Create(args) => create(operator, args).await,
        ClientCommand::List(args) => list(operator, &args).await,
        ClientCommand::Show(client) => client.call_and_show(operator, |parts| ApiCall::new(&SHOW, parts)).await,
        ClientCommand::Update(args) => {
            let fields = args.fields.read_fields()?;
            if fields.is_empty() {
                return Err(empty_update_error("client update"));
            }
            let response =
                args.client.call(operator, |parts| ApiCall::with_fields(&UPDATE, parts, fields.clone())).await?;
            operator.output.print(&response, render_client)?;
            warn_about_access(&response);
            if let Some(hint) = args.fields.update_hint(&response) {
                print_note(&hint);
            }
            Ok(())
        }
        ClientCommand::Suspend(client) => client.call_and_show(operator, |parts| ApiCall::new(&DISABLE, parts)).await,
        ClientCommand::Resume(client) => client.call_and_show(operator, |parts| ApiCall::new(&ENABLE, parts)).await,
        ClientCommand::Delete(args) => delete(operator, &args).await,
        ClientCommand::RotateSecret(args) => rotate_secret(operator, &args).await,
        ClientCommand::RevokeOldSecret(args) => revoke_old_secret(operator, &args).await,
        ClientCommand::Logo(command) => logo::run(operator, command).await,
    }
}

async fn create(operator: &OperatorContext, args: CreateClientArgs) -> Result<(), CliError> {
    let mut fields = args.fields.read_fields()?;
    if let Some(method) = args.fields.implied_auth_method() {
        fields.entry("token_endpoint_auth_method").or_insert_with(|| json!(method));
    }
    let document_id = fields.get("metadata_document").map(parse_document_id).transpose()?;
    if document_id.is_none() && !fields.contains_key("client_name") {
        return Err(CliError::Usage(
            "a client needs a name: pass --name TEXT, or set client_name in the --file".to_owned(),
        ));
    }
    if args.template.is_none() && document_id.is_none() && !fields.keys().any(|name| name.starts_with("saml_")) {
        // A client without grant types can do nothing, so the default is the one that needs no user.
        fields.entry("grant_types").or_insert_with(|| json!(["client_credentials"]));
    }
    let body =
        CreateClientRequest { client_id: args.id.or(document_id), template: args.template, client: JsonObject(fields) };
    let call = ApiCall::with_body(&CREATE, &[&args.realm], &body).with_idempotency_key(args.idempotency.key());
    let response = operator.call(call).await.map_err(|failure| args.idempotency.add_retry_hint(failure))?;
    operator.output.print(&response, render_created)?;
    warn_about_access(response.get("client").unwrap_or(&Value::Null));
    for warning in table::array_field(&response, "warnings").iter().filter_map(Value::as_str) {
        print_note(&format!("Warning: {}", table::sanitise_text(warning)));
    }
    if response.get("client_secret").is_some() {
        warn_about_secret();
    }
    Ok(())
}

/// Returns the client ID in the text of a metadata document.
fn parse_document_id(text: &Value) -> Result<String, CliError> {
    let text = text.as_str().map(|text| text.trim_start_matches('\u{feff}'));
    let document = text.and_then(|text| serde_json::from_str::<Value>(text).ok()).unwrap_or_default();
    let id = document.get("client_id").and_then(Value::as_str).map(str::to_owned);
    id.ok_or_else(|| CliError::Usage("the metadata document must be a JSON object with a client_id".to_owned()))
}

async fn list(operator: &OperatorContext, args: &SearchListArgs) -> Result<(), CliError> {
    let clients =
        Paginator::new(&operator.admin, "clients", || ApiCall::new(&LIST, &[&args.realm])).fetch_all().await?;
    let matched =
        args.search.apply(clients, &["client_name", "client_id", "client_description", "forward_auth_origins"]);
    operator.output.print(&matched.to_json("clients"), |response| {
        let mut keys = vec!["client_id", "client_name", "active", "grant_types"];
        let mut headings = vec!["ID", "NAME", "ACTIVE", "GRANT TYPES"];
        if operator.output.is_wide() {
            keys.extend(["scope", "redirect_uris", "created_at", "last_used"]);
            headings.extend(["SCOPE", "REDIRECT URIS", "CREATED", "LAST USED"]);
        }
        render_columns(&headings, &extract_rows(response, "clients", &keys))
    })?;
    matched.note_next_page("clients");
    Ok(())
}

async fn delete(operator: &OperatorContext, args: &ConfirmedClientArgs) -> Result<(), CliError> {
    let client = &args.client;
    let hooks = super::hook::list_for_client(operator, &client.realm, &client.client).await.join(", ");
    let format_prompt = |name: &str| {
        let effect =
            if hooks.is_empty() { String::new() } else { format!(" It is removed from these hooks: {hooks}.") };
        let parts = "tokens, roles, custom claims and sign-in rules";
        format!("Delete client {name} of realm {} with all its {parts}?{effect}", client.realm)
    };
    client.confirm(operator, &args.confirmation, format_prompt).await?;
    client.call(operator, |parts| ApiCall::new(&DELETE, parts)).await?;
    if !hooks.is_empty() {
        print_note(&format!(
            "Warning: the client was removed from these hooks, which a new client with its ID does not inherit: {hooks}"
        ));
    }
    operator.report_deleted("client", client.client.as_str())
}

async fn rotate_secret(operator: &OperatorContext, args: &RotateSecretArgs) -> Result<(), CliError> {
    let is_repeated = args.keep_old.is_some()
        && args.client.call(operator, |parts| ApiCall::new(&SHOW, parts)).await?.get("old_secret_expires_ms").is_some();
    let effect = if is_repeated {
        "It already has two secrets, and the newer one will stop working"
    } else if args.keep_old.is_some() {
        "The old secret stays valid for now"
    } else {
        "The old secret will stop working"
    };
    let format_prompt = |name: &str| format!("Replace the secret of client {name}? {effect}.");
    args.client.confirm(operator, &args.confirmation, format_prompt).await?;
    let body = RotateSecretRequest { end_tokens: Some(args.revoke_tokens), keep_old_seconds: args.keep_old };
    let response = args.client.call(operator, |parts| ApiCall::with_body(&ROTATE_SECRET, parts, &body)).await?;
    operator.output.print(&response, |response| format!("{}\n", format_cell(response, "client_secret")))?;
    warn_about_secret();
    if is_repeated {
        print_note("Warning: the secret from the unfinished rotation was revoked");
    }
    if response.get("old_secret_expires_ms").is_some() {
        print_note(&format!("the old secret works until {}", format_cell(&response, "old_secret_expires_ms")));
    }
    Ok(())
}

async fn revoke_old_secret(operator: &OperatorContext, args: &ConfirmedClientArgs) -> Result<(), CliError> {
    args.client
        .confirm(operator, &args.confirmation, |name| format!("Revoke the old secret of client {name}?"))
        .await?;
    args.client.call(operator, |parts| ApiCall::new(&REVOKE_OLD_SECRET, parts)).await?;
    args.client.call_and_show(operator, |parts| ApiCall::new(&SHOW, parts)).await
}
