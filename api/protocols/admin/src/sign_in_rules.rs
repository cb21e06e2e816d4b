//! Handlers for the sign-in rules of a realm and of its clients.

use axum::Json;
use http::StatusCode;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_admin_api::sign_in_rule::{SetSignInRulesRequest, SignInRule, SignInRulesView, TrySignInRulesRequest};
use woad_http::Problem;
use woad_identity::authentication::sign_in_rule::{self, RuleDecision, RuleDefinition, RuleOutcome, RuleTrial};
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::token::UserAuthentication;
use woad_identity::transaction_step::TransactionStep as _;
use woad_identity::{ClientId, DomainError, RecordKey as _};

use crate::call::{AdminCall, ClusterCall, bad_request, client_not_found};
use crate::path::ClientPath;
use crate::users::UserRef;

/// The rule that decides one list.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RuleDecisionView {
    /// The client that the rule belongs to. Missing for a rule of the realm.
    #[serde(skip_serializing_if = "Option::is_none")]
    client: Option<String>,
    rule: String,
    /// `allow`, `deny` or `require_mfa`.
    outcome: &'static str,
    /// The decision as a sentence.
    description: String,
}

impl From<&RuleDecision> for RuleDecisionView {
    fn from(decision: &RuleDecision) -> Self {
        Self {
            client: decision.client.as_ref().map(ClientId::to_string),
            rule: decision.rule.clone(),
            outcome: decision.outcome.name(),
            description: decision.to_string(),
        }
    }
}

/// The result of trying the rules on a user.
#[derive(Serialize, JsonSchema)]
pub(crate) struct TrySignInRulesResponse {
    /// `allow`, `deny` or `require_mfa`.
    outcome: &'static str,
    /// The deciding rule of each list. A list in which no rule applies allows the sign-in, and is omitted.
    decisions: Vec<RuleDecisionView>,
}

pub(crate) fn to_definitions(rules: &[SignInRule]) -> Vec<RuleDefinition> {
    let convert = |SignInRule { name, condition, action, message }| RuleDefinition { name, condition, action, message };
    rules.iter().cloned().map(convert).collect()
}

pub(crate) fn to_rules(definitions: Vec<RuleDefinition>) -> Vec<SignInRule> {
    let convert = |RuleDefinition { name, condition, action, message }| SignInRule { name, condition, action, message };
    definitions.into_iter().map(convert).collect()
}

pub(crate) fn parse_client_id(id: &str) -> Result<ClientId, Problem> {
    ClientId::parse(id).map_err(|_| client_not_found())
}

/// Handles `GET /v1/realms/{realm}/sign-in-rules`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<SignInRulesView>, Problem> {
    let listed = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        Ok(SignInRulesView {
            rules: to_rules(sign_in_rule::list(view, &realm, None, &call.caller)?),
            clients_with_rules: sign_in_rule::list_clients(view, &realm, &call.caller)?
                .iter()
                .map(ClientId::to_string)
                .collect(),
        })
    });
    listed.await.map(Json)
}

/// Handles `GET /v1/realms/{realm}/clients/{client}/sign-in-rules`.
pub(crate) async fn list_for_client(call: AdminCall<EmptyBody, ClientPath>) -> Result<Json<SignInRulesView>, Problem> {
    let client = parse_client_id(&call.path.client)?;
    let rules = call.read(|view| {
        let realm = call.load_realm(view)?.key;
        call.authorize_read(view, &realm)?.client(&client)?.ok_or_else(client_not_found)?;
        Ok(to_rules(sign_in_rule::list(view, &realm, Some(&client), &call.caller)?))
    });
    Ok(Json(SignInRulesView { rules: rules.await?, clients_with_rules: Vec::new() }))
}

async fn replace(
    call: &ClusterCall,
    client: Option<&ClientId>,
    body: &SetSignInRulesRequest,
) -> Result<Json<SignInRulesView>, Problem> {
    let definitions = to_definitions(&body.rules);
    let saved = call.transact(|tx| {
        let realm = call.load_realm(tx)?.key;
        let stored = to_rules(sign_in_rule::list(tx, &realm, client, &call.caller)?);
        if body.expected.as_ref().is_some_and(|expected| *expected != stored) && body.rules != stored {
            let detail = "The sign-in rules have changed since they were read: read them again";
            return Err(Problem::new(StatusCode::CONFLICT, detail).with_kind("changed").into());
        }
        Ok(sign_in_rule::set(tx, &realm, client, &definitions, &call.caller).into_result()?)
    });
    Ok(Json(SignInRulesView { rules: to_rules(saved.await?.value), clients_with_rules: Vec::new() }))
}

/// Handles `PUT /v1/realms/{realm}/sign-in-rules`.
pub(crate) async fn set(call: AdminCall<SetSignInRulesRequest>) -> Result<Json<SignInRulesView>, Problem> {
    replace(&call, None, &call.body).await
}

/// Handles `PUT /v1/realms/{realm}/clients/{client}/sign-in-rules`.
pub(crate) async fn set_for_client(
    call: AdminCall<SetSignInRulesRequest, ClientPath>,
) -> Result<Json<SignInRulesView>, Problem> {
    replace(&call, Some(&parse_client_id(&call.path.client)?), &call.body).await
}

/// Handles `POST /v1/realms/{realm}/sign-in-rules/try`.
pub(crate) async fn try_rules(call: AdminCall<TrySignInRulesRequest>) -> Result<Json<TrySignInRulesResponse>, Problem> {
    let body = &call.body;
    let client = body.client.as_deref().map(parse_client_id).transpose()?;
    let scopes =
        body.scope.as_deref().map(ScopeList::parse).transpose().map_err(|error| bad_request(error.to_string()))?;
    let draft = body.rules.as_deref().map(to_definitions);
    let decisions = call.read(|view| {
        let realm = call.load_realm(view)?;
        let user = UserRef::parse_lenient(&body.user).load(call.authorize_read(view, &realm.key)?)?.id();
        let subject = UserAuthentication::with_password(user, body.mfa);
        let trial = RuleTrial { subject, client: client.as_ref(), scopes: scopes.as_ref(), draft: draft.as_deref() };
        Ok(sign_in_rule::try_rules(view, &realm, &trial, &call.caller)?
            .map_err(|error| Problem::from(DomainError::from(error)))?)
    });
    let decisions = decisions.await?;
    let outcome = RuleOutcome::combine(&decisions).name();
    Ok(Json(TrySignInRulesResponse { outcome, decisions: decisions.iter().map(Into::into).collect() }))
}
