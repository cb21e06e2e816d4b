//! Manages scope policies and exports them for Open Policy Agent: `/iam/scope_policies`.

use axum::Json;
use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::tokens::scope_policy::{
    self, CreatePolicyError, MatchingPolicy, PolicyFields, PolicyId, PolicyRule, ScopePolicies, UpdatePolicyError,
    UserSelector,
};
use woad_identity::transaction_step::HandlerError;
use woad_identity::{DomainError, GroupId, RecordKey as _, UserId};

use crate::objects::{ObjectRenderer, format_timestamp};
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const PATH: &str = "/iam/scope_policies";
const ITEM_PATH: &str = "/iam/scope_policies/{id}";
const INVALID_POLICY: &str = "Invalid scope policy";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List scope policies"), list)
        .with(&Operation::post(PATH, "Create a scope policy"), create)
        .with(
            &Operation::get("/iam/scope_policies/to_opa", "List scope policies in Open Policy Agent format"),
            export_for_opa,
        )
        .with(&Operation::get(ITEM_PATH, "Get a scope policy"), show)
        .with(&Operation::put(ITEM_PATH, "Replace a scope policy"), replace)
        .with(&Operation::delete(ITEM_PATH, "Delete a scope policy"), delete)
}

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
#[schemars(rename = "NewScopePolicy")]
struct SaveScopePolicyRequest {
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

fn render_policy<R: Read>(
    access: ReadAccess<'_, R>,
    call: &AuthenticatedCall,
    stored: &StoredRecord<ScopePolicies>,
) -> Result<ScopePolicyView, AbortError> {
    let fields = stored.row.to_fields()?;
    let renderer = ObjectRenderer::new(access, &call.realm.row);
    let account = match fields.selector {
        UserSelector::Account(id) => access.user(id)?.map(|user| PolicyAccount {
            uuid: id.to_string(),
            username: user.row.user_name.clone(),
            location: renderer.user_reference(&user).url,
        }),
        _ => None,
    };
    let group = match fields.selector {
        UserSelector::Group(id) => renderer.find_group_reference(id)?,
        _ => None,
    };
    Ok(ScopePolicyView {
        id: stored.id().0,
        description: Some(fields.description).filter(|text| !text.is_empty()),
        creation_time: format_timestamp(stored.row.created_ms),
        last_update_time: format_timestamp(stored.row.modified_ms),
        rule: fields.rule.name(),
        matching_policy: fields.matching.name(),
        account,
        group: group.map(|group| PolicyGroup { uuid: group.value, name: group.display, location: group.url }),
        attribute: fields.attribute.map(|(name, value)| format!("{name}={value}")),
        scopes: fields.scopes,
    })
}

fn invalid_policy(error: &str) -> IamError {
    IamError::bad_request(format!("{INVALID_POLICY}: {error}"))
}

/// Determines the users that the policy applies to.
fn parse_selector(policy: &SaveScopePolicyRequest) -> Result<UserSelector, IamError> {
    let subject_uuid = |subject: &PolicySubject| subject.uuid.clone().filter(|uuid| !uuid.is_empty());
    match (&policy.account, &policy.group) {
        (None, None) => Ok(UserSelector::AllUsers),
        (Some(account), None) => {
            let id = subject_uuid(account).ok_or_else(|| invalid_policy("the account uuid must be a valid UUID"))?;
            UserId::parse(&id).map(UserSelector::Account).map_err(|_| account_not_found())
        }
        (None, Some(group)) => {
            let id = subject_uuid(group).ok_or_else(|| IamError::bad_request("group uuid must be a valid UUID"))?;
            GroupId::parse(&id).map(UserSelector::Group).map_err(|_| group_not_found())
        }
        (Some(_), Some(_)) => Err(invalid_policy("group and account cannot be both non-null")),
    }
}

fn account_not_found() -> IamError {
    invalid_policy("no IAM account found for the given UUID")
}

fn group_not_found() -> IamError {
    IamError::bad_request("no group found for the given UUID")
}

fn policy_not_found(id: &str) -> IamError {
    IamError::not_found(format!("No scope policy found for id: {id}"))
}

impl SaveScopePolicyRequest {
    fn into_fields(self) -> Result<PolicyFields, IamError> {
        let selector = parse_selector(&self)?;
        let rule = self.rule.filter(|rule| !rule.is_empty()).ok_or_else(|| invalid_policy("rule cannot be empty"))?;
        let rule = PolicyRule::from_name(&rule)
            .ok_or_else(|| invalid_policy("allowed values for 'rule' are: 'PERMIT', 'DENY'"))?;
        let matching = self.matching_policy.filter(|matching| !matching.is_empty());
        let matching = matching.ok_or_else(|| invalid_policy("matching policy cannot be empty or null"))?;
        let matching = MatchingPolicy::from_name(&matching)
            .ok_or_else(|| invalid_policy("allowed values for 'matchingPolicy' are: 'EQ', 'REGEXP', 'PATH'"))?;
        let scopes = self.scopes.filter(|scopes| !scopes.is_empty());
        if scopes.is_none() && matching != MatchingPolicy::Equal {
            return Err(invalid_policy("custom matching policy requires one or more scopes"));
        }
        let scopes: Option<Option<Vec<String>>> = scopes.map(|scopes| scopes.into_iter().collect());
        let scopes = scopes.map(|scopes| scopes.ok_or_else(|| invalid_policy("null scope found"))).transpose()?;
        let is_invalid = |scope: &String| scope.is_empty() || scope.len() > scope_policy::MAX_POLICY_SCOPE_BYTES;
        if scopes.iter().flatten().any(is_invalid) {
            return Err(invalid_policy("scope length must be >= 1 and < 255 characters"));
        }
        let description = self.description.unwrap_or_default();
        if description.chars().count() > scope_policy::MAX_DESCRIPTION {
            return Err(invalid_policy("The description string must be at most 512 characters long"));
        }
        Ok(PolicyFields { description, rule, matching, selector, attribute: None, scopes, block_parents: false })
    }
}

fn map_create_error(error: &CreatePolicyError) -> IamError {
    match error {
        CreatePolicyError::UserNotFound => account_not_found(),
        CreatePolicyError::GroupNotFound => group_not_found(),
        CreatePolicyError::Duplicate(id) => {
            let reason = "found equivalent policies in repository with ids";
            IamError::bad_request(format!("Duplicate policy error: {reason}: {id}"))
        }
        other => invalid_policy(&other.to_string()),
    }
}

fn parse_policy_id(path: &IdPath) -> Result<PolicyId, IamError> {
    let text = path.id.as_str();
    text.parse().map(PolicyId).map_err(|_| policy_not_found(text))
}

async fn parse_fields<P>(call: &IamCall<SaveScopePolicyRequest, P>) -> Result<PolicyFields, IamError> {
    call.body(Permission::Administer)
        .await
        .map_err(|error| super::map_parse_error(INVALID_POLICY, error))?
        .into_fields()
}

async fn load_policies(call: &AuthenticatedCall) -> Result<Vec<ScopePolicyView>, IamError> {
    call.read(|read| {
        let access = call.authorize_read(read, Permission::ReadRealm)?;
        Ok(access.policies()?.iter().map(|policy| render_policy(access, call, policy)).collect::<Result<_, _>>()?)
    })
    .await
}

async fn list(call: IamCall) -> Result<Json<Vec<ScopePolicyView>>, IamError> {
    load_policies(&call).await.map(Json)
}

async fn show(call: IamCall<(), IdPath>) -> Result<Json<ScopePolicyView>, IamError> {
    let result = call.read(|read| {
        let access = call.authorize_read(read, Permission::ReadRealm)?;
        let policy = access.policy(parse_policy_id(&call.path)?)?.ok_or_else(|| policy_not_found(&call.path.id))?;
        Ok(render_policy(access, &call, &policy)?)
    });
    result.await.map(Json)
}

async fn create(call: IamCall<SaveScopePolicyRequest>) -> Result<EmptyResponse<201>, IamError> {
    let fields = parse_fields(&call).await;
    let created = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let created = scope_policy::create(tx, call.realm_id(), &fields.clone()?, &call.caller)?;
        Ok(created.into_inner().map(drop).map_err(|error| map_create_error(&error))?)
    });
    created.await?;
    Ok(EmptyResponse)
}

