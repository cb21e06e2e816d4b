//! Lists, creates and deletes token exchange policies: `/iam/api/exchange/policies`.

use axum::Json;
use raft_store_core::{AbortError, StoredRecord};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::ClientId;
use woad_identity::RecordKey as _;
use woad_identity::access::Permission;
use woad_identity::protocols::oauth::exchange::policy::{
    self, ClientSelector, ExchangePolicies, ExchangePolicyFields, ExchangePolicyId, ScopeRule,
};
use woad_identity::tokens::scope::Scope;
use woad_identity::tokens::scope_policy::{MAX_DESCRIPTION, MatchingPolicy, PolicyRule};

use crate::objects::format_timestamp;
use crate::operation::{EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

const PATH: &str = "/iam/api/exchange/policies";
const INVALID_POLICY: &str = "Invalid token exchange policy";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List token exchange policies"), list)
        .with(&Operation::post(PATH, "Create a token exchange policy"), create)
        .with(&Operation::delete("/iam/api/exchange/policies/{id}", "Delete a token exchange policy"), delete)
}

/// Selects clients by `ANY`, `BY_ID` or `BY_SCOPE`, with the ID or scope to match.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ExchangeClients")]
struct ClientMatcher {
    #[serde(rename = "type")]
    kind: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    match_param: Option<String>,
}

/// A rule for scopes that matches by `EQ`, `PATH` or `REGEXP`, with the value to compare.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "ExchangeScopes")]
struct ScopeMatcher {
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
    origin_client: ClientMatcher,
    destination_client: ClientMatcher,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    scope_policies: Vec<ScopeMatcher>,
}

/// A token exchange policy to create.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "NewExchangePolicy")]
struct CreateExchangePolicyRequest {
    #[serde(default)]
    description: Option<String>,
    /// `PERMIT` or `DENY`.
    #[serde(default)]
    rule: Option<String>,
    /// The clients whose tokens may be exchanged.
    #[serde(default)]
    origin_client: Option<ClientMatcher>,
    /// The clients that may exchange them.
    #[serde(default)]
    destination_client: Option<ClientMatcher>,
    /// The scopes that the policy applies to. If there are none, it applies to all scopes.
    #[serde(default)]
    scope_policies: Option<Vec<ScopeMatcher>>,
}

impl From<ClientSelector> for ClientMatcher {
    fn from(selector: ClientSelector) -> Self {
        let (kind, match_param) = match selector {
            ClientSelector::Any => ("ANY", None),
            ClientSelector::ById(client) => ("BY_ID", Some(client.to_string())),
            ClientSelector::ByScope(scope) => ("BY_SCOPE", Some(scope.as_str().to_owned())),
        };
        Self { kind: Some(kind.to_owned()), match_param }
    }
}

impl From<ScopeRule> for ScopeMatcher {
    fn from(rule: ScopeRule) -> Self {
        let name = rule.rule.name().to_owned();
        let kind = rule.matching.name().to_owned();
        Self { rule: Some(name), kind: Some(kind), match_param: Some(rule.scope) }
    }
}

impl ExchangePolicyView {
    fn from_stored(stored: &StoredRecord<ExchangePolicies>) -> Result<Self, AbortError> {
        let fields = stored.row.to_fields()?;
        // A policy never changes after it is created.
        let created = format_timestamp(stored.row.created_ms);
        Ok(Self {
            id: stored.id().0,
            description: Some(fields.description).filter(|text| !text.is_empty()),
            creation_time: created.clone(),
            last_update_time: created,
            rule: fields.rule.name(),
            origin_client: fields.origin.into(),
            destination_client: fields.destination.into(),
            scope_policies: fields.scopes.into_iter().map(ScopeMatcher::from).collect(),
        })
    }
}

fn invalid_policy(error: &str) -> IamError {
    IamError::bad_request(format!("{INVALID_POLICY}: {error}"))
}

fn parse_rule(name: Option<&str>) -> Result<PolicyRule, IamError> {
    let name = name.ok_or_else(|| IamError::bad_request("must not be null"))?;
    PolicyRule::from_name(name).ok_or_else(|| invalid_policy("rule must be PERMIT or DENY"))
}

