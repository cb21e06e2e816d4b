//! `woadctl exchange`: manages token exchange policies.

use std::collections::BTreeSet;

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Subcommand, ValueEnum};
use serde::Deserialize;
use serde_json::Value;
use woad_admin_api::exchange::{CREATE, DELETE, ExchangePolicy, ExchangeScopeRule, LIST, REPLACE};

use super::client::resolve_client_id;
use super::idempotency::IdempotencyArgs;
use super::scope_list::parse_scopes;
use super::{OperatorContext, empty_update_error, not_found_error};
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
    /// Update the given fields of an exchange policy.
    Update(UpdateExchangePolicyArgs),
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

#[derive(Clone, Copy, PartialEq, ValueEnum)]
enum ExchangeRule {
    /// Permit a client to exchange another client's tokens for its own. The client also needs the `token_exchange`
    /// grant type.
    Permit,
    /// Deny an exchange that another policy permits.
    Deny,
}

impl ExchangeRule {
    const fn api_name(self) -> &'static str {
        match self {
            Self::Permit => "PERMIT",
            Self::Deny => "DENY",
        }
    }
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
    #[arg(long = "scope", value_name = "SCOPE", value_parser = parse_policy_scopes)]
    scopes: Vec<String>,
    /// Description of the policy.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdateExchangePolicyArgs {
    /// Realm ID.
    realm: String,
    /// Policy ID.
    id: u64,
    #[command(flatten)]
    changes: ExchangePolicyChanges,
}

#[derive(Args, Default, PartialEq)]
struct ExchangePolicyChanges {
    /// Whether the policy permits or denies the exchange. A policy that denies applies to all scopes.
    #[arg(long, value_enum, value_name = "RULE")]
    rule: Option<ExchangeRule>,
    /// Apply to tokens issued to this client.
    #[arg(long, value_name = "CLIENT", group = "origin", value_parser = NonEmptyStringValueParser::new())]
    from: Option<String>,
    /// Apply to tokens issued to clients that may have this scope.
    #[arg(long, value_name = "SCOPE", group = "origin")]
    from_scope: Option<String>,
    /// Apply to tokens issued to any client.
    #[arg(long, group = "origin")]
    from_any: bool,
    /// Apply to exchanges requested by this client.
    #[arg(long, value_name = "CLIENT", group = "destination", value_parser = NonEmptyStringValueParser::new())]
    to: Option<String>,
    /// Apply to exchanges requested by clients that may have this scope.
    #[arg(long, value_name = "SCOPE", group = "destination")]
    to_scope: Option<String>,
    /// Apply to exchanges requested by any client.
    #[arg(long, group = "destination")]
    to_any: bool,
    /// Apply to this scope and the paths below it; can be repeated. Replaces all existing scopes.
    #[arg(long = "scope", value_name = "SCOPE", value_parser = parse_policy_scopes)]
    scopes: Vec<String>,
    /// Apply to all scopes.
    #[arg(long, conflicts_with = "scopes")]
    all_scopes: bool,
    /// Description of the policy; an empty value removes it.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
}

impl ExchangePolicyChanges {
    fn apply_to(self, policy: &mut ExchangePolicy) {
        if let Some(rule) = self.rule {
            rule.api_name().clone_into(&mut policy.rule);
        }
        if self.from.is_some() || self.from_scope.is_some() || self.from_any {
            policy.from = self.from;
            policy.from_scope = self.from_scope;
        }
        if self.to.is_some() || self.to_scope.is_some() || self.to_any {
            policy.to = self.to;
            policy.to_scope = self.to_scope;
        }
        if !self.scopes.is_empty() || self.all_scopes {
            policy.scopes = to_scope_rules(&self.scopes);
        }
        if let Some(description) = self.description {
            policy.description = description;
        }
    }
}

