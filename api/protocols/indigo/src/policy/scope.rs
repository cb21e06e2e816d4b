//! `/iam/scope_policies`.

use axum::Json;
use raft_store_core::{Abort, Read, Stored};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::policy::{
    self, CreatePolicyError, Matching, PolicyFields, PolicyId, Rule, ScopePolicies, Selector, UpdatePolicyError,
};
use woad_identity::step::Stop;
use woad_identity::{DomainError, GroupId, UserId};

use crate::objects::{Shown, text_of};
use crate::operation::{Call, Empty, MemberCall, Operation, Operations};

const PATH: &str = "/iam/scope_policies";
const ONE: &str = "/iam/scope_policies/{id}";
const INVALID: &str = "Invalid scope policy";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List scope policies"), list)
        .with(&Operation::post(PATH, "Create a scope policy"), create)
        .with(&Operation::get("/iam/scope_policies/to_opa", "List scope policies in Open Policy Agent format"), for_opa)
        .with(&Operation::get(ONE, "Get a scope policy"), show)
        .with(&Operation::put(ONE, "Replace a scope policy"), replace)
        .with(&Operation::delete(ONE, "Delete a scope policy"), delete)
}

/// A scope policy.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct ScopePolicyView {
    id: u64,
    description: Option<String>,
    creation_time: String,
    last_update_time: String,
    rule: &'static str,
    matching_policy: &'static str,
    /// The account that the policy applies to. Without an account or group, it applies to all users.
    account: Option<PolicyAccount>,
    group: Option<PolicyGroup>,
    /// Restricts the policy to users with this attribute value, such as `site=cern`. INDIGO IAM does not have this
    /// field.
    #[serde(skip_serializing_if = "Option::is_none")]
    attribute: Option<String>,
    /// The scopes that the policy applies to. Null means all scopes.
    scopes: Option<Vec<String>>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct PolicyAccount {
    uuid: String,
    username: String,
    location: String,
}

#[derive(Debug, Serialize, JsonSchema)]
struct PolicyGroup {
    uuid: String,
    name: String,
    location: String,
}

/// A scope policy to create or replace.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct NewScopePolicy {
    #[serde(default)]
    description: Option<String>,
    /// `PERMIT` or `DENY`.
    #[serde(default)]
    rule: Option<String>,
    /// `EQ`, `PATH` or `REGEXP`.
    #[serde(default)]
    matching_policy: Option<String>,
    #[serde(default)]
    account: Option<PolicySubject>,
    #[serde(default)]
    group: Option<PolicySubject>,
    /// The scopes that the policy applies to. If there are none, it applies to all scopes.
    #[serde(default)]
    scopes: Option<Vec<Option<String>>>,
}

/// A user or a group.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
struct PolicySubject {
    #[serde(default)]
    uuid: Option<String>,
}

fn view<R: Read>(
    seen: Seen<'_, R>,
    call: &MemberCall,
    stored: &Stored<ScopePolicies>,
) -> Result<ScopePolicyView, Abort> {
    let (fields, shown) = (stored.row.fields()?, Shown::new(seen, &call.realm.row));
    let account = match fields.selector {
        Selector::Account(id) => seen.user(id)?.map(|person| PolicyAccount {
            uuid: id.to_string(),
            username: person.row.user_name.clone(),
            location: shown.member(&person).at,
        }),
        _ => None,
    };
    let group = match fields.selector {
        Selector::Group(id) => shown.subgroup(id)?,
        _ => None,
    };
    Ok(ScopePolicyView {
        id: stored.key.1.0,
        description: Some(fields.description).filter(|text| !text.is_empty()),
        creation_time: text_of(stored.row.created_ms),
        last_update_time: text_of(stored.row.modified_ms),
        rule: fields.rule.name(),
        matching_policy: fields.matching.name(),
        account,
        group: group.map(|group| PolicyGroup { uuid: group.value, name: group.display, location: group.at }),
        attribute: fields.attribute.map(|(name, value)| format!("{name}={value}")),
        scopes: fields.scopes,
    })
}

fn invalid(fault: &str) -> IamError {
    IamError::bad(format!("{INVALID}: {fault}"))
}

