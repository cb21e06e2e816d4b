//! `woadctl scope`: manages the custom scopes of a realm.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::scope::{CREATE, DELETE, LIST, REPLACE, RealmScope};

use super::idempotency::IdempotencyArgs;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, extract_rows, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum ScopeCommand {
    /// Add a custom scope to a realm, or override a built-in one.
    Create(CreateScopeArgs),
    /// List the custom scopes of a realm.
    List(ListScopesArgs),
    /// Show a custom scope.
    Show(ShowScopeArgs),
    /// Update the given fields of a scope.
    Update(UpdateScopeArgs),
    /// Delete a scope. Clients that have it keep it.
    Delete(DeleteScopeArgs),
}

#[derive(Args)]
pub(crate) struct CreateScopeArgs {
    /// Realm ID.
    realm: String,
    /// Name of the scope, such as compute.read. For a scope with paths, the part before `:/`.
    scope: String,
    /// Description of what the scope allows, as shown on the consent page.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// Only administrators and operators can assign the scope to a client.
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
pub(crate) struct ListScopesArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ShowScopeArgs {
    /// Realm ID.
    realm: String,
    /// Scope, by ID or name.
    scope: String,
}

#[derive(Args)]
pub(crate) struct UpdateScopeArgs {
    /// Realm ID.
    realm: String,
    /// Scope, by ID or name.
    scope: String,
    /// Description of what the scope allows, as shown on the consent page.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Whether only administrators and operators can assign the scope to a client.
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
pub(crate) struct DeleteScopeArgs {
    /// Realm ID.
    realm: String,
    /// Scope, by ID or name.
    scope: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [(&str, &str); 6] = [
    ("id", "id"),
    ("scope", "scope"),
    ("description", "description"),
    ("restricted", "restricted"),
    ("default", "default"),
    ("with paths", "path"),
];

fn render_scope(scope: &Value) -> String {
    render_key_values(scope, &FIELDS)
}

pub(crate) async fn run(operator: &OperatorContext, command: ScopeCommand) -> Result<(), CliError> {
    match command {
        ScopeCommand::Create(CreateScopeArgs { realm, scope, description, restricted, default, path, idempotency }) => {
            let body = RealmScope { scope, description, restricted, default, path };
            let call = ApiCall::with_body(&CREATE, &[&realm], &body).with_idempotency_key(idempotency.key());
            let response = operator.call(call).await.map_err(|failure| idempotency.add_retry_hint(failure))?;
            operator.output.print(&response, render_scope)
        }
        ScopeCommand::List(ListScopesArgs { realm }) => {
            let render_table = |response: &Value| {
                let rows =
                    extract_rows(response, "scopes", &["id", "scope", "restricted", "default", "path", "description"]);
                render_columns(&["ID", "SCOPE", "RESTRICTED", "DEFAULT", "WITH PATHS", "DESCRIPTION"], &rows)
            };
            operator.call_and_show(ApiCall::new(&LIST, &[&realm]), render_table).await
        }
        ScopeCommand::Show(ShowScopeArgs { realm, scope }) => {
            let response = operator.call(ApiCall::new(&LIST, &[&realm])).await?;
            let find_by =
                |field| array_field(&response, "scopes").iter().find(|entry| format_cell(entry, field) == scope);
            let not_found = || not_found_error(&format!("custom scope {scope} in realm {realm}"), "scope list");
            operator.output.print(find_by("id").or_else(|| find_by("scope")).ok_or_else(not_found)?, render_scope)
        }
        ScopeCommand::Update(args) => update(operator, args).await,
        ScopeCommand::Delete(DeleteScopeArgs { realm, scope, confirmation }) => {
            let id = resolve_id(operator, &realm, &scope).await?;
            let question = format!("Delete scope {id} of realm {realm}? Clients that have it keep it.");
            let not_found = not_found_error(&format!("scope {id} in realm {realm}"), "scope list");
            let is_target = |scope: &Value| scope.get("id").and_then(Value::as_u64) == Some(id);
            let list = ApiCall::new(&LIST, &[&realm]);
            operator.confirm_listed(&confirmation, list, "scopes", is_target, not_found, &question).await?;
            operator.delete(ApiCall::new(&DELETE, &[&realm, &id.to_string()]), "scope", id).await
        }
    }
}

/// Returns the ID of a scope that is given by ID or by name. A number is always an ID.
async fn resolve_id(operator: &OperatorContext, realm: &str, scope: &str) -> Result<u64, CliError> {
    if let Ok(id) = scope.parse() {
        return Ok(id);
    }
    let response = operator.call(ApiCall::new(&LIST, &[realm])).await?;
    let custom_scope = array_field(&response, "scopes").iter().find(|entry| format_cell(entry, "scope") == scope);
    custom_scope
        .and_then(|entry| entry.get("id")?.as_u64())
        .ok_or_else(|| not_found_error(&format!("custom scope {scope} in realm {realm}"), "scope list"))
}

async fn update(operator: &OperatorContext, args: UpdateScopeArgs) -> Result<(), CliError> {
    let UpdateScopeArgs { realm, scope, description, restricted, default, path } = args;
    let id = resolve_id(operator, &realm, &scope).await?.to_string();
    let items = operator.call(ApiCall::new(&LIST, &[&realm])).await?;
    let current =
        array_field(&items, "scopes").iter().find(|scope| format_cell(scope, "id") == id).cloned().unwrap_or_default();
    let current_flag = |name: &str| current.get(name).and_then(Value::as_bool).unwrap_or_default();
    let current_text = |name: &str| current.get(name).and_then(Value::as_str).unwrap_or_default().to_owned();
    let body = RealmScope {
        scope: current_text("scope"),
        description: description.unwrap_or_else(|| current_text("description")),
        restricted: restricted.unwrap_or_else(|| current_flag("restricted")),
        default: default.unwrap_or_else(|| current_flag("default")),
        path: path.unwrap_or_else(|| current_flag("path")),
    };
    operator.call_and_show(ApiCall::with_body(&REPLACE, &[&realm, &id], &body), render_scope).await
}
