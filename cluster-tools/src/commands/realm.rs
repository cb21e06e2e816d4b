//! `woadctl realm`: manages realms.

use std::path::PathBuf;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::Object;
use woad_admin_api::realm::{CREATE, CreateRealm, LIST, SHOW, UPDATE, UpdateRealm};

use super::declared::{DeclaredArgs, RealmSettings, labels};
use super::idempotency::IdempotencyArgs;
use super::{Operator, idle};
use crate::admin::{Admin, Call};
use crate::connection::Connection;
use crate::failure::Failure;
use crate::input;
use crate::table::{cell, columns, fields, list, rows};

/// The maximum number of bytes read from a logo. The node's limit is lower, so that it is the node that rejects a large
/// logo.
const MAX_LOGO: u64 = 512 * 1024;

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a realm with its first signing keys.
    Create(CreateArgs),
    /// List all realms.
    List,
    /// Show a realm with its settings.
    Show(RealmArgs),
    /// Update a realm's name, host names, logo and settings. Its ID and issuer cannot be changed.
    Update(UpdateArgs),
}

#[derive(Args)]
pub(crate) struct RealmArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct CreateArgs {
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
pub(crate) struct UpdateArgs {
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

fn table(realm: &Value) -> String {
    let settings = realm.get("settings").unwrap_or(&Value::Null);
    let labels: Vec<_> = labels::<RealmSettings>().collect();
    format!("{}\n{}", fields(realm, &FIELDS), fields(settings, &labels))
}

/// Returns the ID of the only realm, for a command that specifies none.
pub(crate) async fn only(connection: &Connection) -> Result<String, Failure> {
    let answer = Admin::new(connection)?.call(Call::ask(&LIST, &[])).await?;
    let ids: Vec<String> = list(&answer, "realms").iter().map(|realm| cell(realm, "id")).collect();
    match ids.as_slice() {
        [only] => Ok(only.clone()),
        [] => Err(Failure::Usage("there is no realm yet; woadctl realm create creates one".to_owned())),
        [first, ..] => {
            let all = ids.join(", ");
            Err(Failure::Usage(format!("there are several realms: {all}. Pass --realm {first}, or set WOAD_REALM={first}")))
        }
    }
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(args) => create(operator, args).await,
        Command::List => {
            let list = |answer: &Value| {
                let rows = rows(answer, "realms", &["id", "issuer", "hosts", "created_ms"]);
                columns(&["ID", "ISSUER", "HOSTS", "CREATED"], &rows)
            };
            operator.tell(Call::ask(&LIST, &[]), list).await
        }
        Command::Show(args) => operator.tell(Call::ask(&SHOW, &[&args.realm]), table).await,
        Command::Update(args) => update(operator, args).await,
    }
}

async fn create(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let CreateArgs { id, issuer, hosts, display_name, settings, idempotency } = args;
    let realm = CreateRealm { id, issuer, hosts, display_name, settings: Object(settings.given) };
    let call = Call::send(&CREATE, &[], &realm).with_key(idempotency.key());
    operator.tell(call, table).await.map_err(|failure| idempotency.explain(failure))
}

async fn update(operator: &Operator, args: UpdateArgs) -> Result<(), Failure> {
    let logo_png = match &args.logo_file {
        Some(path) => Some(STANDARD.encode(input::bytes(path, MAX_LOGO)?)),
        None => args.no_logo.then(String::new),
    };
    let settings = Some(Object(args.settings.given)).filter(|settings| !settings.0.is_empty());
    let hosts = (!args.hosts.is_empty()).then_some(args.hosts);
    let body = UpdateRealm { display_name: args.display_name, hosts, logo_png, settings };
    if input::fields(None, &body)?.is_empty() {
        return Err(idle("realm update"));
    }
    operator.tell(Call::send(&UPDATE, &[&args.realm], &body), table).await
}