/// The parts of a listed policy that are needed to replace it.
#[derive(Deserialize)]
struct StoredExchangePolicy {
    revision: u64,
    #[serde(flatten)]
    policy: ExchangePolicy,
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

/// Rejects an empty list, as from an unset shell variable: a policy without scopes permits all of them.
fn parse_policy_scopes(text: &str) -> Result<String, String> {
    if text.trim().is_empty() { Err("expected at least one scope".to_owned()) } else { parse_scopes(text) }
}

/// Returns a permit rule for each distinct scope. One argument may contain several scopes.
fn to_scope_rules(scopes: &[String]) -> Vec<ExchangeScopeRule> {
    let to_rule = |scope: &str| ExchangeScopeRule {
        rule: "PERMIT".to_owned(),
        matching: if scope.contains(":/") { "PATH" } else { "EQ" }.to_owned(),
        scope: scope.to_owned(),
    };
    let mut seen = BTreeSet::new();
    scopes.iter().flat_map(|word| word.split_whitespace()).filter(|scope| seen.insert(*scope)).map(to_rule).collect()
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
        ExchangeCommand::Create(CreateExchangePolicyArgs { rule, policy }) => create(operator, policy, rule).await,
        ExchangeCommand::Permit(policy) => create(operator, policy, ExchangeRule::Permit).await,
        ExchangeCommand::Deny(policy) => create(operator, policy, ExchangeRule::Deny).await,
        ExchangeCommand::Show(ShowExchangePolicyArgs { realm, id }) => {
            operator.output.print(&fetch(operator, &realm, id).await?, render_policy)
        }
        ExchangeCommand::Update(args) => update(operator, args).await,
        ExchangeCommand::List(ListExchangePoliciesArgs { realm }) => {
            let response = operator.call(ApiCall::new(&LIST, &[&realm])).await?;
            operator.output.print(&response, |response| {
                let build_row = |policy: &Value| {
                    let from = format_client_selector(policy, "from", "from_scope");
                    let to = format_client_selector(policy, "to", "to_scope");
                    let [id, rule, description] = ["id", "rule", "description"].map(|name| format_cell(policy, name));
                    vec![id, rule, from, to, format_scopes(policy), description]
                };
                let rows: Vec<_> = array_field(response, "exchange_policies").iter().map(build_row).collect();
                render_columns(&["ID", "RULE", "TOKENS OF", "EXCHANGED BY", "SCOPES", "DESCRIPTION"], &rows)
            })
        }
        ExchangeCommand::Delete(DeleteExchangePolicyArgs { realm, id, confirmation }) => {
            let question = format!(
                "Delete exchange policy {id} of realm {realm}? Tokens that were exchanged under it remain valid."
            );
            if !confirmation.yes {
                fetch(operator, &realm, id).await?;
            }
            confirmation.confirm(&question)?;
            operator.delete(ApiCall::new(&DELETE, &[&realm, &id.to_string()]), "exchange policy", id).await
        }
    }
}

async fn fetch(operator: &OperatorContext, realm: &str, id: u64) -> Result<Value, CliError> {
    let is_target = |policy: &Value| policy.get("id").and_then(Value::as_u64) == Some(id);
    let policy = operator.find_listed(ApiCall::new(&LIST, &[realm]), "exchange_policies", is_target).await?;
    policy.ok_or_else(|| not_found_error(&format!("exchange policy {id} in realm {realm}"), "exchange list"))
}

async fn create(operator: &OperatorContext, args: ExchangePolicyArgs, rule: ExchangeRule) -> Result<(), CliError> {
    let ExchangePolicyArgs { realm, from, from_scope, to, to_scope, scopes, description, idempotency } = args;
    let rule = rule.api_name().to_owned();
    let scopes = to_scope_rules(&scopes);
    let mut policy = ExchangePolicy { description, rule, from, from_scope, to, to_scope, scopes };
    let build_call = |policy: &ExchangePolicy| {
        ApiCall::with_body(&CREATE, &[&realm], policy).with_idempotency_key(idempotency.key())
    };
    let mut response = operator.call(build_call(&policy)).await;
    if response.as_ref().is_err_and(|failure| failure.is_kind("no-such-client")) {
        for client in [&mut policy.from, &mut policy.to].into_iter().flatten() {
            *client = resolve_client_id(operator, &realm, client).await?;
        }
        response = operator.call(build_call(&policy)).await;
    }
    let response = response.map_err(|failure| idempotency.add_retry_hint(failure))?;
    operator.output.print(&response, render_policy)
}

/// Reads the policy, then replaces it, because the API has no partial update. Fails if it was changed in between.
async fn update(operator: &OperatorContext, args: UpdateExchangePolicyArgs) -> Result<(), CliError> {
    let UpdateExchangePolicyArgs { realm, id, mut changes } = args;
    if changes == ExchangePolicyChanges::default() {
        return Err(empty_update_error("exchange update"));
    }
    let StoredExchangePolicy { revision, mut policy } =
        serde_json::from_value(fetch(operator, &realm, id).await?).map_err(|_| CliError::InvalidResponse)?;
    // A stored ID is never looked up by name: if its client was deleted, it could match another client's name.
    for client in [&mut changes.from, &mut changes.to].into_iter().flatten() {
        *client = resolve_client_id(operator, &realm, client).await?;
    }
    changes.apply_to(&mut policy);
    if policy.rule == ExchangeRule::Deny.api_name() && !policy.scopes.is_empty() {
        return Err(CliError::Usage(
            "a policy that denies applies to all scopes: pass --all-scopes instead of --scope, or keep the rule permit \
             and list only the permitted scopes"
                .to_owned(),
        ));
    }
    let call = ApiCall::with_body(&REPLACE, &[&realm, &id.to_string()], &policy).if_revision(revision);
    operator.call_and_show(call, render_policy).await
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
