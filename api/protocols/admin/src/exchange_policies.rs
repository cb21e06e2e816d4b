//! Handlers for the token exchange policies of a realm.

use axum::Json;
use raft_store_core::{AbortError, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::exchange::{ExchangePolicy, ExchangeScopeRule as ScopeRuleWire};
use woad_http::Problem;
use woad_http::idempotency::{CreateOutcome, create_once};
use woad_identity::ClientId;
use woad_identity::RecordKey as _;
use woad_identity::protocols::oauth::exchange::policy::{
    self, ClientSelector, ExchangePolicies, ExchangePolicyFields, ExchangePolicyId, ScopeRule,
};
use woad_identity::tokens::scope::Scope;
use woad_identity::tokens::scope_policy::{MatchingPolicy, PolicyRule};
use woad_identity::transaction_step::TransactionStep;

use crate::call::{AdminCall, ClusterCall, bad_request, not_found};
use crate::path::PolicyPath;
use crate::responses::CreatedResponse;

/// A token exchange policy.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ExchangePolicyView {
    id: u64,
    #[serde(flatten)]
    pub(crate) policy: ExchangePolicy,
    created_ms: u64,
    /// The revision of the last change, for `If-Match` in a request that replaces the policy.
    revision: u64,
}

impl ExchangePolicyView {
    pub(crate) fn from_stored(stored: &StoredRecord<ExchangePolicies>) -> Result<Self, AbortError> {
        let fields = stored.row.to_fields()?;
        let split_selector = |selector: ClientSelector| match selector {
            ClientSelector::Any => (None, None),
            ClientSelector::ById(client) => (Some(client.to_string()), None),
            ClientSelector::ByScope(scope) => (None, Some(scope.as_str().to_owned())),
        };
        let (from, from_scope) = split_selector(fields.origin);
        let (to, to_scope) = split_selector(fields.destination);
        let to_wire_rule = |rule: ScopeRule| ScopeRuleWire {
            rule: rule.rule.name().to_owned(),
            matching: rule.matching.name().to_owned(),
            scope: rule.scope,
        };
        Ok(Self {
            id: stored.id().0,
            policy: ExchangePolicy {
                description: fields.description,
                rule: fields.rule.name().to_owned(),
                from,
                from_scope,
                to,
                to_scope,
                scopes: fields.scopes.into_iter().map(to_wire_rule).collect(),
            },
            created_ms: stored.row.created_ms,
            revision: stored.revision.0,
        })
    }
}

fn policy_not_found() -> Problem {
    not_found("exchange policy", "no-such-policy")
}

fn invalid_policy(detail: &str) -> Problem {
    bad_request(detail).with_kind("invalid-policy")
}

fn parse_client_selector(client: Option<&str>, scope: Option<&str>) -> Result<ClientSelector, Problem> {
    match (client, scope) {
        (None, None) => Ok(ClientSelector::Any),
        (Some(client), None) => {
            ClientId::parse(client).map(ClientSelector::ById).map_err(|_| invalid_policy("no such client"))
        }
        (None, Some(scope)) => {
            Scope::parse(scope).map(ClientSelector::ByScope).map_err(|error| invalid_policy(&error.to_string()))
        }
        (Some(_), Some(_)) => Err(invalid_policy("each side of the policy can specify a client or a scope, not both")),
    }
}

pub(crate) fn parse_fields(policy: &ExchangePolicy) -> Result<ExchangePolicyFields, Problem> {
    let parse_rule =
        |name: &str| PolicyRule::from_name(name).ok_or_else(|| invalid_policy("rule must be PERMIT or DENY"));
    let parse_scope_rule = |scope_rule: &ScopeRuleWire| {
        let matching = MatchingPolicy::from_name(&scope_rule.matching);
        Ok(ScopeRule {
            rule: parse_rule(&scope_rule.rule)?,
            matching: matching.ok_or_else(|| invalid_policy("matching must be EQ, PATH or REGEXP"))?,
            scope: scope_rule.scope.clone(),
        })
    };
    Ok(ExchangePolicyFields {
        description: policy.description.clone(),
        rule: parse_rule(&policy.rule)?,
        origin: parse_client_selector(policy.from.as_deref(), policy.from_scope.as_deref())?,
        destination: parse_client_selector(policy.to.as_deref(), policy.to_scope.as_deref())?,
        scopes: policy.scopes.iter().map(parse_scope_rule).collect::<Result<_, Problem>>()?,
    })
}

fn parse_id(path: &PolicyPath) -> Result<ExchangePolicyId, Problem> {
    path.policy.parse().map(ExchangePolicyId).map_err(|_| policy_not_found())
}

async fn load_view(call: &ClusterCall, id: ExchangePolicyId) -> Result<ExchangePolicyView, Problem> {
    let realm = call.realm_id()?;
    call.read(|view| {
        let policies = call.authorize_read(view, &realm)?.exchange_policies()?;
        let policy = policies.iter().find(|policy| policy.id() == id).ok_or_else(policy_not_found)?;
        Ok(ExchangePolicyView::from_stored(policy)?)
    })
    .await
}

/// Handles `POST /v1/realms/{realm}/exchange-policies`.
pub(crate) async fn create(call: AdminCall<ExchangePolicy>) -> Result<CreatedResponse<ExchangePolicyView>, Problem> {
    let realm = call.realm_id()?;
    let fields = parse_fields(&call.body)?;
    let key = call.idempotency_key(realm.as_str())?;
    let result = call.transact(|tx| {
        create_once(tx, key.as_ref(), ExchangePolicyId::to_string, |tx| {
            call.load_realm(tx)?;
            Ok(policy::create(tx, &realm, &fields, &call.caller).into_result()?.0)
        })
    });
    let (id, replayed) = match result.await?.value {
        CreateOutcome::Created(id) => (id, false),
        CreateOutcome::Replayed(id) => (id.parse().map(ExchangePolicyId).map_err(|_| policy_not_found())?, true),
    };
    Ok(CreatedResponse { location: None, replayed, body: load_view(&call, id).await? })
}

/// The token exchange policies of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ExchangePolicyList")]
pub(crate) struct ListExchangePoliciesResponse {
    exchange_policies: Vec<ExchangePolicyView>,
}

/// Handles `GET /v1/realms/{realm}/exchange-policies`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListExchangePoliciesResponse>, Problem> {
    let policies = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        let policies = call.authorize_read(view, &realm)?.exchange_policies()?;
        Ok(policies.iter().map(ExchangePolicyView::from_stored).collect::<Result<_, _>>()?)
    });
    Ok(Json(ListExchangePoliciesResponse { exchange_policies: policies.await? }))
}

/// Handles `PUT /v1/realms/{realm}/exchange-policies/{policy}`.
pub(crate) async fn replace(call: AdminCall<ExchangePolicy, PolicyPath>) -> Result<Json<ExchangePolicyView>, Problem> {
    let id = parse_id(&call.path)?;
    let fields = parse_fields(&call.body)?;
    let if_revision = call.if_match()?;
    let replaced = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(policy::update(tx, &realm, id, &fields, if_revision, &call.caller).into_result()?)
    });
    replaced.await?;
    load_view(&call, id).await.map(Json)
}

/// Handles `DELETE /v1/realms/{realm}/exchange-policies/{policy}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, PolicyPath>) -> Result<(), Problem> {
    let id = parse_id(&call.path)?;
    let deleted = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        Ok(policy::delete(tx, &realm, id, &call.caller).into_result()?)
    });
    deleted.await?;
    Ok(())
}
