//! `woadctl client`: manages OAuth and SAML clients.

mod fields;
mod named;

use std::fmt::Write as _;

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::Object;
use woad_admin_api::client::{
    CREATE, CreateClient, DELETE, DISABLE, ENABLE, LIST, ROTATE_SECRET, RotateSecret, SHOW, Template, UPDATE,
};

use super::declared::{ClientFields, labels};
use super::idempotency::IdempotencyArgs;
use super::search::ListArgs;
use super::{Operator, idle};
use crate::admin::{Call, Pages};
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::note;
use crate::table::{self, cell, columns, rows};
use fields::FieldArgs;
pub(super) use named::find_client;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a client. Its secret is shown only once.
    Create(CreateArgs),
    /// List the clients of a realm.
    List(ListArgs),
    /// Show a client, without its secret.
    Show(ClientArgs),
    /// Update the given fields of a client.
    Update(UpdateArgs),
    /// Suspend a client. Its access tokens become invalid on every node; its refresh tokens are kept until it is
    /// resumed.
    #[command(alias = "disable")]
    Suspend(ClientArgs),
    /// Resume a suspended client.
    #[command(aliases = ["enable", "restore"])]
    Resume(ClientArgs),
    /// Delete a client. Its tokens become invalid on every node.
    Delete(DeleteArgs),
    /// Generate a new client secret, shown only once. The old secret stops working.
    RotateSecret(RotateSecretArgs),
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
    async fn call(&self, operator: &Operator, about: impl Fn(&[&str]) -> Call) -> Result<Value, Failure> {
        match operator.call(about(&[&self.realm, &self.client])).await {
            Err(failure) if failure.is_kind("no-such-client") => {
                let id = named::by_name(operator, &self.realm, &self.client, failure).await?;
                operator.call(about(&[&self.realm, &id])).await
            }
            answer => answer,
        }
    }

    /// Sends a request for the client and prints the response.
    async fn tell(&self, operator: &Operator, about: impl Fn(&[&str]) -> Call) -> Result<(), Failure> {
        operator.output.show(&self.call(operator, about).await?, table)
    }

    /// Checks that the client exists, then asks for confirmation. `question` receives the client's ID and name.
    async fn confirm(
        &self,
        operator: &Operator,
        confirmation: &Confirmation,
        question: impl FnOnce(&str) -> String,
    ) -> Result<(), Failure> {
        if confirmation.yes {
            return Ok(());
        }
        let client = self.call(operator, |parts| Call::ask(&SHOW, parts)).await?;
        let (id, name) = (cell(&client, "client_id"), cell(&client, "client_name"));
        confirmation.ask(&question(&if name == "-" { id } else { format!("{id} ({name})") }))
    }
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// Realm ID.
    realm: String,
    /// Client ID. Default: a generated UUID.
    #[arg(long, value_name = "ID")]
    id: Option<String>,
    /// Application type, which sets defaults that other options override.
    #[arg(long, value_enum, value_name = "KIND")]
    template: Option<Template>,
    #[command(flatten)]
    fields: FieldArgs,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    #[command(flatten)]
    client: ClientArgs,
    #[command(flatten)]
    fields: FieldArgs,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    client: ClientArgs,
    #[command(flatten)]
    confirmation: Confirmation,
}