/// Determines the users that the policy applies to.
fn selector(policy: &NewScopePolicy) -> Result<Selector, IamError> {
    let uuid = |subject: &PolicySubject| subject.uuid.clone().filter(|uuid| !uuid.is_empty());
    match (&policy.account, &policy.group) {
        (None, None) => Ok(Selector::Everybody),
        (Some(account), None) => {
            let id = uuid(account).ok_or_else(|| invalid("the account uuid must be a valid UUID"))?;
            UserId::parse(&id).map(Selector::Account).map_err(|_| no_account())
        }
        (None, Some(group)) => {
            let id = uuid(group).ok_or_else(|| IamError::bad("group uuid must be a valid UUID"))?;
            GroupId::parse(&id).map(Selector::Group).map_err(|_| no_group())
        }
        (Some(_), Some(_)) => Err(invalid("group and account cannot be both non-null")),
    }
}

fn no_account() -> IamError {
    invalid("no IAM account found for the given UUID")
}

fn no_group() -> IamError {
    IamError::bad("no group found for the given UUID")
}

fn no_policy(id: &str) -> IamError {
    IamError::not_found(format!("No scope policy found for id: {id}"))
}

impl NewScopePolicy {
    fn fields(self) -> Result<PolicyFields, IamError> {
        let selector = selector(&self)?;
        let rule = self.rule.filter(|rule| !rule.is_empty()).ok_or_else(|| invalid("rule cannot be empty"))?;
        let rule = Rule::by_name(&rule).ok_or_else(|| invalid("allowed values for 'rule' are: 'PERMIT', 'DENY'"))?;
        let matching = self.matching_policy.filter(|matching| !matching.is_empty());
        let matching = matching.ok_or_else(|| invalid("matching policy cannot be empty or null"))?;
        let matching = Matching::by_name(&matching)
            .ok_or_else(|| invalid("allowed values for 'matchingPolicy' are: 'EQ', 'REGEXP', 'PATH'"))?;
        let scopes = self.scopes.filter(|scopes| !scopes.is_empty());
        if scopes.is_none() && matching != Matching::Equal {
            return Err(invalid("custom matching policy requires one or more scopes"));
        }
        let scopes: Option<Option<Vec<String>>> = scopes.map(|scopes| scopes.into_iter().collect());
        let scopes = scopes.map(|scopes| scopes.ok_or_else(|| invalid("null scope found"))).transpose()?;
        let wrong = |scope: &String| scope.is_empty() || scope.len() > policy::MAX_POLICY_SCOPE;
        if scopes.iter().flatten().any(wrong) {
            return Err(invalid("scope length must be >= 1 and < 255 characters"));
        }
        let description = self.description.unwrap_or_default();
        if description.chars().count() > policy::MAX_DESCRIPTION {
            return Err(invalid("The description string must be at most 512 characters long"));
        }
        Ok(PolicyFields { description, rule, matching, selector, attribute: None, scopes, block_parents: false })
    }
}

fn refused(error: &CreatePolicyError) -> IamError {
    match error {
        CreatePolicyError::NoSuchAccount => no_account(),
        CreatePolicyError::NoSuchGroup => no_group(),
        CreatePolicyError::Duplicate(id) => {
            let found = "found equivalent policies in repository with ids";
            IamError::bad(format!("Duplicate policy error: {found}: {id}"))
        }
        other => invalid(&other.to_string()),
    }
}

fn policy_id(call: &MemberCall) -> Result<PolicyId, IamError> {
    let text = call.parameter(0);
    text.parse().map(PolicyId).map_err(|_| no_policy(text))
}

async fn asked(call: &Call<NewScopePolicy>) -> Result<PolicyFields, IamError> {
    call.body(Right::Administer).await.map_err(|error| super::unreadable(INVALID, error))?.fields()
}

async fn all(call: &MemberCall) -> Result<Vec<ScopePolicyView>, IamError> {
    call.read(|read| {
        let seen = call.see(read, Right::ReadRealm)?;
        Ok(seen.policies()?.iter().map(|policy| view(seen, call, policy)).collect::<Result<_, _>>()?)
    })
    .await
}