impl ClientMatcher {
    fn into_selector(self) -> Result<ClientSelector, IamError> {
        let match_param = self.match_param.filter(|text| !text.is_empty());
        match (self.kind.as_deref(), match_param) {
            (None, _) => Err(IamError::bad_request("must not be null")),
            (Some("ANY"), _) => Ok(ClientSelector::Any),
            (Some("BY_ID"), Some(id)) => ClientId::parse(&id)
                .map(ClientSelector::ById)
                .map_err(|_| invalid_policy(&format!("no such client: {id}"))),
            (Some("BY_SCOPE"), Some(scope)) => {
                Scope::parse(&scope).map(ClientSelector::ByScope).map_err(|error| invalid_policy(&error.to_string()))
            }
            (Some("BY_ID" | "BY_SCOPE"), None) => {
                Err(invalid_policy("matchParam must specify the client or the scope"))
            }
            (Some(_), _) => Err(invalid_policy("the client matching type must be ANY, BY_ID or BY_SCOPE")),
        }
    }
}

impl ScopeMatcher {
    fn into_rule(self) -> Result<ScopeRule, IamError> {
        let kind = self.kind.ok_or_else(|| IamError::bad_request("must not be null"))?;
        let matching = MatchingPolicy::from_name(&kind)
            .ok_or_else(|| invalid_policy("the scope matching type must be EQ, PATH or REGEXP"))?;
        Ok(ScopeRule { rule: parse_rule(self.rule.as_deref())?, matching, scope: self.match_param.unwrap_or_default() })
    }
}

impl CreateExchangePolicyRequest {
    fn into_fields(self) -> Result<ExchangePolicyFields, IamError> {
        let origin = self.origin_client.ok_or_else(|| invalid_policy("null origin client matching policy"))?;
        let destination =
            self.destination_client.ok_or_else(|| invalid_policy("null destination client matching policy"))?;
        let description = self.description.unwrap_or_default();
        if description.chars().count() > MAX_DESCRIPTION {
            return Err(invalid_policy("the description string must be at most 512 characters long"));
        }
        Ok(ExchangePolicyFields {
            description,
            rule: parse_rule(self.rule.as_deref())?,
            origin: origin.into_selector()?,
            destination: destination.into_selector()?,
            scopes: self.scope_policies.into_iter().flatten().map(ScopeMatcher::into_rule).collect::<Result<_, _>>()?,
        })
    }
}

async fn list(call: IamCall) -> Result<Json<Vec<ExchangePolicyView>>, IamError> {
    let policies = call.read(|view| {
        let policies = call.authorize_read(view, Permission::ReadRealm)?.exchange_policies()?;
        Ok(policies.iter().map(ExchangePolicyView::from_stored).collect::<Result<_, _>>()?)
    });
    policies.await.map(Json)
}

async fn create(call: IamCall<CreateExchangePolicyRequest>) -> Result<EmptyResponse<201>, IamError> {
    let body = call.body(Permission::Administer).await.map_err(|error| super::map_parse_error(INVALID_POLICY, error));
    let fields = body.and_then(CreateExchangePolicyRequest::into_fields);
    let created = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let created = policy::create(tx, call.realm_id(), &fields.clone()?, &call.caller)?;
        Ok(created.into_inner().map(drop).map_err(|error| invalid_policy(&error.to_string()))?)
    });
    created.await?;
    Ok(EmptyResponse)
}

async fn delete(call: IamCall<(), IdPath>) -> Result<(), IamError> {
    let text = call.path.id.as_str();
    let not_found = || IamError::not_found(format!("Exchange policy not found for id: {text}"));
    let result = call.transact(|tx| {
        call.authorize(tx, Permission::Administer)?;
        let id = text.parse().map(ExchangePolicyId).map_err(|_| not_found())?;
        Ok(policy::delete(tx, call.realm_id(), id, &call.caller)?.into_inner().map_err(|_| not_found())?)
    });
    result.await.map(drop)
}
