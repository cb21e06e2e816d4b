//! Explains which scopes a token would have, and why. No token is issued; the result comes from the same function that
//! decides the scopes of every grant.

use axum::Json;
use raft_store_core::{AbortError, Read};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Map, Value};
use woad_admin_api::explain::ExplainTokenRequest;
use woad_http::Problem;
use woad_identity::access::{AccessSubject, ClientAccessDenial, check_client_access};
use woad_identity::authentication::hook;
use woad_identity::authentication::sign_in_rule::{self, RuleDecision, RuleOutcome, RuleTarget};
use woad_identity::clients::client::registration::document;
use woad_identity::clients::client::{Client, GrantType, access_group_names};
use woad_identity::protocols::forward_auth::{self, ForwardAuthDenial};
use woad_identity::protocols::oauth::exchange::{self, ExchangeError, ScopeCheckOutcome};
use woad_identity::tokens::audience::Audience;
use woad_identity::tokens::scope::ScopeList;
use woad_identity::tokens::scope_policy::ScopePolicyDecision;
use woad_identity::tokens::token::{
    self, IssueTokenError, PreviewRequest, ScopeDropReason, ScopeExplanation, ScopeGrantReason, ScopeVerdict,
    TokenExplanation, TokenPreview, TokenSizeEstimate, UserAuthentication, explain,
};
use woad_identity::{ClientId, RecordKey as _};

use crate::call::{AdminCall, bad_request, client_not_found};
use crate::clients::describe_stale_document;
use crate::sign_in_rules::RuleDecisionView;
use crate::users::UserRef;

/// The decision on one scope.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ScopeView")]
struct ScopeDecisionView {
    scope: String,
    outcome: &'static str,
    #[serde(rename = "why")]
    reason: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    level: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<&'static str>,
}

/// A preview of a token.
#[derive(Default, Serialize, JsonSchema)]
#[schemars(rename = "ExplanationView")]
pub(crate) struct TokenExplanationView {
    /// `issued` or `refused`.
    verdict: &'static str,
    /// The reason why the token request would be rejected.
    #[serde(rename = "why", skip_serializing_if = "Option::is_none")]
    reason: Option<String>,
    /// The token's scopes, in the token's order.
    #[serde(skip_serializing_if = "Option::is_none")]
    scope: Option<String>,
    profile: &'static str,
    lifetime_seconds: u32,
    audience: Vec<String>,
    groups: Vec<String>,
    /// The user's roles in the applications that the tokens are for.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    roles: Vec<String>,
    /// A problem that this token may cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    warning: Option<String>,
    /// The decision on each requested scope, in order.
    scopes: Vec<ScopeDecisionView>,
    /// The sign-in rule that decides each list: the realm's, the client's and those of the audiences.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    sign_in_rules: Vec<RuleDecisionView>,
    /// The hooks that a real request would also have to pass. They are not asked.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    hooks: Vec<String>,
    /// The claims of the access token, except for `jti`. Claims are not previewed for a token exchange.
    #[serde(skip_serializing_if = "Map::is_empty")]
    access_token_claims: Map<String, Value>,
    /// The claims of the ID token, except for those that bind it to its request.
    #[serde(skip_serializing_if = "Map::is_empty")]
    id_token_claims: Map<String, Value>,
    /// The userinfo response.
    #[serde(skip_serializing_if = "Map::is_empty")]
    userinfo_claims: Map<String, Value>,
    /// The attributes of a SAML client's assertion.
    #[serde(skip_serializing_if = "Map::is_empty")]
    saml_attributes: Map<String, Value>,
    /// Says when the client's metadata document was last fetched, if it is too old to be used in an outage.
    #[serde(skip_serializing_if = "Option::is_none")]
    document_note: Option<String>,
}

fn to_policy_decision_view(
    outcome: &'static str,
    reason: &'static str,
    decision: ScopePolicyDecision,
) -> ScopeDecisionView {
    ScopeDecisionView {
        scope: String::new(),
        outcome,
        reason: reason.to_owned(),
        level: Some(decision.level.name()),
        policy: Some(decision.policy.0),
        rule: Some(decision.rule.name()),
    }
}