async fn list(call: Call) -> Result<Json<Vec<ScopePolicyView>>, IamError> {
    all(&call).await.map(Json)
}

async fn show(call: Call) -> Result<Json<ScopePolicyView>, IamError> {
    let found = call.read(|read| {
        let seen = call.see(read, Right::ReadRealm)?;
        let policy = seen.policy(policy_id(&call)?)?.ok_or_else(|| no_policy(call.parameter(0)))?;
        Ok(view(seen, &call, &policy)?)
    });
    found.await.map(Json)
}

async fn create(call: Call<NewScopePolicy>) -> Result<Empty<201>, IamError> {
    let fields = asked(&call).await;
    let made = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let made = policy::create(tx, call.realm_id(), &fields.clone()?, &call.caller)?;
        Ok(made.into_inner().map(drop).map_err(|error| refused(&error))?)
    });
    made.await?;
    Ok(Empty)
}

async fn replace(call: Call<NewScopePolicy>) -> Result<(), IamError> {
    let fields = asked(&call).await;
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        // INDIGO's clients do not know about attributes or `block_parents`, and must not widen a policy by sending it
        // back.
        let stored = call
            .see(tx, Right::Administer)?
            .policy(policy_id(&call)?)?
            .map(|stored| stored.row.fields())
            .transpose()?;
        let mut fields = fields.clone()?;
        if let Some(stored) = stored {
            fields.attribute = stored.attribute;
            fields.block_parents = stored.block_parents && fields.denies_paths();
        }
        let done = policy::update(tx, call.realm_id(), policy_id(&call)?, &fields, None, &call.caller)?;
        let refusal = |error| -> Stop<IamError> {
            match error {
                UpdatePolicyError::NotFound => no_policy(call.parameter(0)).into(),
                UpdatePolicyError::Refused(error) => refused(&error).into(),
                UpdatePolicyError::Changed => IamError::from(DomainError::from(error)).into(),
            }
        };
        done.into_inner().map(drop).map_err(refusal)
    });
    done.await.map(drop)
}

async fn delete(call: Call) -> Result<(), IamError> {
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let done = policy::delete(tx, call.realm_id(), policy_id(&call)?, None, &call.caller)?;
        Ok(done.into_inner().map_err(|_| no_policy(call.parameter(0)))?)
    });
    done.await.map(drop)
}

/// Scope policies in Open Policy Agent format.
#[derive(Debug, Serialize, JsonSchema)]
struct OpaPolicies {
    policies: Vec<OpaPolicy>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct OpaPolicy {
    /// The account or group that the policy applies to. If absent, it applies to all users.
    #[serde(skip_serializing_if = "Option::is_none")]
    actor: Option<OpaActor>,
    #[serde(skip_serializing_if = "Option::is_none")]
    description: Option<String>,
    matching_policy: &'static str,
    rule: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    scopes: Option<Vec<String>>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct OpaActor {
    id: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    username: Option<String>,
    #[serde(rename = "type")]
    kind: &'static str,
}

impl From<ScopePolicyView> for OpaPolicy {
    fn from(policy: ScopePolicyView) -> Self {
        let person = policy.account.map(|account| OpaActor {
            id: account.uuid,
            name: None,
            username: Some(account.username),
            kind: "account",
        });
        let group = policy.group.map(|group| OpaActor {
            id: group.uuid,
            name: Some(group.name),
            username: None,
            kind: "group",
        });
        Self {
            actor: person.or(group),
            description: policy.description,
            matching_policy: policy.matching_policy,
            rule: policy.rule,
            scopes: policy.scopes,
        }
    }
}

/// Exports the policies for Open Policy Agent. Its rules have no regular expressions, so policies that use them are
/// omitted, as in INDIGO IAM.
async fn for_opa(call: Call) -> Result<Json<OpaPolicies>, IamError> {
    let all = all(&call).await?;
    let plain = all.into_iter().filter(|policy| policy.matching_policy != Matching::Regexp.name());
    // This format cannot express an attribute, so such a permit policy would apply to all users.
    let plain = plain.filter(|policy| policy.attribute.is_none() || policy.rule == Rule::Deny.name());
    Ok(Json(OpaPolicies { policies: plain.map(OpaPolicy::from).collect() }))
}
