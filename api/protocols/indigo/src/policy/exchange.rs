//! `/iam/api/exchange/policies`.

use axum::Json;
use raft_store_core::{Abort, Stored};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::ClientId;
use woad_identity::access::Right;
use woad_identity::exchange::policy::{
    self, ExchangePolicies, ExchangePolicyFields, ExchangePolicyId, ScopeRule, Which,
};
use woad_identity::policy::{MAX_DESCRIPTION, Matching, Rule};
use woad_identity::scope::Scope;

use crate::objects::text_of;
use crate::operation::{Call, Empty, Operation, Operations};

const PATH: &str = "/iam/api/exchange/policies";
const INVALID: &str = "Invalid token exchange policy";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List token exchange policies"), list)
        .with(&Operation::post(PATH, "Create a token exchange policy"), create)
        .with(&Operation::delete("/iam/api/exchange/policies/{id}", "Delete a token exchange policy"), delete)
}

/// Selects clients by `ANY`, `BY_ID` or `BY_SCOPE`, with the ID or scope to match.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct ExchangeClients {
    #[serde(rename = "type")]
    kind: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    match_param: Option<String>,
}

/// A rule for scopes that matches by `EQ`, `PATH` or `REGEXP`, with the value to compare.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct ExchangeScopes {
    rule: Option<String>,
    #[serde(rename = "type")]
    kind: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    match_param: Option<String>,
}

/// A token exchange policy.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct ExchangePolicyView {
    id: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    description: Option<String>,
    creation_time: String,
    last_update_time: String,
    rule: &'static str,
    origin_client: ExchangeClients,
    destination_client: ExchangeClients,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    scope_policies: Vec<ExchangeScopes>,
}

/// A token exchange policy to create.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct NewExchangePolicy {
    #[serde(default)]
    description: Option<String>,
    /// `PERMIT` or `DENY`.
    #[serde(default)]
    rule: Option<String>,
    /// The clients whose tokens may be exchanged.
    #[serde(default)]
    origin_client: Option<ExchangeClients>,
    /// The clients that may exchange them.
    #[serde(default)]
    destination_client: Option<ExchangeClients>,
    /// The scopes that the policy applies to. If there are none, it applies to all scopes.
    #[serde(default)]
    scope_policies: Option<Vec<ExchangeScopes>>,
}

impl From<Which> for ExchangeClients {
    fn from(which: Which) -> Self {
        let (kind, match_param) = match which {
            Which::Any => ("ANY", None),
            Which::ById(client) => ("BY_ID", Some(client.to_string())),
            Which::ByScope(scope) => ("BY_SCOPE", Some(scope.as_str().to_owned())),
        };
        Self { kind: Some(kind.to_owned()), match_param }
    }
}

impl From<ScopeRule> for ExchangeScopes {
    fn from(rule: ScopeRule) -> Self {
        let (name, kind) = (rule.rule.name().to_owned(), rule.matching.name().to_owned());
        Self { rule: Some(name), kind: Some(kind), match_param: Some(rule.scope) }
    }
}

impl ExchangePolicyView {
    fn of(stored: &Stored<ExchangePolicies>) -> Result<Self, Abort> {
        let fields = stored.row.fields()?;
        // A policy never changes after it is created.
        let made = text_of(stored.row.created_ms);
        Ok(Self {
            id: stored.key.1.0,
            description: Some(fields.description).filter(|text| !text.is_empty()),
            creation_time: made.clone(),
            last_update_time: made,
            rule: fields.rule.name(),
            origin_client: fields.origin.into(),
            destination_client: fields.destination.into(),
            scope_policies: fields.scopes.into_iter().map(ExchangeScopes::from).collect(),
        })
    }
}

fn invalid(fault: &str) -> IamError {
    IamError::bad(format!("{INVALID}: {fault}"))
}

fn rule(name: Option<&str>) -> Result<Rule, IamError> {
    let name = name.ok_or_else(|| IamError::bad("must not be null"))?;
    Rule::by_name(name).ok_or_else(|| invalid("rule must be PERMIT or DENY"))
}

impl ExchangeClients {
    fn which(self) -> Result<Which, IamError> {
        let named = self.match_param.filter(|text| !text.is_empty());
        match (self.kind.as_deref(), named) {
            (None, _) => Err(IamError::bad("must not be null")),
            (Some("ANY"), _) => Ok(Which::Any),
            (Some("BY_ID"), Some(id)) => {
                ClientId::parse(&id).map(Which::ById).map_err(|_| invalid(&format!("no such client: {id}")))
            }
            (Some("BY_SCOPE"), Some(scope)) => {
                Scope::parse(&scope).map(Which::ByScope).map_err(|fault| invalid(&fault.to_string()))
            }
            (Some("BY_ID" | "BY_SCOPE"), None) => Err(invalid("matchParam must name the client or the scope")),
            (Some(_), _) => Err(invalid("type of a client must be ANY, BY_ID or BY_SCOPE")),
        }
    }
}

impl ExchangeScopes {
    fn rule(self) -> Result<ScopeRule, IamError> {
        let kind = self.kind.ok_or_else(|| IamError::bad("must not be null"))?;
        let matching = Matching::by_name(&kind).ok_or_else(|| invalid("type of a scope must be EQ, PATH or REGEXP"))?;
        Ok(ScopeRule { rule: rule(self.rule.as_deref())?, matching, scope: self.match_param.unwrap_or_default() })
    }
}

impl NewExchangePolicy {
    fn fields(self) -> Result<ExchangePolicyFields, IamError> {
        let origin = self.origin_client.ok_or_else(|| invalid("null origin client matching policy"))?;
        let destination = self.destination_client.ok_or_else(|| invalid("null destination client matching policy"))?;
        let description = self.description.unwrap_or_default();
        if description.chars().count() > MAX_DESCRIPTION {
            return Err(invalid("the description string must be at most 512 characters long"));
        }
        Ok(ExchangePolicyFields {
            description,
            rule: rule(self.rule.as_deref())?,
            origin: origin.which()?,
            destination: destination.which()?,
            scopes: self.scope_policies.into_iter().flatten().map(ExchangeScopes::rule).collect::<Result<_, _>>()?,
        })
    }
}

async fn list(call: Call) -> Result<Json<Vec<ExchangePolicyView>>, IamError> {
    let all = call.read(|view| {
        let all = call.see(view, Right::ReadRealm)?.exchange_policies()?;
        Ok(all.iter().map(ExchangePolicyView::of).collect::<Result<_, _>>()?)
    });
    all.await.map(Json)
}

async fn create(call: Call<NewExchangePolicy>) -> Result<Empty<201>, IamError> {
    let body = call.body(Right::Administer).await.map_err(|error| super::unreadable(INVALID, error));
    let fields = body.and_then(NewExchangePolicy::fields);
    let made = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let made = policy::create(tx, call.realm_id(), &fields.clone()?, &call.caller)?;
        Ok(made.into_inner().map(drop).map_err(|error| invalid(&error.to_string()))?)
    });
    made.await?;
    Ok(Empty)
}

async fn delete(call: Call) -> Result<(), IamError> {
    let text = call.parameter(0);
    let none = || IamError::not_found(format!("Exchange policy not found for id: {text}"));
    let done = call.transact(|tx| {
        call.may(tx, Right::Administer)?;
        let id = text.parse().map(ExchangePolicyId).map_err(|_| none())?;
        Ok(policy::delete(tx, call.realm_id(), id, &call.caller)?.into_inner().map_err(|_| none())?)
    });
    done.await.map(drop)
}
