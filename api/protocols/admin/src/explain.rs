//! Explains which scopes a token would have, and why. No token is issued; the result comes from the same function that
//! decides the scopes of every grant.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::realm::ExplainToken;
use woad_http::Problem;
use woad_identity::ClientId;
use woad_identity::audience::Audience;
use woad_identity::client::{Client, GrantType};
use woad_identity::exchange::{self, ExchangeError, ScopeJudged};
use woad_identity::policy::DecidedBy;
use woad_identity::scope::ScopeList;
use woad_identity::token::{
    self, DroppedBecause, Explanation, GivenBecause, Preview, ScopeExplained, Verdict, explain,
};

use crate::call::{Call, bad, no_client};
use crate::users::UserRef;

/// The decision on one scope.
#[derive(Serialize, JsonSchema)]
struct ScopeView {
    scope: String,
    outcome: &'static str,
    why: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    level: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    policy: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rule: Option<&'static str>,
}

/// A preview of a token.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ExplanationView {
    /// `issued` or `refused`.
    verdict: &'static str,
    /// The reason why the token request would be rejected.
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<String>,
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
    scopes: Vec<ScopeView>,
}

fn by_policy(outcome: &'static str, why: &'static str, by: DecidedBy) -> ScopeView {
    ScopeView {
        scope: String::new(),
        outcome,
        why: why.to_owned(),
        level: Some(by.level.name()),
        policy: Some(by.policy.0),
        rule: Some(by.rule.name()),
    }
}

fn scope_view(explained: ScopeExplained) -> ScopeView {
    let plain = |outcome, why: &str| ScopeView {
        scope: String::new(),
        outcome,
        why: why.to_owned(),
        level: None,
        policy: None,
        rule: None,
    };
    let view = match explained.verdict {
        Verdict::Given(GivenBecause::ClientHolds) => plain("granted", "the client holds it and acts on its own behalf"),
        Verdict::Given(GivenBecause::OpenId) => plain("granted", "no policy can remove openid"),
        Verdict::Given(GivenBecause::Policy(by)) => by_policy("granted", "a policy permits it", by),
        Verdict::Dropped(DroppedBecause::NoRole) => {
            plain("dropped", "it grants privileges over the realm, and the user has no role that includes all of them")
        }
        Verdict::Dropped(DroppedBecause::Policy(by)) => by_policy("dropped", "a policy denies it", by),
        Verdict::Dropped(DroppedBecause::NoPolicy) => plain("dropped", "no policy permits it"),
        Verdict::Dropped(DroppedBecause::ClientHoldsNoMore) => plain("dropped", "the client no longer holds it"),
        Verdict::Dropped(DroppedBecause::OwnerInactive) => {
            plain("dropped", "the client's owners chose it, and one of them is not active or none is left")
        }
        Verdict::Refused(why) => plain("refused", &why.to_string()),
    };
    ScopeView { scope: explained.scope.to_string(), ..view }
}

fn view(explanation: Explanation, audience: &Audience) -> ExplanationView {
    let (verdict, scope, why) = match explanation.outcome {
        Ok(scopes) => ("issued", Some(scopes.to_string()), None),
        Err(refused) => ("refused", None, Some(refused.to_string())),
    };
    ExplanationView {
        verdict,
        why,
        scope,
        profile: explanation.profile.name(),
        lifetime_seconds: explanation.lifetime,
        audience: audience.values().to_vec(),
        groups: explanation.groups,
        roles: Vec::new(),
        warning: None,
        scopes: explanation.scopes.into_iter().map(scope_view).collect(),
    }
}

impl ExplanationView {
    /// Adds the rejections that exchanging another client's token would cause.
    fn exchanged(&mut self, exchanged: Result<Vec<ScopeJudged>, ExchangeError>) {
        let refusals = match exchanged {
            Ok(scopes) => scopes.into_iter().filter_map(|(scope, error)| Some((scope, error?))).collect(),
            Err(error) => {
                self.refuse(error.to_string());
                Vec::new()
            }
        };
        for (scope, error) in refusals {
            self.refuse(error.to_string());
            let shown = self.scopes.iter_mut().find(|shown| shown.scope == scope.as_str());
            if let Some(shown) = shown {
                let scope = std::mem::take(&mut shown.scope);
                *shown = ScopeView {
                    scope,
                    outcome: "refused",
                    why: error.to_string(),
                    level: None,
                    policy: None,
                    rule: None,
                };
            }
        }
    }

    /// Marks the request as rejected. The first reason is kept.
    fn refuse(&mut self, why: String) {
        self.verdict = "refused";
        self.scope = None;
        self.why.get_or_insert(why);
    }
}

/// Returns the grant type that the client would normally use to get such a token.
fn usual(client: &Client, about_person: bool) -> GrantType {
    let devices_only = !client.may_use(GrantType::AuthorizationCode) && client.may_use(GrantType::DeviceCode);
    match (about_person, devices_only) {
        (false, _) => GrantType::ClientCredentials,
        (true, true) => GrantType::DeviceCode,
        (true, false) => GrantType::AuthorizationCode,
    }
}

pub(crate) async fn token(call: Call<ExplainToken>) -> Result<Json<ExplanationView>, Problem> {
    let bad = |detail: String| bad(detail).of_kind("invalid-request");
    let body = &call.body;
    let client = ClientId::parse(&body.client).map_err(|_| no_client())?;
    let grant = match &body.grant {
        Some(name) => Some(GrantType::by_name(name).ok_or_else(|| bad("grant is not a known grant type".to_owned()))?),
        None => None,
    };
    let scopes = body.scope.as_deref().map(ScopeList::parse).transpose().map_err(|fault| bad(fault.to_string()))?;
    let audience: Vec<&str> = body.audience.iter().map(String::as_str).collect();
    let audience = Audience::choose(&[], &audience, &[]).map_err(|fault| bad(fault.to_string()))?;
    let user = body.user.as_deref().map(UserRef::lenient);
    let from = body.from.as_deref().map(ClientId::parse).transpose().map_err(|_| no_client())?;
    let explained = call.read(|view| {
        let realm = call.realm(view)?;
        let seen = call.see(view, &realm.key)?;
        let client = seen.client(&client)?.ok_or_else(no_client)?;
        let user = user.as_ref().map(|user| user.find(seen)).transpose()?.map(|user| user.key.1);
        let grant = match (grant, &from) {
            (_, Some(_)) => GrantType::TokenExchange,
            (Some(grant), None) => grant,
            (None, None) => usual(&client.row, user.is_some()),
        };
        let ask = Preview { client: &client, user, grant, scopes: scopes.as_ref(), expires_in: None };
        let explained = explain(view, &realm, &ask)?;
        let Some(from) = &from else { return Ok((explained, None, token::foresee(view, &realm, &ask, &audience)?)) };
        let from = call.see(view, &realm.key)?.client(from)?.ok_or_else(no_client)?;
        let asked = explained.scopes.iter().map(|one| one.scope.clone()).collect();
        Ok((explained, Some(exchange::explain(view, &realm, &from, &client, &asked)?), None))
    });
    let (explained, exchanged, foreseen) = explained.await?;
    let mut answer = view(explained, &audience);
    if let Some(token::Foreseen { roles, bytes }) = foreseen {
        let warning = format!("the access token has about {bytes} bytes, and many proxies reject a header of 8 KiB");
        (answer.roles, answer.warning) = (roles, (bytes >= token::LARGE_TOKEN_BYTES).then_some(warning));
    }
    if let Some(exchanged) = exchanged {
        answer.exchanged(exchanged);
    }
    Ok(Json(answer))
}
