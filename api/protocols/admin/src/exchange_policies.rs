//! Handlers for the token exchange policies of a realm.

use axum::Json;
use raft_store_core::{Abort, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::exchange::{ExchangePolicy, ScopeRule as ScopeRuleWire};
use woad_http::Problem;
use woad_http::idempotency::{Creation, idempotent};
use woad_identity::ClientId;
use woad_identity::exchange::policy::{
    self, ExchangePolicies, ExchangePolicyFields, ExchangePolicyId, ScopeRule, Which,
};
use woad_identity::policy::{Matching, Rule};
use woad_identity::scope::Scope;
use woad_identity::step::Step;

use crate::answer::Created;
use crate::call::{Call, bad, not_found};

/// A token exchange policy.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ExchangePolicyView {
    id: u64,
    #[serde(flatten)]
    pub(crate) policy: ExchangePolicy,
    created_ms: u64,
}

impl ExchangePolicyView {
    pub(crate) fn of(stored: &Stored<ExchangePolicies>) -> Result<Self, Abort> {
        let fields = stored.row.fields()?;
        let parts = |which: Which| match which {
            Which::Any => (None, None),
            Which::ById(client) => (Some(client.to_string()), None),
            Which::ByScope(scope) => (None, Some(scope.as_str().to_owned())),
        };
        let ((from, from_scope), (to, to_scope)) = (parts(fields.origin), parts(fields.destination));
        let rule = |rule: ScopeRule| ScopeRuleWire {
            rule: rule.rule.name().to_owned(),
            matching: rule.matching.name().to_owned(),
            scope: rule.scope,
        };
        Ok(Self {
            id: stored.key.1.0,
            policy: ExchangePolicy {
                description: fields.description,
                rule: fields.rule.name().to_owned(),
                from,
                from_scope,
                to,
                to_scope,
                scopes: fields.scopes.into_iter().map(rule).collect(),
            },
            created_ms: stored.row.created_ms,
        })
    }
}

fn no_policy() -> Problem {
    not_found("exchange policy", "no-such-policy")
}

fn wrong(detail: &str) -> Problem {
    bad(detail).of_kind("invalid-policy")
}

fn which(client: Option<&str>, scope: Option<&str>) -> Result<Which, Problem> {
    match (client, scope) {
        (None, None) => Ok(Which::Any),
        (Some(client), None) => ClientId::parse(client).map(Which::ById).map_err(|_| wrong("no such client")),
        (None, Some(scope)) => Scope::parse(scope).map(Which::ByScope).map_err(|fault| wrong(&fault.to_string())),
        (Some(_), Some(_)) => Err(wrong("each side of the policy can specify a client or a scope, not both")),
    }
}

pub(crate) fn fields(policy: &ExchangePolicy) -> Result<ExchangePolicyFields, Problem> {
    let rule = |name: &str| Rule::by_name(name).ok_or_else(|| wrong("rule must be PERMIT or DENY"));
    let scope = |given: &ScopeRuleWire| {
        let matching = Matching::by_name(&given.matching);
        Ok(ScopeRule {
            rule: rule(&given.rule)?,
            matching: matching.ok_or_else(|| wrong("matching must be EQ, PATH or REGEXP"))?,
            scope: given.scope.clone(),
        })
    };
    Ok(ExchangePolicyFields {
        description: policy.description.clone(),
        rule: rule(&policy.rule)?,
        origin: which(policy.from.as_deref(), policy.from_scope.as_deref())?,
        destination: which(policy.to.as_deref(), policy.to_scope.as_deref())?,
        scopes: policy.scopes.iter().map(scope).collect::<Result<_, Problem>>()?,
    })
}

pub(crate) async fn create(call: Call<ExchangePolicy>) -> Result<Created<ExchangePolicyView>, Problem> {
    let (realm, fields) = (call.realm_id()?, fields(&call.body)?);
    let key = call.idempotency_key(realm.as_str())?;
    let done = call.transact(|tx| {
        idempotent(tx, key.as_ref(), ExchangePolicyId::to_string, |tx| {
            call.realm(tx)?;
            Ok(policy::create(tx, &realm, &fields, &call.caller).step()?.0)
        })
    });
    let (id, replayed) = match done.await?.answer {
        Creation::Made(id) => (id, false),
        Creation::Replayed(id) => (id.parse().map(ExchangePolicyId).map_err(|_| no_policy())?, true),
    };
    let made = call.read(|view| {
        let all = call.see(view, &realm)?.exchange_policies()?;
        Ok(ExchangePolicyView::of(all.iter().find(|policy| policy.key.1 == id).ok_or_else(no_policy)?)?)
    });
    Ok(Created { location: None, replayed, body: made.await? })
}

/// The token exchange policies of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ExchangePolicyList {
    exchange_policies: Vec<ExchangePolicyView>,
}

pub(crate) async fn list(call: Call) -> Result<Json<ExchangePolicyList>, Problem> {
    let all = call.read(|view| {
        let realm = call.realm(view)?.key;
        let all = call.see(view, &realm)?.exchange_policies()?;
        Ok(all.iter().map(ExchangePolicyView::of).collect::<Result<_, _>>()?)
    });
    Ok(Json(ExchangePolicyList { exchange_policies: all.await? }))
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    let id = call.parameter(1).parse().map(ExchangePolicyId).map_err(|_| no_policy())?;
    let deleted = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(policy::delete(tx, &realm, id, &call.caller).step()?)
    });
    deleted.await?;
    Ok(())
}