#[derive(Args)]
pub(crate) struct RotateSecretArgs {
    #[command(flatten)]
    client: ClientArgs,
    /// Also revoke the tokens issued so far. Use this if the secret has leaked.
    #[arg(long)]
    end_tokens: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// The fields shown before those that `woad_settings` declares.
const FIRST: [(&str, &str); 18] = [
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
const LAST: [(&str, &str); 16] = [
    ("SAML entity ID", "saml_entity_id"),
    ("SAML name ID", "saml_name_id"),
    ("SAML attributes", "saml_attributes"),
    ("SAML encrypted", "saml_encrypt"),
    ("SAML logout URI", "saml_logout_uri"),
    ("SAML certificates", "saml_certificates"),
    ("trust anchor", "trust_anchor"),
    ("trust chain expires", "trust_chain_ends_ms"),
    ("dynamically registered", "dynamically_registered"),
    ("registered by", "registered_by"),
    ("owners", "owners"),
    ("blocked owners", "blocked_owners"),
    ("created", "created_at"),
    ("last used", "last_used"),
    ("deleted if unused until", "unused_until_ms"),
    ("status changed by", "status_changed_by"),
];

fn table(client: &Value) -> String {
    let all: Vec<_> = FIRST.into_iter().chain(labels::<ClientFields>()).chain(LAST).collect();
    table::fields(client, &all)
}

/// Renders a new client, followed by its secret.
fn created(answer: &Value) -> String {
    let mut out = table(answer.get("client").unwrap_or(&Value::Null));
    for (label, name) in [("secret", "client_secret"), ("note", "note")] {
        if answer.get(name).is_some() {
            // Writing to a string cannot fail.
            let _ = write!(out, "\n{label}: {}\n", cell(answer, name));
        }
    }
    out
}

fn warn_of_secret() {
    note("the secret is shown only once; the cluster stores only what is needed to verify it");
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(args) => create(operator, args).await,
        Command::List(args) => list(operator, &args).await,
        Command::Show(client) => client.tell(operator, |parts| Call::ask(&SHOW, parts)).await,
        Command::Update(args) => {
            let fields = args.fields.read()?;
            if fields.is_empty() {
                return Err(idle("client update"));
            }
            let answer = args.client.call(operator, |parts| Call::send_fields(&UPDATE, parts, fields.clone())).await?;
            operator.output.show(&answer, table)?;
            if let Some(hint) = args.fields.hint(&answer) {
                note(&hint);
            }
            Ok(())
        }
        Command::Suspend(client) => client.tell(operator, |parts| Call::ask(&DISABLE, parts)).await,
        Command::Resume(client) => client.tell(operator, |parts| Call::ask(&ENABLE, parts)).await,
        Command::Delete(args) => delete(operator, &args).await,
        Command::RotateSecret(args) => rotate_secret(operator, &args).await,
    }
}

async fn create(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let mut fields = args.fields.read()?;
    if let Some(method) = args.fields.method() {
        fields.entry("token_endpoint_auth_method").or_insert_with(|| json!(method));
    }
    if !fields.contains_key("client_name") {
        return Err(Failure::Usage(
            "a client needs a name: pass --name TEXT, or set client_name in the --file".to_owned(),
        ));
    }
    if args.template.is_none() {
        // A client without grant types can do nothing, so the default is the one that needs no user.
        fields.entry("grant_types").or_insert_with(|| json!(["client_credentials"]));
    }
    let body = CreateClient { client_id: args.id, template: args.template, client: Object(fields) };
    let call = Call::send(&CREATE, &[&args.realm], &body).with_key(args.idempotency.key());
    let answer = operator.call(call).await.map_err(|failure| args.idempotency.explain(failure))?;
    operator.output.show(&answer, created)?;
    if answer.get("client_secret").is_some() {
        warn_of_secret();
    }
    Ok(())
}

async fn list(operator: &Operator, args: &ListArgs) -> Result<(), Failure> {
    let all = Pages::new(&operator.admin, "clients", || Call::ask(&LIST, &[&args.realm])).all().await?;
    let found = args.search.apply(all, &["client_name", "client_id", "client_description"]);
    operator.output.show(&found.answer("clients"), |answer| {
        let mut members = vec!["client_id", "client_name", "active", "grant_types"];
        let mut headings = vec!["ID", "NAME", "ACTIVE", "GRANT TYPES"];
        if operator.output.is_wide() {
            members.extend(["scope", "redirect_uris", "created_at", "last_used"]);
            headings.extend(["SCOPE", "REDIRECT URIS", "CREATED", "LAST USED"]);
        }
        columns(&headings, &rows(answer, "clients", &members))
    })?;
    found.tell_rest("clients");
    Ok(())
}

async fn delete(operator: &Operator, args: &DeleteArgs) -> Result<(), Failure> {
    let client = &args.client;
    let question = |name: &str| format!("Delete client {name} of realm {} and all its tokens?", client.realm);
    client.confirm(operator, &args.confirmation, question).await?;
    client.call(operator, |parts| Call::ask(&DELETE, parts)).await?;
    operator.deleted("client", client.client.as_str())
}

async fn rotate_secret(operator: &Operator, args: &RotateSecretArgs) -> Result<(), Failure> {
    let question = |name: &str| format!("Replace the secret of client {name}? The old secret will stop working.");
    args.client.confirm(operator, &args.confirmation, question).await?;
    let body = RotateSecret { end_tokens: Some(args.end_tokens) };
    let answer = args.client.call(operator, |parts| Call::send(&ROTATE_SECRET, parts, &body)).await?;
    operator.output.show(&answer, |answer| format!("{}\n", cell(answer, "client_secret")))?;
    warn_of_secret();
    Ok(())
}