async fn replace(call: IamCall<SaveScopePolicyRequest, IdPath>) -> Result<(), IamError> {
    let fields = parse_fields(&call).await;
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        // INDIGO's clients do not know about attributes or `block_parents`, and must not widen a policy by sending it
        // back.
        let stored = call
            .authorize_read(tx, Permission::Administer)?
            .policy(parse_policy_id(&call.path)?)?
            .map(|stored| stored.row.to_fields())
            .transpose()?;
        let mut fields = fields.clone()?;
        if let Some(stored) = stored {
            fields.attribute = stored.attribute;
            fields.block_parents = stored.block_parents && fields.denies_paths();
        }
        let decision =
            scope_policy::update(tx, call.realm_id(), parse_policy_id(&call.path)?, &fields, None, &call.caller)?;
        let map_error = |error| -> HandlerError<IamError> {
            match error {
                UpdatePolicyError::NotFound => policy_not_found(&call.path.id).into(),
                UpdatePolicyError::Invalid(error) => map_create_error(&error).into(),
                UpdatePolicyError::RevisionMismatch => IamError::from(DomainError::from(error)).into(),
            }
        };
        decision.into_inner().map(drop).map_err(map_error)
    });
    result.await.map(drop)
}

async fn delete(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let decision = scope_policy::delete(tx, call.realm_id(), parse_policy_id(&call.path)?, None, &call.caller)?;
        Ok(decision.into_inner().map_err(|_| policy_not_found(&call.path.id))?)
    });
    result.await.map(drop)
}

/// Scope policies in Open Policy Agent format.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "OpaPolicies")]
struct OpaPoliciesResponse {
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
        let user = policy.account.map(|account| OpaActor {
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
            actor: user.or(group),
            description: policy.description,
            matching_policy: policy.matching_policy,
            rule: policy.rule,
            scopes: policy.scopes,
        }
    }
}

/// Exports the policies for Open Policy Agent. Its rules have no regular expressions, so policies that use them are
/// omitted, as in INDIGO IAM.
async fn export_for_opa(call: IamCall) -> Result<Json<OpaPoliciesResponse>, IamError> {
    let policies = load_policies(&call).await?;
    let exportable = policies.into_iter().filter(|policy| policy.matching_policy != MatchingPolicy::Regexp.name());
    // This format cannot express an attribute, so such a permit policy would apply to all users.
    let exportable = exportable.filter(|policy| policy.attribute.is_none() || policy.rule == PolicyRule::Deny.name());
    Ok(Json(OpaPoliciesResponse { policies: exportable.map(OpaPolicy::from).collect() }))
}
