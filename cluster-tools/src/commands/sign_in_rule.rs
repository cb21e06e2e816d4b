//! `woadctl sign-in-rule`: manages the ordered sign-in rules of a realm or a client.

use std::num::NonZeroUsize;

use clap::{Args, Subcommand};
use serde_json::Value;
use woad_admin_api::sign_in_rule::{
    LIST, LIST_FOR_CLIENT, SET, SET_FOR_CLIENT, SetSignInRulesRequest, SignInRule, SignInRulesView, TRY,
    TrySignInRulesRequest,
};

use super::claim::join_lines;
use super::client::resolve_client_id;
use super::scope_list::parse_scopes;
use super::{OperatorContext, not_found_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;
use crate::table::{array_field, format_cell, render_columns};

#[derive(Subcommand)]
pub(crate) enum SignInRuleCommand {
    /// Create a rule, or update the given fields of an existing one. The first rule whose condition is true decides.
    Set(SetRuleArgs),
    /// List the rules of a realm or client, in the order of their evaluation.
    List(RuleListArgs),
    /// Show which rules would decide a user's sign-in.
    Try(TryRulesArgs),
    /// Delete a rule.
    Delete(DeleteRuleArgs),
}

#[derive(Args)]
pub(crate) struct RuleListArgs {
    /// Realm ID.
    realm: String,
    /// Client, by ID or name. Default: the rules of the realm, which apply to every sign-in.
    #[arg(long)]
    client: Option<String>,
}

#[derive(Args)]
pub(crate) struct SetRuleArgs {
    #[command(flatten)]
    list: RuleListArgs,
    /// Name of the rule.
    name: String,
    /// Jinja condition over user, attributes, groups, `realm_roles`, amr and acr; for a client also over roles, client
    /// and scopes. Required for a new rule.
    #[arg(long = "if", visible_alias = "condition", value_name = "CONDITION")]
    condition: Option<String>,
    /// Effect of the rule: allow, deny or require-mfa. Required for a new rule.
    #[arg(long)]
    action: Option<String>,
    /// Message for a user whom the rule denies.
    #[arg(long, value_name = "TEXT")]
    message: Option<String>,
    /// Position in the list, starting at 1. Default: unchanged, or last for a new rule.
    #[arg(long, value_name = "NUMBER")]
    position: Option<NonZeroUsize>,
    /// Save nothing, and show the result for this user, by ID or user name.
    #[arg(long = "try", value_name = "USER")]
    trial_user: Option<String>,
}

#[derive(Args)]
pub(crate) struct TryRulesArgs {
    #[command(flatten)]
    list: RuleListArgs,
    /// User, by ID or user name.
    #[arg(long)]
    user: String,
    /// Scopes that the client gets, separated by spaces. Default: all that it holds.
    #[arg(long, value_name = "SCOPES", value_parser = parse_scopes, requires = "client")]
    scope: Option<String>,
    /// Assume that the user presents a second factor in addition to their password.
    #[arg(long)]
    mfa: bool,
}

#[derive(Args)]
pub(crate) struct DeleteRuleArgs {
    #[command(flatten)]
    list: RuleListArgs,
    /// Name of the rule.
    name: String,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// The owner of a list: a realm, or one of its clients by ID.
struct RuleOwner {
    realm: String,
    client: Option<String>,
}

impl RuleOwner {
    async fn resolve(
        operator: &OperatorContext,
        RuleListArgs { realm, client }: RuleListArgs,
    ) -> Result<Self, CliError> {
        let client = match client {
            Some(client) => Some(resolve_client_id(operator, &realm, &client).await?),
            None => None,
        };
        Ok(Self { realm, client })
    }

    fn build_list_call(&self) -> ApiCall {
        match &self.client {
            Some(client) => ApiCall::new(&LIST_FOR_CLIENT, &[&self.realm, client]),
            None => ApiCall::new(&LIST, &[&self.realm]),
        }
    }

    async fn load(&self, operator: &OperatorContext) -> Result<Vec<SignInRule>, CliError> {
        let view = serde_json::from_value::<SignInRulesView>(operator.call(self.build_list_call()).await?);
        view.map(|view| view.rules).map_err(|_| CliError::InvalidResponse)
    }

    /// Builds the request that saves `rules`, unless the list is no longer `expected`.
    fn build_set_call(&self, rules: Vec<SignInRule>, expected: Vec<SignInRule>) -> ApiCall {
        let body = SetSignInRulesRequest { rules, expected: Some(expected) };
        match &self.client {
            Some(client) => ApiCall::with_body(&SET_FOR_CLIENT, &[&self.realm, client], &body),
            None => ApiCall::with_body(&SET, &[&self.realm], &body),
        }
    }

    async fn try_rules(self, operator: &OperatorContext, trial: TrySignInRulesRequest) -> Result<(), CliError> {
        let body = TrySignInRulesRequest { client: self.client, ..trial };
        operator.call_and_show(ApiCall::with_body(&TRY, &[&self.realm], &body), render_trial).await
    }
}

fn render_list(response: &Value) -> String {
    let to_row = |(index, rule): (usize, &Value)| {
        let rule = join_lines(rule, "condition");
        let cells = ["name", "action", "condition", "message"].map(|field| format_cell(&rule, field));
        [(index + 1).to_string()].into_iter().chain(cells).collect()
    };
    let rows: Vec<Vec<String>> = array_field(response, "rules").iter().enumerate().map(to_row).collect();
    let table = render_columns(&["POSITION", "NAME", "ACTION", "CONDITION", "MESSAGE"], &rows);
    match response.get("clients_with_rules") {
        Some(_) => format!("{table}\nclients with their own rules: {}\n", format_cell(response, "clients_with_rules")),
        None => table,
    }
}

/// Renders the deciding rules in a list field, one sentence per line.
pub(super) fn render_decisions(response: &Value, field: &str) -> String {
    array_field(response, field).iter().map(|decision| format_cell(decision, "description") + "\n").collect()
}

fn render_trial(response: &Value) -> String {
    let decisions = render_decisions(response, "decisions");
    let reasons = if decisions.is_empty() { "no rule applies\n" } else { &decisions };
    format!("outcome: {}\n{reasons}", format_cell(response, "outcome"))
}

async fn set(operator: &OperatorContext, args: SetRuleArgs) -> Result<(), CliError> {
    let SetRuleArgs { list, name, condition, action, message, position, trial_user } = args;
    let owner = RuleOwner::resolve(operator, list).await?;
    let stored = owner.load(operator).await?;
    let mut rules = stored.clone();
    let old_index = rules.iter().position(|rule| rule.name == name.trim());
    if old_index.is_none() && (condition.is_none() || action.is_none()) {
        return Err(CliError::Usage("a new rule needs --if CONDITION and --action ACTION".to_owned()));
    }
    let old = old_index.map_or_default(|index| rules.remove(index));
    let action = action.unwrap_or(old.action);
    let message =
        message.unwrap_or_else(|| if action.eq_ignore_ascii_case("deny") { old.message } else { String::new() });
    let index = position.map(|position| position.get() - 1).or(old_index).unwrap_or(usize::MAX).min(rules.len());
    rules.insert(index, SignInRule { name, condition: condition.unwrap_or(old.condition), action, message });
    let Some(user) = trial_user else {
        return operator.call_and_show(owner.build_set_call(rules, stored), render_list).await;
    };
    owner
        .try_rules(operator, TrySignInRulesRequest { user, rules: Some(rules), ..TrySignInRulesRequest::default() })
        .await?;
    print_note("Nothing was saved. To save the rule, repeat the command without --try.");
    Ok(())
}

async fn delete(
    operator: &OperatorContext,
    DeleteRuleArgs { list, name, confirmation }: DeleteRuleArgs,
) -> Result<(), CliError> {
    let owner = RuleOwner::resolve(operator, list).await?;
    let stored = owner.load(operator).await?;
    let rules: Vec<SignInRule> = stored.iter().filter(|rule| rule.name != name).cloned().collect();
    let description = match &owner.client {
        Some(client) => format!("sign-in rule {name} of client {client}"),
        None => format!("sign-in rule {name} of realm {}", owner.realm),
    };
    if rules.len() == stored.len() {
        return Err(not_found_error(&description, "sign-in-rule list"));
    }
    confirmation.confirm(&format!("Delete {description}?"))?;
    operator.delete(owner.build_set_call(rules, stored), "sign-in rule", name).await
}

pub(crate) async fn run(operator: &OperatorContext, command: SignInRuleCommand) -> Result<(), CliError> {
    match command {
        SignInRuleCommand::Set(args) => set(operator, args).await,
        SignInRuleCommand::List(list) => {
            operator.call_and_show(RuleOwner::resolve(operator, list).await?.build_list_call(), render_list).await
        }
        SignInRuleCommand::Try(TryRulesArgs { list, user, scope, mfa }) => {
            let trial = TrySignInRulesRequest { user, scope, mfa, ..TrySignInRulesRequest::default() };
            RuleOwner::resolve(operator, list).await?.try_rules(operator, trial).await
        }
        SignInRuleCommand::Delete(args) => delete(operator, args).await,
    }
}
