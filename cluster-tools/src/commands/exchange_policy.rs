//! `woadctl exchange`: manages token exchange policies.

use clap::{Args, Subcommand, ValueEnum};
use serde_json::Value;
use woad_admin_api::exchange::{CREATE, DELETE, ExchangePolicy, ExchangeScopeRule, LIST};

use super::client::resolve_client_id;
use super::idempotency::IdempotencyArgs;
use super::scope_list::parse_scopes;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum ExchangeCommand {
    /// Create an exchange policy.
    Create(CreateExchangePolicyArgs),
    /// Former name of `create --rule permit`.
    #[command(hide = true)]
    Permit(ExchangePolicyArgs),
    /// Former name of `create --rule deny`.
    #[command(hide = true)]
    Deny(ExchangePolicyArgs),
    /// List the exchange policies of a realm.
    List(ListExchangePoliciesArgs),
    /// Show an exchange policy.
    Show(ShowExchangePolicyArgs),
    /// Delete an exchange policy.
    Delete(DeleteExchangePolicyArgs),
}

#[derive(Args)]
pub(crate) struct ListExchangePoliciesArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct ShowExchangePolicyArgs {
    /// Realm ID.
    realm: String,
    /// Policy ID.
    id: u64,
}

#[derive(Clone, Copy, ValueEnum)]
enum ExchangeRule {
    /// Permit a client to exchange another client's tokens for its own. The client also needs the token-exchange grant
    /// type.
    Permit,
    /// Deny an exchange that another policy permits.
    Deny,
}

#[derive(Args)]
pub(crate) struct CreateExchangePolicyArgs {
    /// Whether the policy permits or denies the exchange.
    #[arg(long, value_enum, value_name = "RULE")]
    rule: ExchangeRule,
    #[command(flatten)]
    policy: ExchangePolicyArgs,
}