fn to_scope_decision_view(explained: ScopeExplanation) -> ScopeDecisionView {
    let simple_decision = |outcome, reason: &str| ScopeDecisionView {
        scope: String::new(),
        outcome,
        reason: reason.to_owned(),
        level: None,
        policy: None,
        rule: None,
    };
    let view = match explained.verdict {
        ScopeVerdict::Granted(ScopeGrantReason::HeldByClient) => {
            simple_decision("granted", "the client holds it and acts on its own behalf")
        }
        ScopeVerdict::Granted(ScopeGrantReason::OpenId) => simple_decision("granted", "no policy can remove openid"),
        ScopeVerdict::Granted(ScopeGrantReason::Policy(by)) => {
            to_policy_decision_view("granted", "a policy permits it", by)
        }
        ScopeVerdict::Dropped(ScopeDropReason::MissingRole) => simple_decision(
            "dropped",
            "it grants privileges over the realm, and the user has no role that includes all of them",
        ),
        ScopeVerdict::Dropped(ScopeDropReason::Policy(by)) => {
            to_policy_decision_view("dropped", "a policy denies it", by)
        }
        ScopeVerdict::Dropped(ScopeDropReason::NoPolicy) => simple_decision("dropped", "no policy permits it"),
        ScopeVerdict::Dropped(ScopeDropReason::NoLongerHeldByClient) => {
            simple_decision("dropped", "the client no longer holds it")
        }
        ScopeVerdict::Dropped(ScopeDropReason::OwnerInactive) => {
            simple_decision("dropped", "the client's owners chose it, and one of them is not active or none is left")
        }
        ScopeVerdict::Rejected(reason) => simple_decision("refused", &reason.to_string()),
    };
    ScopeDecisionView { scope: explained.scope.to_string(), ..view }
}

fn to_explanation_view(explanation: TokenExplanation, audience: &Audience) -> TokenExplanationView {
    let (verdict, scope, reason) = match explanation.outcome {
        Ok(scopes) => ("issued", Some(scopes.to_string()), None),
        Err(error) => ("refused", None, Some(error.to_string())),
    };
    TokenExplanationView {
        verdict,
        reason,
        scope,
        profile: explanation.profile.name(),
        lifetime_seconds: explanation.lifetime,
        audience: audience.values().to_vec(),
        groups: explanation.groups,

        scopes: explanation.scopes.into_iter().map(to_scope_decision_view).collect(),
        ..TokenExplanationView::default()
    }
}

impl TokenExplanationView {
    fn add_claims(&mut self, preview: TokenPreview) {
        if let Some(error) = preview.error() {
            self.reject(error.to_string());
        }
        self.access_token_claims = preview.access_token;
        self.id_token_claims = preview.id_token;
        self.userinfo_claims = preview.userinfo;
        self.saml_attributes =
            preview.saml_attributes.into_iter().map(|(name, values)| (name, values.into())).collect();
    }

    fn add_estimate(&mut self, TokenSizeEstimate { roles, bytes }: TokenSizeEstimate) {
        let warning = format!("the access token has about {bytes} bytes, and many proxies reject a header of 8 KiB");
        self.roles = roles;
        self.warning = (bytes >= token::LARGE_TOKEN_BYTES).then_some(warning);
    }

    /// Adds the rejections that exchanging another client's token would cause.
    fn add_exchange_result(&mut self, exchanged: Result<Vec<ScopeCheckOutcome>, ExchangeError>) {
        let rejections = match exchanged {
            Ok(scopes) => scopes.into_iter().filter_map(|(scope, error)| Some((scope, error?))).collect(),
            Err(error) => {
                self.reject(error.to_string());
                Vec::new()
            }
        };
        for (scope, error) in rejections {
            self.reject(error.to_string());
            let decision = self.scopes.iter_mut().find(|decision| decision.scope == scope.as_str());
            if let Some(decision) = decision {
                let scope = std::mem::take(&mut decision.scope);
                *decision = ScopeDecisionView {
                    scope,
                    outcome: "refused",
                    reason: error.to_string(),
                    level: None,
                    policy: None,
                    rule: None,
                };
            }
        }
    }

    /// Adds a denial at the client's origins. It is only a warning if the client also gets tokens at redirect URIs.
    fn add_forward_auth_denial(&mut self, client: &Client, denial: &ForwardAuthDenial) {
        let reason = format!("forward authentication denies the user: {denial}");
        if client.redirect_uris.is_empty() {
            self.reject(reason);
        } else {
            self.warning = Some(self.warning.take().into_iter().chain([reason]).collect::<Vec<_>>().join("; "));
        }
    }

    fn add_rule_decisions(&mut self, decisions: &[RuleDecision]) {
        self.sign_in_rules = decisions.iter().map(Into::into).collect();
        for denial in
            decisions.iter().filter(|decision| matches!(decision.outcome, RuleOutcome::Denied | RuleOutcome::Failed(_)))
        {
            self.reject(denial.to_string());
        }
    }

    /// Marks the request as rejected. The first reason is kept.
    fn reject(&mut self, reason: String) {
        self.verdict = "refused";
        self.scope = None;
        self.reason.get_or_insert(reason);
    }
}

/// Returns the grant type that the client would normally use to get such a token.
fn default_grant_type(client: &Client, has_user: bool) -> GrantType {
    if !has_user {
        return GrantType::ClientCredentials;
    }
    let mut user_grants = [GrantType::AuthorizationCode, GrantType::DeviceCode, GrantType::Password].into_iter();
    user_grants.find(|grant| client.allows_grant(*grant)).unwrap_or(GrantType::AuthorizationCode)
}

