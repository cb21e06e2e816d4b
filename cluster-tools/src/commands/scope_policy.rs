//! `woadctl policy`: manages scope policies.

use clap::{Args, Subcommand, ValueEnum};
use serde::Deserialize;
use serde_json::Value;
use woad_admin_api::scope_policy::{
    CREATE, DELETE, LIST, REPLACE, SHOW, SIMULATE_SCOPE_POLICY, ScopePolicyRequest, SimulateScopePolicyRequest,
};

use super::idempotency::IdempotencyArgs;
use super::name_cache::{NameCache, ObjectKind};
use super::report::{self, ReportFormatArgs};
use super::scope_list::parse_scopes;
use super::{OperatorContext, empty_update_error};
use crate::admin::ApiCall;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::table::{array_field, format_cell, render_columns, render_key_values};

#[derive(Subcommand)]
pub(crate) enum PolicyCommand {
    /// Create a scope policy, which permits or denies scopes in users' tokens.
    Create(CreatePolicyArgs),
    /// List the scope policies of a realm.
    List(ListPoliciesArgs),
    /// Show a scope policy.
    Show(PolicyArgs),
    /// Update the given fields of a scope policy.
    Update(UpdatePolicyArgs),
    /// Delete a scope policy.
    Delete(DeletePolicyArgs),
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum PolicyRule {
    Permit,
    Deny,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum MatchingMode {
    Eq,
    Path,
    Regexp,
}

/// Returns a value's name in the API, which is upper case as in INDIGO IAM.
fn to_api_name(value: &impl ValueEnum) -> String {
    value.to_possible_value().map_or_default(|value| value.get_name().to_ascii_uppercase())
}

#[derive(Args)]
pub(crate) struct ListPoliciesArgs {
    /// Realm ID.
    realm: String,
}

#[derive(Args)]
pub(crate) struct PolicyArgs {
    /// Realm ID.
    realm: String,
    /// Policy ID.
    id: u64,
}

#[derive(Args)]
pub(crate) struct CreatePolicyArgs {
    /// Realm ID.
    realm: String,
    /// Whether the scopes are permitted or denied. Among policies that are equally specific to a user, deny wins.
    #[arg(long, value_enum)]
    rule: PolicyRule,
    /// Scope that the policy applies to; can be repeated. Default: all scopes.
    #[arg(long = "scope", value_name = "SCOPE", value_parser = parse_scopes)]
    scopes: Vec<String>,
    /// How requested scopes are matched: eq (equal), path (the path or below) or regexp.
    #[arg(long, value_enum, default_value_t = MatchingMode::Eq)]
    matching: MatchingMode,
    /// Apply only to this user, by ID or user name.
    #[arg(long, value_name = "USER", conflicts_with = "group")]
    user: Option<String>,
    /// Apply to the members of this group, by ID or full name. Default: all users.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Description of the policy.
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    description: String,
    /// Apply only to users whose attribute has this value.
    #[arg(long, value_name = "NAME=VALUE")]
    attribute: Option<String>,
    /// With --rule deny --matching path: also deny the parent directories, whose scopes would open the denied path.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    block_parents: Option<bool>,
    /// Change nothing, and list who would gain or lose which scopes.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    idempotency: IdempotencyArgs,
}

#[derive(Args)]
pub(crate) struct UpdatePolicyArgs {
    #[command(flatten)]
    policy: PolicyArgs,
    /// Whether the scopes are permitted or denied.
    #[arg(long, value_enum)]
    rule: Option<PolicyRule>,
    /// Scope that the policy applies to; can be repeated. Replaces all existing scopes.
    #[arg(long = "scope", value_name = "SCOPE", value_parser = parse_scopes)]
    scopes: Vec<String>,
    /// Apply to all scopes.
    #[arg(long, conflicts_with = "scopes")]
    all_scopes: bool,
    /// How requested scopes are matched: eq (equal), path (the path or below) or regexp.
    #[arg(long, value_enum)]
    matching: Option<MatchingMode>,
    /// Apply only to this user, by ID or user name.
    #[arg(long, value_name = "USER", conflicts_with = "group")]
    user: Option<String>,
    /// Apply to the members of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Apply to all users.
    #[arg(long, alias = "everybody", conflicts_with_all = ["user", "group"])]
    all_users: bool,
    /// Description of the policy; an empty value removes it.
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Apply only to users whose attribute has this value; an empty value removes the condition.
    #[arg(long, value_name = "NAME=VALUE")]
    attribute: Option<String>,
    /// With --rule deny --matching path: also deny the parent directories, whose scopes would open the denied path.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    block_parents: Option<bool>,
    /// Change nothing, and list who would gain or lose which scopes.
    #[arg(long)]
    dry_run: bool,
}

#[derive(Args)]
pub(crate) struct DeletePolicyArgs {
    #[command(flatten)]
    policy: PolicyArgs,
    /// Change nothing, and list who would gain or lose which scopes.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

const FIELDS: [(&str, &str); 8] = [
    ("id", "id"),
    ("description", "description"),
    ("rule", "rule"),
    ("for", "whom"),
    ("matching", "matching"),
    ("scopes", "scopes"),
    ("blocks parents", "block_parents"),
    ("created", "created_ms"),
];

/// Resolves the names of the users and groups that the policies apply to.
async fn resolve_names(operator: &OperatorContext, realm: &str, policies: &[Value]) -> NameCache {
    if !operator.output.is_table() {
        return NameCache::default();
    }
    let referenced_ids = |policy: &Value| {
        [(ObjectKind::User, format_cell(policy, "user")), (ObjectKind::Group, format_cell(policy, "group"))]
    };
    NameCache::fetch(operator, realm, policies.iter().flat_map(referenced_ids)).await
}

/// Formats the users that a policy applies to.
fn format_subject(policy: &Value, names: &NameCache) -> String {
    let subject = match (format_cell(policy, "user").as_str(), format_cell(policy, "group").as_str()) {
        ("-", "-") => "all users".to_owned(),
        ("-", group) => format!("group {}", names.name_or_id(group)),
        (user, _) => format!("user {}", names.name_or_id(user)),
    };
    if policy.get("attribute").is_some() {
        format!("{subject} with {}", format_cell(policy, "attribute"))
    } else {
        subject
    }
}

/// Sends a request and prints the policy in the response.
async fn call_and_show(operator: &OperatorContext, realm: &str, call: ApiCall) -> Result<(), CliError> {
    let response = operator.call(call).await?;
    let names = resolve_names(operator, realm, std::slice::from_ref(&response)).await;
    if let Some(warning) = response.get("warning").and_then(Value::as_str).filter(|_| operator.output.is_table()) {
        crate::output::print_note(&format!("Warning: {warning}."));
    }
    operator.output.print(&response, |policy| {
        let mut view = policy.clone();
        if let Some(fields) = view.as_object_mut() {
            fields.insert("whom".to_owned(), format_subject(policy, &names).into());
        }
        render_key_values(&view, &FIELDS)
    })
}

pub(crate) async fn run(operator: &OperatorContext, command: PolicyCommand) -> Result<(), CliError> {
    match command {
        PolicyCommand::Create(args) => create(operator, args).await,
        PolicyCommand::List(args) => {
            let response = operator.call(ApiCall::new(&LIST, &[&args.realm])).await?;
            let names = resolve_names(operator, &args.realm, array_field(&response, "scope_policies")).await;
            operator.output.print(&response, |response| {
                let build_row = |policy: &Value| {
                    let [rule, matching, scopes, description] =
                        ["rule", "matching", "scopes", "description"].map(|name| format_cell(policy, name));
                    let scopes = if scopes == "-" { "all".to_owned() } else { scopes };
                    let blocks_parents = policy.get("block_parents").is_some();
                    let matching = if blocks_parents { format!("{matching} and parents") } else { matching };
                    vec![format_cell(policy, "id"), rule, format_subject(policy, &names), scopes, matching, description]
                };
                let rows: Vec<_> = array_field(response, "scope_policies").iter().map(build_row).collect();
                render_columns(&["ID", "RULE", "FOR", "SCOPES", "MATCHING", "DESCRIPTION"], &rows)
            })
        }
        PolicyCommand::Show(PolicyArgs { realm, id }) => {
            call_and_show(operator, &realm, ApiCall::new(&SHOW, &[&realm, &id.to_string()])).await
        }
        PolicyCommand::Update(args) => update(operator, args).await,
        PolicyCommand::Delete(DeletePolicyArgs { policy, dry_run: true, .. }) => {
            simulate(operator, &policy.realm, Some(policy.id), None).await
        }
        PolicyCommand::Delete(args) => {
            let PolicyArgs { realm, id } = &args.policy;
            let question =
                format!("Delete scope policy {id} of realm {realm}? New tokens will follow the remaining policies.");
            let parts = [realm.as_str(), &id.to_string()];
            operator.confirm(&args.confirmation, ApiCall::new(&SHOW, &parts), &question).await?;
            operator.delete(ApiCall::new(&DELETE, &parts), "policy", *id).await
        }
    }
}

/// Lists who would gain or lose which scopes.
async fn simulate(
    operator: &OperatorContext,
    realm: &str,
    removed_policy_id: Option<u64>,
    added_policy: Option<ScopePolicyRequest>,
) -> Result<(), CliError> {
    let trial = SimulateScopePolicyRequest { removed_policy_id, added_policy };
    report::show(operator, ReportFormatArgs::default(), || ApiCall::with_body(&SIMULATE_SCOPE_POLICY, &[realm], &trial))
        .await
}

async fn create(operator: &OperatorContext, args: CreatePolicyArgs) -> Result<(), CliError> {
    let CreatePolicyArgs {
        realm,
        rule,
        scopes,
        matching,
        user,
        group,
        description,
        attribute,
        block_parents,
        dry_run,
        idempotency,
    } = args;
    let scopes = Some(scopes).filter(|scopes| !scopes.is_empty());
    let policy = ScopePolicyRequest {
        description,
        rule: to_api_name(&rule),
        matching: to_api_name(&matching),
        user,
        group,
        attribute,
        scopes,
        block_parents: block_parents.unwrap_or_default(),
    };
    if dry_run {
        return simulate(operator, &realm, None, Some(policy)).await;
    }
    let call = ApiCall::with_body(&CREATE, &[&realm], &policy).with_idempotency_key(idempotency.key());
    call_and_show(operator, &realm, call).await.map_err(|failure| idempotency.add_retry_hint(failure))
}

/// The parts of the node's response that are needed to replace a policy.
#[derive(Deserialize)]
struct StoredPolicy {
    revision: u64,
    #[serde(flatten)]
    policy: ScopePolicyRequest,
}

impl UpdatePolicyArgs {
    /// Returns whether no option specifies a change.
    const fn is_empty(&self) -> bool {
        let subject = self.user.is_some() || self.group.is_some() || self.all_users;
        let changes_fields = self.rule.is_some()
            || self.matching.is_some()
            || self.description.is_some()
            || self.attribute.is_some()
            || self.block_parents.is_some();
        !(subject || changes_fields || self.all_scopes || !self.scopes.is_empty())
    }

    /// Returns the old policy with the changes from the options applied.
    fn apply_to(self, old: ScopePolicyRequest) -> ScopePolicyRequest {
        let subject = self.user.is_some() || self.group.is_some() || self.all_users;
        let (user, group) = if subject { (self.user, self.group) } else { (old.user, old.group) };
        ScopePolicyRequest {
            description: self.description.unwrap_or(old.description),
            rule: self.rule.as_ref().map_or(old.rule, to_api_name),
            matching: self.matching.as_ref().map_or(old.matching, to_api_name),
            user,
            group,
            attribute: self.attribute.or(old.attribute).filter(|text| !text.is_empty()),
            block_parents: self.block_parents.unwrap_or(old.block_parents),
            scopes: match (self.scopes, self.all_scopes) {
                (_, true) => None,
                (scopes, _) if scopes.is_empty() => old.scopes,
                (scopes, _) => Some(scopes),
            },
        }
    }
}

/// Reads the policy, then replaces it, because the API has no partial update. Fails if it was changed in between.
async fn update(operator: &OperatorContext, args: UpdatePolicyArgs) -> Result<(), CliError> {
    if args.is_empty() {
        return Err(empty_update_error("policy update"));
    }
    let realm = args.policy.realm.clone();
    let id = args.policy.id.to_string();
    let parts = [realm.as_str(), id.as_str()];
    let response = operator.call(ApiCall::new(&SHOW, &parts)).await?;
    let StoredPolicy { revision, policy } = serde_json::from_value(response).map_err(|_| CliError::InvalidResponse)?;
    if args.dry_run {
        return simulate(operator, &realm, Some(args.policy.id), Some(args.apply_to(policy))).await;
    }
    call_and_show(operator, &realm, ApiCall::with_body(&REPLACE, &parts, &args.apply_to(policy)).if_revision(revision))
        .await
}
