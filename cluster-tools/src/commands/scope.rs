//! `woadctl scope …`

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
    /// Add a scope to a realm, or say something else of one that every realm has.
    Create(CreateArgs),
    /// List the scopes that a realm has of its own.
    List(ListArgs),
    /// Change what is said of a scope. What is not named stays.
    Update(UpdateArgs),
    /// Remove a scope. Clients that have it keep it.
    Delete(DeleteArgs),
}

#[derive(Args)]
pub(crate) struct CreateArgs {
    /// The realm's id.
    realm: String,
    /// Its name, as compute.read; of one with paths what stands before `:/`.
    scope: String,
    /// What it lets an application do, as the consent page says it.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// Only operators can give it to a client.
    #[arg(long)]
    restricted: bool,
    /// Clients have it that are made without naming scopes.
    #[arg(long)]
    default: bool,
    /// A path follows, as in `storage.read:/data`: a client that has one path has those below it.
    #[arg(long)]
    path: bool,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// The realm's id.
    realm: String,
}

#[derive(Args)]
pub(crate) struct UpdateArgs {
    /// The realm's id.
    realm: String,
    /// The scope's id.
    id: u64,
    /// What it lets an application do, as the consent page says it.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Whether only operators can give it to a client.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    restricted: Option<bool>,
    /// Whether clients have it that are made without naming scopes.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    default: Option<bool>,
    /// Whether a path follows.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    path: Option<bool>,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    /// The realm's id.
    realm: String,
    /// The scope's id.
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
            let question = format!("Remove scope {id} of realm {realm}? Clients that have it keep it.");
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
