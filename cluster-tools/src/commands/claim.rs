//! `woadctl claim`: manages the custom claims of clients and scopes.

use clap::{Args, Subcommand};
use serde_json::{Value, json};
use woad_admin_api::claim::{
    DELETE_FOR_CLIENT, DELETE_FOR_SCOPE, LIST, SET_FOR_CLIENT, SET_FOR_SCOPE, SetClaimRequest,
};

use super::client::resolve_client_id;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum ClaimCommand {
    /// Create or replace a custom claim of a client or scope.
    Set(SetClaimArgs),
    /// List the custom claims of a realm.
    List(ListClaimsArgs),
    /// Delete a custom claim. Tokens that were already issued keep it.
    Delete(DeleteClaimArgs),
}

#[derive(Args)]
struct ClaimArgs {
    /// Realm ID.
    realm: String,
    /// Name of the claim, exactly as it appears in tokens.
    claim: String,
    /// Client whose tokens have the claim, by ID or name.
    #[arg(long, required_unless_present = "scope", conflicts_with = "scope")]
    client: Option<String>,
    /// Scope that adds the claim to the tokens of any client.
    #[arg(long)]
    scope: Option<String>,
}

impl ClaimArgs {
    /// Returns the client's ID or the scope.
    async fn resolve_owner(&self, operator: &OperatorContext) -> Result<String, CliError> {
        match &self.client {
            Some(client) => resolve_client_id(operator, &self.realm, client).await,
            None => Ok(self.scope.clone().unwrap_or_default()),
        }
    }
}

#[derive(Args)]
pub(crate) struct SetClaimArgs {
    #[command(flatten)]
    target: ClaimArgs,
    /// Jinja expression over user, attributes, groups, roles, `realm_roles`, client, scopes, amr and acr.
    #[arg(long, value_name = "TEXT")]
    expression: String,
    /// JSON type of the value: string, number, boolean, list or object.
    #[arg(long = "type", value_name = "TYPE", default_value = "string")]
    value_type: String,
    /// Where the claim appears: access-token, id-token, userinfo or introspection; can be repeated. Default: id-token
    /// and userinfo.
    #[arg(long = "destination", value_name = "NAME", value_delimiter = ',')]
    destinations: Vec<String>,
}

#[derive(Args)]
pub(crate) struct ListClaimsArgs {
    /// Realm ID.
    realm: String,
    /// List only the claims that this client defines, by ID or name.
    #[arg(long, conflicts_with = "scope")]
    client: Option<String>,
    /// List only the claims of this scope.
    #[arg(long)]
    scope: Option<String>,
}

#[derive(Args)]
pub(crate) struct DeleteClaimArgs {
    #[command(flatten)]
    target: ClaimArgs,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [&str; 6] = ["name", "client", "scope", "type", "destinations", "expression"];

/// Returns an object with the expression in `field` on one line, for a table.
pub(super) fn join_lines(object: &Value, field: &str) -> Value {
    let mut object = object.clone();
    if let Some(Value::String(expression)) = object.get_mut(field) {
        let parts = expression.split(['\n', '\r', '\t']).map(str::trim).filter(|part| !part.is_empty());
        *expression = parts.collect::<Vec<_>>().join(" ");
    }
    object
}

pub(crate) async fn run(operator: &OperatorContext, command: ClaimCommand) -> Result<(), CliError> {
    match command {
        ClaimCommand::Set(args) => set(operator, args).await,
        ClaimCommand::List(args) => list(operator, args).await,
        ClaimCommand::Delete(args) => delete(operator, args).await,
    }
}

async fn set(operator: &OperatorContext, args: SetClaimArgs) -> Result<(), CliError> {
    let SetClaimArgs { target, expression, value_type, destinations } = args;
    let owner = target.resolve_owner(operator).await?;
    let endpoint = if target.client.is_some() { &SET_FOR_CLIENT } else { &SET_FOR_SCOPE };
    let body = SetClaimRequest { expression, value_type, destinations };
    let response = operator.call(ApiCall::with_body(endpoint, &[&target.realm, &owner, &target.claim], &body)).await?;
    operator.output.print(&response, |claim| {
        render_key_values(&join_lines(claim, "expression"), &FIELDS.map(|name| (name, name)))
    })?;
    if response.get("warning").is_some() {
        print_note(&format!("Warning: {}", format_cell(&response, "warning")));
    }
    Ok(())
}

async fn list(
    operator: &OperatorContext,
    ListClaimsArgs { realm, client, scope }: ListClaimsArgs,
) -> Result<(), CliError> {
    let filter = match client {
        Some(client) => Some(("client", resolve_client_id(operator, &realm, &client).await?)),
        None => scope.map(|scope| ("scope", scope)),
    };
    let response = operator.call(ApiCall::new(&LIST, &[&realm])).await?;
    let is_listed = |claim: &&Value| filter.as_ref().is_none_or(|(kind, owner)| format_cell(claim, kind) == *owner);
    let claims: Vec<&Value> = array_field(&response, "claims").iter().filter(is_listed).collect();
    operator.output.print(&json!({ "claims": claims }), |response| {
        let joined = array_field(response, "claims").iter().map(|claim| join_lines(claim, "expression"));
        let rows: Vec<_> = joined.map(|claim| FIELDS.map(|name| format_cell(&claim, name)).to_vec()).collect();
        render_columns(&["NAME", "CLIENT", "SCOPE", "TYPE", "DESTINATIONS", "EXPRESSION"], &rows)
    })
}

async fn delete(
    operator: &OperatorContext,
    DeleteClaimArgs { target, confirmation }: DeleteClaimArgs,
) -> Result<(), CliError> {
    let owner = target.resolve_owner(operator).await?;
    let (kind, endpoint) =
        if target.client.is_some() { ("client", &DELETE_FOR_CLIENT) } else { ("scope", &DELETE_FOR_SCOPE) };
    let description = format!("claim {} of {kind} {owner}", target.claim);
    let is_target = |claim: &Value| format_cell(claim, "name") == target.claim && format_cell(claim, kind) == owner;
    let list = ApiCall::new(&LIST, &[&target.realm]);
    let not_found = not_found_error(&description, "claim list");
    operator
        .confirm_listed(&confirmation, list, "claims", is_target, not_found, &format!("Delete {description}?"))
        .await?;
    operator
        .delete(ApiCall::new(endpoint, &[&target.realm, &owner, &target.claim]), "claim", target.claim.as_str())
        .await
}
