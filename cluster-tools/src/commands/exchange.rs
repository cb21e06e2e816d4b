//! `woadctl exchange`: manages token exchange policies.

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::exchange::{CREATE, DELETE, ExchangePolicy, LIST, ScopeRule};

use super::Operator;
use super::client::find_client;
use super::idempotency::IdempotencyArgs;
use super::scopes::scopes;
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, list};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Permit a client to exchange another client's tokens for its own. The client also needs the token-exchange grant
    /// type.
    Permit(RuleArgs),
    /// Deny an exchange that another policy permits.
    Deny(RuleArgs),
    /// List the exchange policies of a realm.
    List(ListArgs),
    /// Delete an exchange policy.
    Delete(DeleteArgs),
}

#[derive(Args)]
pub(crate) struct ListArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct RuleArgs {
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
    #[arg(long = "scope", value_name = "SCOPE", value_parser = scopes)]
    scopes: Vec<String>,
    /// Description of the policy.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct DeleteArgs {
    /// Realm ID.
    realm: String,
    /// Policy ID.
    id: u64,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Returns a permit rule for each scope. One argument may contain several scopes.
fn permitted(scopes: &[String]) -> Vec<ScopeRule> {
    let rule = |scope: &str| ScopeRule {
        rule: "PERMIT".to_owned(),
        matching: if scope.contains(":/") { "PATH" } else { "EQ" }.to_owned(),
        scope: scope.to_owned(),
    };
    scopes.iter().flat_map(|word| word.split_whitespace()).map(rule).collect()
}

fn side(policy: &Value, client: &str, scope: &str) -> String {
    match (cell(policy, client).as_str(), cell(policy, scope).as_str()) {
        ("-", "-") => "all".to_owned(),
        ("-", scope) => format!("all with {scope}"),
        (client, _) => client.to_owned(),
    }
}

fn scopes_of(policy: &Value) -> String {
    let one = |rule: &Value| {
        let (denies, scope) = (cell(rule, "rule") == "DENY", cell(rule, "scope"));
        if denies { format!("not {scope}") } else { scope }
    };
    let all: Vec<String> = list(policy, "scopes").iter().map(one).collect();
    if all.is_empty() { "all".to_owned() } else { all.join(" ") }
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Permit(args) => create(operator, args, "PERMIT").await,
        Command::Deny(args) => create(operator, args, "DENY").await,
        Command::List(ListArgs { realm }) => {
            let answer = operator.call(Call::ask(&LIST, &[&realm])).await?;
            operator.output.show(&answer, |answer| {
                let row = |policy: &Value| {
                    let (from, to) = (side(policy, "from", "from_scope"), side(policy, "to", "to_scope"));
                    let [id, rule, description] = ["id", "rule", "description"].map(|name| cell(policy, name));
                    vec![id, rule, from, to, scopes_of(policy), description]
                };
                let rows: Vec<_> = list(answer, "exchange_policies").iter().map(row).collect();
                columns(&["ID", "RULE", "TOKENS OF", "EXCHANGED BY", "SCOPES", "DESCRIPTION"], &rows)
            })
        }
        Command::Delete(DeleteArgs { realm, id, confirmation }) => {
            let question = format!(
                "Delete exchange policy {id} of realm {realm}? Tokens that were exchanged under it remain valid."
            );
            let all = (Call::ask(&LIST, &[&realm]), "exchange_policies");
            let what = format!("exchange policy {id} in realm {realm}");
            let is_it = |policy: &Value| policy.get("id").and_then(Value::as_u64) == Some(id);
            operator.confirm_listed(&confirmation, all, is_it, (&what, "exchange list"), &question).await?;
            operator.delete(Call::ask(&DELETE, &[&realm, &id.to_string()]), "exchange policy", id).await
        }
    }
}

async fn create(operator: &Operator, args: RuleArgs, rule: &str) -> Result<(), Failure> {
    let RuleArgs { realm, from, from_scope, to, to_scope, scopes, description, idempotency } = args;
    let scopes = permitted(&scopes);
    let mut policy = ExchangePolicy { description, rule: rule.to_owned(), from, from_scope, to, to_scope, scopes };
    let call = |policy: &ExchangePolicy| Call::send(&CREATE, &[&realm], policy).with_key(idempotency.key());
    let mut answer = operator.call(call(&policy)).await;
    if answer.as_ref().is_err_and(|failure| failure.is_kind("no-such-client")) {
        for client in [&mut policy.from, &mut policy.to].into_iter().flatten() {
            *client = find_client(operator, &realm, client).await?;
        }
        answer = operator.call(call(&policy)).await;
    }
    let answer = answer.map_err(|failure| idempotency.explain(failure))?;
    operator.output.show(&answer, |policy| {
        let mut shown = policy.clone();
        if let Some(fields) = shown.as_object_mut() {
            fields.insert("tokens_of".to_owned(), side(policy, "from", "from_scope").into());
            fields.insert("by".to_owned(), side(policy, "to", "to_scope").into());
            fields.insert("for".to_owned(), scopes_of(policy).into());
        }
        let names = [
            ("id", "id"),
            ("rule", "rule"),
            ("tokens of", "tokens_of"),
            ("exchanged by", "by"),
            ("scopes", "for"),
            ("description", "description"),
        ];
        fields(&shown, &names)
    })
}
