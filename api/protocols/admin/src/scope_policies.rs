//! Handlers for the scope policies of a realm.

use axum::Json;
use raft_store_core::{AbortError, Freshness, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::scope_policy::{SHOW, ScopePolicyRequest};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::RecordKey as _;
use woad_identity::access::ReadAccess;
use woad_identity::tokens::scope_policy::{
    self, MatchingPolicy, PolicyFields, PolicyId, PolicyRule, ScopePolicies, UserSelector,
};
use woad_identity::transaction_step::{HandlerError, TransactionStep};

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::groups::GroupRef;
use crate::path::PolicyPath;
use crate::responses::CreatedResponse;
use crate::users::UserRef;

const PARENTS_OPEN_WARNING: &str = "a token for a parent directory still covers the denied path; set block_parents \
    (woadctl policy update --block-parents true) to deny those scopes too";

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "PolicyView")]
pub(crate) struct ScopePolicyView {
    id: u64,
    #[serde(flatten)]
    pub(crate) policy: ScopePolicyRequest,
    created_ms: u64,
    modified_ms: u64,
    /// The policy's revision, for `If-Match`.
    revision: u64,
    /// Present if the policy denies less than it appears to.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<&'static str>,
}

impl ScopePolicyView {
    pub(crate) fn from_stored(stored: &StoredRecord<ScopePolicies>) -> Result<Self, AbortError> {
        let fields = stored.row.to_fields()?;
        let (user, group) = match fields.selector {
            UserSelector::Account(user) => (Some(user.to_string()), None),
            UserSelector::Group(group) => (None, Some(group.to_string())),
            UserSelector::AllUsers => (None, None),
        };
        Ok(Self {
            id: stored.id().0,
            warning: fields.leaves_parents_open().then_some(PARENTS_OPEN_WARNING),
            policy: ScopePolicyRequest {
                description: fields.description,
                rule: fields.rule.name().to_owned(),
                matching: fields.matching.name().to_owned(),
                user,
                group,
                attribute: fields.attribute.map(|(name, value)| format!("{name}={value}")),
                scopes: fields.scopes,
                block_parents: fields.block_parents,
            },
            created_ms: stored.row.created_ms,
            modified_ms: stored.row.modified_ms,
            revision: stored.revision.0,
        })
    }
}

fn policy_not_found() -> Problem {
    not_found("scope policy", "no-such-policy")
}

/// Parses the policy ID, which is the second path parameter.
fn parse_id(path: &PolicyPath) -> Result<PolicyId, Problem> {
    path.policy.parse().map(PolicyId).map_err(|_| policy_not_found())
}

/// Parses a policy's rule and matching mode, and resolves the user or group that it refers to.
pub(crate) fn parse_fields(
    policy: &ScopePolicyRequest,
    access: ReadAccess<'_, impl Read>,
) -> Result<PolicyFields, HandlerError<Problem>> {
    let invalid_policy = |detail: &str| bad_request(detail).with_kind("invalid-policy");
    let selector = match (&policy.user, &policy.group) {
        (None, None) => UserSelector::AllUsers,
        (Some(user), None) => UserSelector::Account(UserRef::parse_lenient(user).load(access)?.key.1),
        (None, Some(group)) => UserSelector::Group(GroupRef::parse_lenient(group).load(access)?.key.1),
        (Some(_), Some(_)) => return Err(invalid_policy("a policy is for a user or for a group, not for both").into()),
    };
    Ok(PolicyFields {
        description: policy.description.clone(),
        rule: PolicyRule::from_name(&policy.rule).ok_or_else(|| invalid_policy("rule must be PERMIT or DENY"))?,
        matching: MatchingPolicy::from_name(&policy.matching)
            .ok_or_else(|| invalid_policy("matching must be EQ, PATH or REGEXP"))?,
        selector,
        attribute: policy.attribute.as_deref().map(PolicyFields::parse_attribute_condition),
        scopes: policy.scopes.clone(),
        block_parents: policy.block_parents,
    })
}

async fn load_view(call: &ClusterCall, id: PolicyId, freshness: Freshness) -> Result<ScopePolicyView, Problem> {
    call.read_at(freshness, |view| {
        let realm = call.load_realm(view)?.key;
        Ok(ScopePolicyView::from_stored(&call.authorize_read(view, &realm)?.policy(id)?.ok_or_else(policy_not_found)?)?)
    })
    .await
}

/// Handles `POST /v1/realms/{realm}/scope-policies`.
pub(crate) async fn create(call: AdminCall<ScopePolicyRequest>) -> Result<CreatedResponse<ScopePolicyView>, Problem> {
    let realm = call.realm_id()?;
    let key = call.idempotency_key(realm.as_str())?;
    let result = call.transact(|tx| {
        create_once(tx, key.as_ref(), PolicyId::to_string, |tx| {
            call.load_realm(tx)?;
            let fields = parse_fields(&call.body, call.authorize_read(tx, &realm)?)?;
            Ok(scope_policy::create(tx, &realm, &fields, &call.caller).into_result()?.0)
        })
    });
    let result = result.await?;
    let (id, replayed) = match result.value {
        CreateOutcome::Created(id) => (id, false),
        CreateOutcome::Replayed(id) => (id.parse().map(PolicyId).map_err(|_| policy_not_found())?, true),
    };
    let body = load_view(&call, id, Freshness::AtLeast(result.revision)).await?;
    Ok(CreatedResponse { location: Some(SHOW.build_path(&[realm.as_str(), &id.to_string()])), replayed, body })
}

/// The scope policies of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "PolicyList")]
pub(crate) struct ListScopePoliciesResponse {
    scope_policies: Vec<ScopePolicyView>,
}

/// Handles `GET /v1/realms/{realm}/scope-policies`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListScopePoliciesResponse>, Problem> {
    let policies = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        Ok(call
            .authorize_read(view, &realm)?
            .policies()?
            .iter()
            .map(ScopePolicyView::from_stored)
            .collect::<Result<_, _>>()?)
    });
    Ok(Json(ListScopePoliciesResponse { scope_policies: policies.await? }))
}

/// Handles `GET /v1/realms/{realm}/scope-policies/{policy}`.
pub(crate) async fn show(call: AdminCall<EmptyBody, PolicyPath>) -> Result<Json<ScopePolicyView>, Problem> {
    load_view(&call, parse_id(&call.path)?, call.freshness()).await.map(Json)
}

/// Handles `PUT /v1/realms/{realm}/scope-policies/{policy}`.
pub(crate) async fn replace(call: AdminCall<ScopePolicyRequest, PolicyPath>) -> Result<Json<ScopePolicyView>, Problem> {
    let id = parse_id(&call.path)?;
    let if_revision = call.if_match()?;
    let result = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let fields = parse_fields(&call.body, call.authorize_read(tx, &realm)?)?;
        Ok(scope_policy::update(tx, &realm, id, &fields, if_revision, &call.caller).into_result()?)
    });
    load_view(&call, id, Freshness::AtLeast(result.await?.revision)).await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/scope-policies/{policy}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, PolicyPath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let if_revision = call.if_match()?;
    let deleted = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(scope_policy::delete(tx, &realm, id, if_revision, &call.caller).into_result()?)
    });
    deleted.await?;
    Ok(())
}