/// Describes a denial with the groups and roles that would give access.
fn describe_denial(read: &dyn Read, denial: &ClientAccessDenial) -> Result<String, AbortError> {
    let client = &denial.client;
    let groups =
        access_group_names(read, client.realm_id(), &client.row)?.into_iter().map(|name| format!("group {name}"));
    let admitted: Vec<String> =
        groups.chain(client.row.access_roles.iter().map(|name| format!("role {name}"))).collect();
    Ok(format!("{denial}: {}", if admitted.is_empty() { "it lists none".to_owned() } else { admitted.join(", ") }))
}

/// Handles `POST /v1/realms/{realm}/explain-token`.
pub(crate) async fn explain_token(call: AdminCall<ExplainTokenRequest>) -> Result<Json<TokenExplanationView>, Problem> {
    let invalid_request = |detail: String| bad_request(detail).with_kind("invalid-request");
    let body = &call.body;
    let client = ClientId::parse(&body.client).map_err(|_| client_not_found())?;
    let grant = match &body.grant {
        Some(name) => Some(
            GrantType::from_name(name).ok_or_else(|| invalid_request("grant is not a known grant type".to_owned()))?,
        ),
        None => None,
    };
    let scopes =
        body.scope.as_deref().map(ScopeList::parse).transpose().map_err(|error| invalid_request(error.to_string()))?;
    let audience: Vec<&str> = body.audience.iter().map(String::as_str).collect();
    let audience = Audience::from_params(&[], &audience, &[]).map_err(|error| invalid_request(error.to_string()))?;
    let user = body.user.as_deref().map(UserRef::parse_lenient);
    let from = body.from.as_deref().map(ClientId::parse).transpose().map_err(|_| client_not_found())?;
    let explained = call.read(|view| {
        let realm = call.load_realm(view)?;
        let access = call.authorize_read(view, &realm.key)?;
        let mut client = access.client(&client)?.ok_or_else(client_not_found)?;
        if let Some(row) = document::recompute_scopes(view, &client)? {
            client.row = row;
        }
        let user = user.as_ref().map(|user| user.load(access)).transpose()?.map(|user| user.id());
        let grant = match (grant, &from) {
            (_, Some(_)) => GrantType::TokenExchange,
            (Some(grant), None) => grant,
            (None, None) => default_grant_type(&client.row, user.is_some()),
        };
        let preview =
            PreviewRequest { client: &client, user, grant_type: grant, scopes: scopes.as_ref(), expires_in: None };
        let audience = client.row.audience_for_request(&audience, scopes.as_ref());
        let mut explained = explain(view, &realm, &preview)?;
        let subject = user.map_or(AccessSubject::Client(&client), AccessSubject::User);
        if let Err(denial) = check_client_access(view, &client, audience.values(), subject)? {
            explained.outcome = explained.outcome.and(Err(denial.into()));
        }
        let requested = explained.scopes.iter().map(|entry| entry.scope.clone()).collect();
        let denial = match &explained.outcome {
            Err(IssueTokenError::ClientAccessDenied(denial)) => Some(describe_denial(view, denial)?),
            _ => None,
        };
        let granted = explained.outcome.clone().unwrap_or_default();
        let mut response = to_explanation_view(explained, &audience);
        let target = RuleTarget { client: &client, audiences: audience.values(), scopes: &granted };
        response.hooks = hook::list_for_token(view, &realm.key, target, user.is_some(), &call.caller)?;
        response.document_note = describe_stale_document(&client.row, view.now());
        response.reason = denial.or(response.reason);
        if let Some(user) = user {
            let subject = UserAuthentication::with_password(user, body.mfa);
            response.add_rule_decisions(&sign_in_rule::explain(view, &realm, subject, Some(target), &call.caller)?);
        }
        if let Some(from) = &from {
            let from = access.client(from)?.ok_or_else(client_not_found)?;
            response.add_exchange_result(exchange::explain(view, &realm, &from, &client, &requested)?);
        } else if let Some(estimate) = token::estimate_size(view, &realm, &preview, &audience)? {
            response.add_estimate(estimate);
        }
        if grant != GrantType::TokenExchange {
            response.add_claims(token::preview_request(view, &realm, &preview, &audience, body.mfa, &call.caller)?);
        }
        if let (Some(user), GrantType::AuthorizationCode) = (user, grant)
            && let Some(denial) = forward_auth::preview_denial(view, &realm, &client, user)?
        {
            response.add_forward_auth_denial(&client.row, &denial);
        }
        Ok(response)
    });
    explained.await.map(Json)
}
