//! `woadctl scope`: manages the custom scopes of a realm.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::scope::{CREATE, DELETE, LIST, REPLACE, RealmScope};

use super::Operator;
use super::idempotency::IdempotencyArgs;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, list, rows};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Add a custom scope to a realm, or override a built-in one.
    Create(CreateArgs),
    /// List the custom scopes of a realm.
    List(ListArgs),
    /// Update the given fields of a scope.
    Update(UpdateArgs),
    /// Delete a scope. Clients that have it keep it.
    Delete(DeleteArgs),
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// Realm ID.
    realm: String,
    /// Name of the scope, such as compute.read. For a scope with paths, the part before `:/`.
    scope: String,
    /// Description of what the scope allows, as shown on the consent page.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// Only operators can assign the scope to a client.
    #[arg(long)]
    restricted: bool,
    /// Assign the scope to clients that are created without a list of scopes.
    #[arg(long)]
    default: bool,
    /// The scope takes a path, as in `storage.read:/data`. A client that has a path also has the paths below it.
    #[arg(long)]
    path: bool,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    /// Realm ID.
    realm: String,
    /// Scope ID.
    id: u64,
    /// Description of what the scope allows, as shown on the consent page.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Whether only operators can assign the scope to a client.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    restricted: Option<bool>,
    /// Whether the scope is assigned to clients that are created without a list of scopes.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    default: Option<bool>,
    /// Whether the scope takes a path.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    path: Option<bool>,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    /// Realm ID.
    realm: String,
    /// Scope ID.
    id: u64,
    #[command(flatten)]
    confirmation: Confirmation,
}

const FIELDS: [(&str, &str); 6] = [
    ("id", "id"),
    ("scope", "scope"),
    ("description", "description"),
    ("restricted", "restricted"),
    ("default", "default"),
    ("with paths", "path"),
];

fn shown(scope: &Value) -> String {
    fields(scope, &FIELDS)
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(CreateArgs { realm, scope, description, restricted, default, path, idempotency }) => {
            let body = RealmScope { scope, description, restricted, default, path };
            let call = Call::send(&CREATE, &[&realm], &body).with_key(idempotency.key());
            let answer = operator.call(call).await.map_err(|failure| idempotency.explain(failure))?;
            operator.output.show(&answer, shown)
        }
        Command::List(ListArgs { realm }) => {
            let table = |answer: &Value| {
                let rows = rows(answer, "scopes", &["id", "scope", "restricted", "default", "path", "description"]);
                columns(&["ID", "SCOPE", "RESTRICTED", "DEFAULT", "WITH PATHS", "DESCRIPTION"], &rows)
            };
            operator.tell(Call::ask(&LIST, &[&realm]), table).await
        }
        Command::Update(args) => update(operator, args).await,
        Command::Delete(DeleteArgs { realm, id, confirmation }) => {
            let question = format!("Delete scope {id} of realm {realm}? Clients that have it keep it.");
            let what = format!("scope {id} in realm {realm}");
            let is_it = |scope: &Value| scope.get("id").and_then(Value::as_u64) == Some(id);
            let all = (Call::ask(&LIST, &[&realm]), "scopes");
            operator.confirm_listed(&confirmation, all, is_it, (&what, "scope list"), &question).await?;
            operator.delete(Call::ask(&DELETE, &[&realm, &id.to_string()]), "scope", id).await
        }
    }
}

async fn update(operator: &Operator, args: UpdateArgs) -> Result<(), Failure> {
    let UpdateArgs { realm, id, description, restricted, default, path } = args;
    let all = operator.call(Call::ask(&LIST, &[&realm])).await?;
    let id = id.to_string();
    let known = list(&all, "scopes").iter().find(|scope| cell(scope, "id") == id).cloned().unwrap_or_default();
    let is = |name: &str| known.get(name).and_then(Value::as_bool).unwrap_or_default();
    let text = |name: &str| known.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let body = RealmScope {
        scope: text("scope"),
        description: description.unwrap_or_else(|| text("description")),
        restricted: restricted.unwrap_or_else(|| is("restricted")),
        default: default.unwrap_or_else(|| is("default")),
        path: path.unwrap_or_else(|| is("path")),
    };
    operator.tell(Call::send(&REPLACE, &[&realm, &id], &body), shown).await
}
