//! `woadctl policy`: manages scope policies.

use clap::{Args, Subcommand, ValueEnum};
use serde::Deserialize;
use serde_json::Value;
use woad_admin_api::authorisation::{ScopePolicyTrial, TRY_SCOPE_POLICY};
use woad_admin_api::policy::{CREATE, DELETE, LIST, Policy, REPLACE, SHOW};

use super::idempotency::IdempotencyArgs;
use super::names::{Kind, Names};
use super::report::{self, Form};
use super::scopes::scopes;
use super::{Operator, idle};
use crate::admin::Call;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::table::{cell, columns, fields, list};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a scope policy, which permits or denies scopes in users' tokens.
    Create(CreateArgs),
    /// List the scope policies of a realm.
    List(ListArgs),
    /// Show a scope policy.
    Show(PolicyArgs),
    /// Update the given fields of a scope policy.
    Update(UpdateArgs),
    /// Delete a scope policy.
    Delete(DeleteArgs),
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Rule {
    Permit,
    Deny,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Matching {
    Eq,
    Path,
    Regexp,
}

/// Returns a value's name in the API, which is upper case as in INDIGO IAM.
fn upper(value: &impl ValueEnum) -> String {
    value.to_possible_value().map(|value| value.get_name().to_ascii_uppercase()).unwrap_or_default()
}

#[derive(Args)]
pub(crate) struct ListArgs {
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
pub(crate) struct CreateArgs {
    /// Realm ID.
    realm: String,
    /// Whether the scopes are permitted or denied. Among policies that are equally specific to a user, deny wins.
    #[arg(long, value_enum)]
    rule: Rule,
    /// Scope that the policy applies to; can be repeated. Default: all scopes.
    #[arg(long = "scope", value_name = "SCOPE", value_parser = scopes)]
    scopes: Vec<String>,
    /// How requested scopes are matched: eq (equal), path (the path or below) or regexp.
    #[arg(long, value_enum, default_value_t = Matching::Eq)]
    matching: Matching,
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
pub(crate) struct UpdateArgs {
    #[command(flatten)]
    policy: PolicyArgs,
    /// Whether the scopes are permitted or denied.
    #[arg(long, value_enum)]
    rule: Option<Rule>,
    /// Scope that the policy applies to; can be repeated. Replaces all existing scopes.
    #[arg(long = "scope", value_name = "SCOPE", value_parser = scopes)]
    scopes: Vec<String>,
    /// Apply to all scopes.
    #[arg(long, conflicts_with = "scopes")]
    all_scopes: bool,
    /// How requested scopes are matched: eq (equal), path (the path or below) or regexp.
    #[arg(long, value_enum)]
    matching: Option<Matching>,
    /// Apply only to this user, by ID or user name.
    #[arg(long, value_name = "USER", conflicts_with = "group")]
    user: Option<String>,
    /// Apply to the members of this group, by ID or full name.
    #[arg(long, value_name = "GROUP")]
    group: Option<String>,
    /// Apply to all users.
    #[arg(long, conflicts_with_all = ["user", "group"])]
    everybody: bool,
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
pub(crate) struct DeleteArgs {
    #[command(flatten)]
    policy: PolicyArgs,
    /// Change nothing, and list who would gain or lose which scopes.
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    confirmation: Confirmation,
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
async fn names(operator: &Operator, realm: &str, policies: &[Value]) -> Names {
    if !operator.output.is_table() {
        return Names::default();
    }
    let of = |policy: &Value| [(Kind::User, cell(policy, "user")), (Kind::Group, cell(policy, "group"))];
    Names::find(operator, realm, policies.iter().flat_map(of)).await
}

/// Formats the users that a policy applies to.
fn whom(policy: &Value, names: &Names) -> String {
    let whom = match (cell(policy, "user").as_str(), cell(policy, "group").as_str()) {
        ("-", "-") => "everybody".to_owned(),
        ("-", group) => format!("group {}", names.of(group)),
        (user, _) => format!("user {}", names.of(user)),
    };
    if policy.get("attribute").is_some() { format!("{whom} with {}", cell(policy, "attribute")) } else { whom }
}

/// Sends a request and prints the policy in the response.
async fn show(operator: &Operator, realm: &str, call: Call) -> Result<(), Failure> {
    let answer = operator.call(call).await?;
    let names = names(operator, realm, std::slice::from_ref(&answer)).await;
    if let Some(warning) = answer.get("warning").and_then(Value::as_str).filter(|_| operator.output.is_table()) {
        crate::output::note(&format!("Warning: {warning}."));
    }
    operator.output.show(&answer, |policy| {
        let mut shown = policy.clone();
        if let Some(fields) = shown.as_object_mut() {
            fields.insert("whom".to_owned(), whom(policy, &names).into());
        }
        fields(&shown, &FIELDS)
    })
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(args) => create(operator, args).await,
        Command::List(args) => {
            let answer = operator.call(Call::ask(&LIST, &[&args.realm])).await?;
            let names = names(operator, &args.realm, list(&answer, "scope_policies")).await;
            operator.output.show(&answer, |answer| {
                let row = |policy: &Value| {
                    let [rule, matching, scopes, description] =
                        ["rule", "matching", "scopes", "description"].map(|name| cell(policy, name));
                    let scopes = if scopes == "-" { "all".to_owned() } else { scopes };
                    let blocks_parents = policy.get("block_parents").is_some();
                    let matching = if blocks_parents { format!("{matching} and parents") } else { matching };
                    vec![cell(policy, "id"), rule, whom(policy, &names), scopes, matching, description]
                };
                let rows: Vec<_> = list(answer, "scope_policies").iter().map(row).collect();
                columns(&["ID", "RULE", "FOR", "SCOPES", "MATCHING", "DESCRIPTION"], &rows)
            })
        }
        Command::Show(PolicyArgs { realm, id }) => {
            show(operator, &realm, Call::ask(&SHOW, &[&realm, &id.to_string()])).await
        }
        Command::Update(args) => update(operator, args).await,
        Command::Delete(DeleteArgs { policy, dry_run: true, .. }) => {
            try_out(operator, &policy.realm, Some(policy.id), None).await
        }
        Command::Delete(args) => {
            let PolicyArgs { realm, id } = &args.policy;
            let question =
                format!("Delete scope policy {id} of realm {realm}? New tokens will follow the remaining policies.");
            let parts = [realm.as_str(), &id.to_string()];
            operator.confirm(&args.confirmation, Call::ask(&SHOW, &parts), &question).await?;
            operator.delete(Call::ask(&DELETE, &parts), "policy", *id).await
        }
    }
}

/// Lists who would gain or lose which scopes.
async fn try_out(operator: &Operator, realm: &str, without: Option<u64>, with: Option<Policy>) -> Result<(), Failure> {
    let trial = ScopePolicyTrial { without, with };
    report::show(operator, Form::default(), || Call::send(&TRY_SCOPE_POLICY, &[realm], &trial)).await
}

async fn create(operator: &Operator, args: CreateArgs) -> Result<(), Failure> {
    let CreateArgs {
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
    let policy = Policy {
        description,
        rule: upper(&rule),
        matching: upper(&matching),
        user,
        group,
        attribute,
        scopes,
        block_parents: block_parents.unwrap_or_default(),
    };
    if dry_run {
        return try_out(operator, &realm, None, Some(policy)).await;
    }
    let call = Call::send(&CREATE, &[&realm], &policy).with_key(idempotency.key());
    show(operator, &realm, call).await.map_err(|failure| idempotency.explain(failure))
}

/// The parts of the node's response that are needed to replace a policy.
#[derive(Deserialize)]
struct Known {
    revision: u64,
    #[serde(flatten)]
    policy: Policy,
}

impl UpdateArgs {
    /// Returns whether no option specifies a change.
    const fn is_idle(&self) -> bool {
        let whom = self.user.is_some() || self.group.is_some() || self.everybody;
        let what = self.rule.is_some()
            || self.matching.is_some()
            || self.description.is_some()
            || self.attribute.is_some()
            || self.block_parents.is_some();
        !(whom || what || self.all_scopes || !self.scopes.is_empty())
    }

    /// Returns the old policy with the changes from the options applied.
    fn over(self, old: Policy) -> Policy {
        let whom = self.user.is_some() || self.group.is_some() || self.everybody;
        let (user, group) = if whom { (self.user, self.group) } else { (old.user, old.group) };
        Policy {
            description: self.description.unwrap_or(old.description),
            rule: self.rule.as_ref().map_or(old.rule, upper),
            matching: self.matching.as_ref().map_or(old.matching, upper),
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
async fn update(operator: &Operator, args: UpdateArgs) -> Result<(), Failure> {
    if args.is_idle() {
        return Err(idle("policy update"));
    }
    let (realm, id) = (args.policy.realm.clone(), args.policy.id.to_string());
    let parts = [realm.as_str(), id.as_str()];
    let answer = operator.call(Call::ask(&SHOW, &parts)).await?;
    let Known { revision, policy } = serde_json::from_value(answer).map_err(|_| Failure::Answer)?;
    if args.dry_run {
        return try_out(operator, &realm, Some(args.policy.id), Some(args.over(policy))).await;
    }
    show(operator, &realm, Call::send(&REPLACE, &parts, &args.over(policy)).if_revision(revision)).await
}