#[derive(Args)]
pub(crate) struct ExchangePolicyArgs {
    /// Realm ID.
    realm: String,
    /// Apply to tokens issued to this client. Default: any client.
    #[arg(long, value_name = "CLIENT", conflicts_with = "from_scope")]
    from: Option<String>,
    /// Apply to tokens issued to clients that may have this scope.
    #[arg(long, value_name = "SCOPE")]
    from_scope: Option<String>,
    /// Apply to exchanges requested by this client. Default: any client.
    #[arg(long, value_name = "CLIENT", conflicts_with = "to_scope")]
    to: Option<String>,
    /// Apply to exchanges requested by clients that may have this scope.
    #[arg(long, value_name = "SCOPE")]
    to_scope: Option<String>,
    /// Apply to this scope and the paths below it; can be repeated. Default: all scopes.
    #[arg(long = "scope", value_name = "SCOPE", value_parser = parse_scopes)]
    scopes: Vec<String>,
    /// Description of the policy.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct DeleteExchangePolicyArgs {
    /// Realm ID.
    realm: String,
    /// Policy ID.
    id: u64,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Returns a permit rule for each scope. One argument may contain several scopes.
fn to_scope_rules(scopes: &[String]) -> Vec<ExchangeScopeRule> {
    let rule = |scope: &str| ExchangeScopeRule {
        rule: "PERMIT".to_owned(),
        matching: if scope.contains(":/") { "PATH" } else { "EQ" }.to_owned(),
        scope: scope.to_owned(),
    };
    scopes.iter().flat_map(|word| word.split_whitespace()).map(rule).collect()
}

fn format_client_selector(policy: &Value, client: &str, scope: &str) -> String {
    match (format_cell(policy, client).as_str(), format_cell(policy, scope).as_str()) {
        ("-", "-") => "all".to_owned(),
        ("-", scope) => format!("all with {scope}"),
        (client, _) => client.to_owned(),
    }
}

fn format_scopes(policy: &Value) -> String {
    let format_rule = |rule: &Value| {
        let denies = format_cell(rule, "rule") == "DENY";
        let scope = format_cell(rule, "scope");
        if denies { format!("not {scope}") } else { scope }
    };
    let items: Vec<String> = array_field(policy, "scopes").iter().map(format_rule).collect();
    if items.is_empty() { "all".to_owned() } else { items.join(" ") }
}

pub(crate) async fn run(operator: &OperatorContext, command: ExchangeCommand) -> Result<(), CliError> {
    match command {
        ExchangeCommand::Create(CreateExchangePolicyArgs { rule: ExchangeRule::Permit, policy })
        | ExchangeCommand::Permit(policy) => create(operator, policy, "PERMIT").await,
        ExchangeCommand::Create(CreateExchangePolicyArgs { rule: ExchangeRule::Deny, policy })
        | ExchangeCommand::Deny(policy) => create(operator, policy, "DENY").await,
        ExchangeCommand::Show(ShowExchangePolicyArgs { realm, id }) => {
            let list = (ApiCall::new(&LIST, &[&realm]), "exchange_policies");
            let matching_policy =
                operator.find_listed(list, |policy| policy.get("id").and_then(Value::as_u64) == Some(id)).await?;
            let missing = || not_found_error(&format!("exchange policy {id} in realm {realm}"), "exchange list");
            operator.output.print(&matching_policy.ok_or_else(missing)?, render_policy)
        }
        ExchangeCommand::List(ListExchangePoliciesArgs { realm }) => {
            let response = operator.call(ApiCall::new(&LIST, &[&realm])).await?;
            operator.output.print(&response, |response| {
                let row = |policy: &Value| {
                    let from = format_client_selector(policy, "from", "from_scope");
                    let to = format_client_selector(policy, "to", "to_scope");
                    let [id, rule, description] = ["id", "rule", "description"].map(|name| format_cell(policy, name));
                    vec![id, rule, from, to, format_scopes(policy), description]
                };
                let rows: Vec<_> = array_field(response, "exchange_policies").iter().map(row).collect();
                render_columns(&["ID", "RULE", "TOKENS OF", "EXCHANGED BY", "SCOPES", "DESCRIPTION"], &rows)
            })
        }
        ExchangeCommand::Delete(DeleteExchangePolicyArgs { realm, id, confirmation }) => {
            let question = format!(
                "Delete exchange policy {id} of realm {realm}? Tokens that were exchanged under it remain valid."
            );
            let items = (ApiCall::new(&LIST, &[&realm]), "exchange_policies");
            let label = format!("exchange policy {id} in realm {realm}");
            let is_target = |policy: &Value| policy.get("id").and_then(Value::as_u64) == Some(id);
            operator.confirm_listed(&confirmation, items, is_target, (&label, "exchange list"), &question).await?;
            operator.delete(ApiCall::new(&DELETE, &[&realm, &id.to_string()]), "exchange policy", id).await
        }
    }
}

async fn create(operator: &OperatorContext, args: ExchangePolicyArgs, rule: &str) -> Result<(), CliError> {
    let ExchangePolicyArgs { realm, from, from_scope, to, to_scope, scopes, description, idempotency } = args;
    let scopes = to_scope_rules(&scopes);
    let mut policy = ExchangePolicy { description, rule: rule.to_owned(), from, from_scope, to, to_scope, scopes };
    let call = |policy: &ExchangePolicy| {
        ApiCall::with_body(&CREATE, &[&realm], policy).with_idempotency_key(idempotency.key())
    };
    let mut response = operator.call(call(&policy)).await;
    if response.as_ref().is_err_and(|failure| failure.is_kind("no-such-client")) {
        for client in [&mut policy.from, &mut policy.to].into_iter().flatten() {
            *client = resolve_client_id(operator, &realm, client).await?;
        }
        response = operator.call(call(&policy)).await;
    }
    let response = response.map_err(|failure| idempotency.add_retry_hint(failure))?;
    operator.output.print(&response, render_policy)
}

fn render_policy(policy: &Value) -> String {
    let mut view = policy.clone();
    if let Some(fields) = view.as_object_mut() {
        fields.insert("tokens_of".to_owned(), format_client_selector(policy, "from", "from_scope").into());
        fields.insert("by".to_owned(), format_client_selector(policy, "to", "to_scope").into());
        fields.insert("for".to_owned(), format_scopes(policy).into());
    }
    let names = [
        ("id", "id"),
        ("rule", "rule"),
        ("tokens of", "tokens_of"),
        ("exchanged by", "by"),
        ("scopes", "for"),
        ("description", "description"),
    ];
    render_key_values(&view, &names)
}
