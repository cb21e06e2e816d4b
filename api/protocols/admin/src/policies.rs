//! Handlers for the scope policies of a realm.

use axum::Json;
use raft_store_core::{Abort, Freshness, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::policy::{Policy, SHOW};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::access::Seen;
use woad_identity::policy::{self, Matching, PolicyFields, PolicyId, Rule, ScopePolicies, Selector};
use woad_identity::step::{Step, Stop};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, not_found};
use crate::groups::GroupRef;
use crate::users::UserRef;

const PARENTS_OPEN: &str = "a token for a parent directory still opens the denied path; set block_parents \
    (woadctl policy update --block-parents true) to deny those scopes too";

/// A scope policy.
#[derive(Serialize, JsonSchema)]
pub(crate) struct PolicyView {
    id: u64,
    #[serde(flatten)]
    pub(crate) policy: Policy,
    created_ms: u64,
    modified_ms: u64,
    /// The policy's revision, for `If-Match`.
    revision: u64,
    /// Present if the policy denies less than it appears to.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<&'static str>,
}

impl PolicyView {
    pub(crate) fn of(stored: &Stored<ScopePolicies>) -> Result<Self, Abort> {
        let fields = stored.row.fields()?;
        let (user, group) = match fields.selector {
            Selector::Account(user) => (Some(user.to_string()), None),
            Selector::Group(group) => (None, Some(group.to_string())),
            Selector::Everybody => (None, None),
        };
        Ok(Self {
            id: stored.key.1.0,
            warning: fields.leaves_parents_open().then_some(PARENTS_OPEN),
            policy: Policy {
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

fn no_policy() -> Problem {
    not_found("scope policy", "no-such-policy")
}

/// Parses the policy ID, which is the second path parameter.
fn policy_id(call: &ClusterCall) -> Result<PolicyId, Problem> {
    call.parameter(1).parse().map(PolicyId).map_err(|_| no_policy())
}

/// Parses a policy's rule and matching mode, and resolves the user or group that it refers to.
pub(crate) fn fields(policy: &Policy, seen: Seen<'_, impl Read>) -> Result<PolicyFields, Stop<Problem>> {
    let bad = |detail: &str| bad(detail).of_kind("invalid-policy");
    let selector = match (&policy.user, &policy.group) {
        (None, None) => Selector::Everybody,
        (Some(user), None) => Selector::Account(UserRef::lenient(user).find(seen)?.key.1),
        (None, Some(group)) => Selector::Group(GroupRef::lenient(group).find(seen)?.key.1),
        (Some(_), Some(_)) => return Err(bad("a policy is for a user or for a group, not for both").into()),
    };
    Ok(PolicyFields {
        description: policy.description.clone(),
        rule: Rule::by_name(&policy.rule).ok_or_else(|| bad("rule must be PERMIT or DENY"))?,
        matching: Matching::by_name(&policy.matching).ok_or_else(|| bad("matching must be EQ, PATH or REGEXP"))?,
        selector,
        attribute: policy.attribute.as_deref().map(PolicyFields::condition),
        scopes: policy.scopes.clone(),
        block_parents: policy.block_parents,
    })
}

async fn shown(call: &ClusterCall, id: PolicyId, fresh: Freshness) -> Result<PolicyView, Problem> {
    call.view(fresh, |view| {
        let realm = call.realm(view)?.key;
        Ok(PolicyView::of(&call.see(view, &realm)?.policy(id)?.ok_or_else(no_policy)?)?)
    })
    .await
}

pub(crate) async fn create(call: Call<Policy>) -> Result<Created<PolicyView>, Problem> {
    let realm = call.realm_id()?;
    let key = call.idempotency_key(realm.as_str())?;
    let done = call.transact(|tx| {
        idempotent(tx, key.as_ref(), PolicyId::to_string, |tx| {
            call.realm(tx)?;
            let fields = fields(&call.body, call.see(tx, &realm)?)?;
            Ok(policy::create(tx, &realm, &fields, &call.caller).step()?.0)
        })
    });
    let done = done.await?;
    let (id, replayed) = match done.answer {
        Creation::Made(id) => (id, false),
        Creation::Replayed(id) => (id.parse().map(PolicyId).map_err(|_| no_policy())?, true),
    };
    let body = shown(&call, id, Freshness::AtLeast(done.revision)).await?;
    Ok(Created { location: Some(SHOW.at(&[realm.as_str(), &id.to_string()])), replayed, body })
}

/// The scope policies of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct PolicyList {
    scope_policies: Vec<PolicyView>,
}

pub(crate) async fn list(call: Call) -> Result<Json<PolicyList>, Problem> {
    let all = call.read(|view| {
        let realm = call.realm(view)?.key;
        Ok(call.see(view, &realm)?.policies()?.iter().map(PolicyView::of).collect::<Result<_, _>>()?)
    });
    Ok(Json(PolicyList { scope_policies: all.await? }))
}

pub(crate) async fn show(call: Call) -> Result<Json<PolicyView>, Problem> {
    shown(&call, policy_id(&call)?, call.freshness()).await.map(Json)
}

pub(crate) async fn replace(call: Call<Policy>) -> Result<Json<PolicyView>, Problem> {
    let (id, if_revision) = (policy_id(&call)?, call.if_match()?);
    let done = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let fields = fields(&call.body, call.see(tx, &realm)?)?;
        Ok(policy::update(tx, &realm, id, &fields, if_revision, &call.caller).step()?)
    });
    shown(&call, id, Freshness::AtLeast(done.await?.revision)).await.map(Json)
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    let (id, if_revision) = (policy_id(&call)?, call.if_match()?);
    let deleted = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(policy::delete(tx, &realm, id, if_revision, &call.caller).step()?)
    });
    deleted.await?;
    Ok(())
}
