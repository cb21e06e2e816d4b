//! The two formats in which hooks are asked: signed JSON, and the evaluation endpoint of `AuthZEN` 1.0.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, Revision, SealedValue, StoredRecord};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use url::Url;
use zeroize::Zeroizing;

use super::answer::{HookAnswer, HookVerdict, InvalidHookResponseError};
use super::pending::TokenRequestFacts;
use super::query::HookQuery;
use super::record::{self, Hook, HookPoint, Hooks};
use super::settings::{HookError, are_valid_attributes};
use crate::access::{self, Caller, Permission};
use crate::authentication::sign_in_rule::MAX_MESSAGE_CHARS;
use crate::clients::client;
use crate::ids::{ClientId, RealmId, UserId};
use crate::realms::realm::Realms;
use crate::text::to_single_line;
use crate::tokens::custom_claim::validate_hook_claim;
use crate::tokens::token::UserAuthentication;
use crate::users::user;

/// Maximum size of a hook's response.
pub const MAX_RESPONSE_BYTES: usize = 16 * 1024;
/// Maximum size of the claims in a hook's response, as JSON. It leaves room for a token's own claims.
pub const MAX_CLAIM_BYTES: usize = 3 * 1024;

/// The way in which Woad authenticates to a hook.
pub enum HookCredential {
    /// The request is signed with each of these keys (Standard Webhooks).
    SigningKeys(Vec<Zeroizing<Vec<u8>>>),
    /// The request has this bearer token, unless it is empty.
    BearerToken(Zeroizing<Vec<u8>>),
    /// The request has a bearer token from the client credentials grant.
    ClientCredentials {
        /// The token endpoint.
        token_url: String,
        /// The client ID.
        client_id: String,
        /// The client secret.
        secret: Zeroizing<Vec<u8>>,
    },
}

/// The state of an external step, for a sign-in in a browser.
#[derive(Clone, Copy, Debug)]
pub struct ExternalStep<'a> {
    /// The one-time value that links the two requests to the hook with the browser's visit.
    pub state: &'a str,
    /// The URL to which the browser must return.
    pub return_url: &'a str,
    /// Whether the browser has returned.
    pub has_returned: bool,
}

/// A hook with its decrypted credential, ready to be asked.
pub struct HookEndpoint {
    /// The hook's name.
    pub name: String,
    /// The revision of its settings.
    pub revision: Revision,
    /// Its credential.
    pub credential: HookCredential,
    hook: Hook,
}

/// The body of a response in the format `webhook`. A misspelt member must not turn a denial into an admission.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct HookResponse {
    decision: HookDecision,
    message: Option<String>,
    attributes: Option<BTreeMap<String, Option<String>>>,
    claims: Option<Map<String, Value>>,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum HookDecision {
    Allow,
    Deny,
    Redirect,
}

/// Decrypts a secret. The result is empty if there is none.
pub(super) fn unseal(
    read: &dyn Read,
    key: &(RealmId, String),
    sealed: &[u8],
) -> Result<Zeroizing<Vec<u8>>, AbortError> {
    if sealed.is_empty() { Ok(Zeroizing::default()) } else { read.unseal::<Hooks>(key, &SealedValue(sealed.to_vec())) }
}

fn invalid(reason: impl AsRef<str>) -> InvalidHookResponseError {
    InvalidHookResponseError(to_single_line(reason.as_ref(), 300))
}

impl HookEndpoint {
    fn load(
        read: &dyn Read,
        StoredRecord { key, row: hook, revision, .. }: StoredRecord<Hooks>,
    ) -> Result<Self, AbortError> {
        let secret = unseal(read, &key, &hook.secret)?;
        let credential = if !hook.is_authzen {
            let has_previous = !hook.previous_secret.is_empty() && read.now().0 < hook.previous_secret_until_ms;
            let previous = has_previous.then(|| unseal(read, &key, &hook.previous_secret)).transpose()?;
            HookCredential::SigningKeys([secret].into_iter().chain(previous).collect())
        } else if hook.token_url.is_empty() {
            HookCredential::BearerToken(secret)
        } else {
            HookCredential::ClientCredentials {
                token_url: hook.token_url.clone(),
                client_id: hook.client_id.clone(),
                secret,
            }
        };
        Ok(Self { name: key.1, revision, credential, hook })
    }

    /// Returns the URL that receives the requests.
    #[must_use]
    pub fn url(&self) -> &str {
        &self.hook.url
    }

    /// Returns the URL to which the browser is sent for the external step.
    #[must_use]
    pub fn build_step_url(&self, step: ExternalStep<'_>) -> Option<String> {
        let mut url = Url::parse(&self.hook.redirect_url).ok()?;
        url.query_pairs_mut().append_pair("state", step.state);
        Some(url.into())
    }

    fn lists(&self, client: &ClientId) -> bool {
        self.hook.clients.iter().any(|id| id == client.as_str())
    }

    /// Builds the bodies of the requests. A decision service gets one for each of its clients that the token is for,
    /// and must permit all. `timestamp` is the time in RFC 3339.
    #[must_use]
    pub fn build_requests(&self, query: &HookQuery, step: Option<ExternalStep<'_>>, timestamp: &str) -> Vec<Value> {
        let mut data = query.data.clone();
        if !self.hook.is_authzen {
            if let Some(step) = step.filter(|_| !self.hook.redirect_url.is_empty()) {
                let member =
                    json!({ "state": step.state, "return_url": step.return_url, "returned": step.has_returned });
                data.insert("external_step".to_owned(), member);
            }
            return vec![json!({ "type": query.point.name(), "timestamp": timestamp, "data": data })];
        }
        let subject = json!({ "type": if query.user.is_some() { "user" } else { "client" }, "id": query.subject });
        let build = |kind: &str, id: &str| {
            let (action, resource) = (json!({ "name": query.point.name() }), json!({ "type": kind, "id": id }));
            json!({ "subject": subject, "action": action, "resource": resource, "context": data })
        };
        let clients = query.clients.iter().filter(|client| self.lists(client));
        let requests: Vec<Value> = clients.map(|client| build("application", client.as_str())).collect();
        if requests.is_empty() { vec![build("realm", query.realm.as_str())] } else { requests }
    }

    fn admit(&self, query: &HookQuery) -> HookAnswer {
        HookAnswer {
            hook: record::format_answer_key(&self.name, self.revision),
            subject: query.subject.clone(),
            ..HookAnswer::default()
        }
    }

    /// Returns the answer that takes the place of a failed request, if the hook may be skipped.
    #[must_use]
    pub fn skip(&self, query: &HookQuery) -> Option<HookAnswer> {
        self.hook.continues_on_failure.then(|| self.admit(query))
    }

    /// Interprets a response.
    ///
    /// # Errors
    /// When the status, the body or any of its members is not one that this hook may send.
    pub fn parse_response(
        &self,
        query: &HookQuery,
        status: u16,
        body: &[u8],
    ) -> Result<HookVerdict, InvalidHookResponseError> {
        match (status, self.hook.is_authzen) {
            (204, false) => Ok(HookVerdict::Allow(self.admit(query))),
            (200, false) => self.parse_webhook_body(query, body),
            (200, true) => match serde_json::from_slice::<Value>(body).unwrap_or_default().get("decision") {
                Some(Value::Bool(true)) => Ok(HookVerdict::Allow(self.admit(query))),
                Some(Value::Bool(false)) => Ok(HookVerdict::Deny(String::new())),
                _ => Err(invalid("the response has no boolean member decision")),
            },
            _ => Err(invalid(format!("the response has the status {status}"))),
        }
    }

    fn parse_webhook_body(&self, query: &HookQuery, body: &[u8]) -> Result<HookVerdict, InvalidHookResponseError> {
        let decision = serde_json::from_slice::<Value>(body)
            .ok()
            .and_then(|body| Some(body.get("decision")?.as_str()?.to_owned()));
        let response: HookResponse = match (serde_json::from_slice(body), decision.as_deref()) {
            (Ok(response), Some(_)) => response,
            // A denial holds whatever else is wrong, also for a hook that may be skipped.
            (Err(_), Some("deny")) => return Ok(HookVerdict::Deny(String::new())),
            (Err(error), _) => return Err(invalid(format!("the response is invalid: {error}"))),
            (Ok(_), None) => return Err(invalid("the response is not an object with the string member decision")),
        };
        match response.decision {
            HookDecision::Allow => {}
            HookDecision::Deny => {
                return Ok(HookVerdict::Deny(to_single_line(&response.message.unwrap_or_default(), MAX_MESSAGE_CHARS)));
            }
            HookDecision::Redirect if self.hook.redirect_url.is_empty() => {
                return Err(invalid("the decision is redirect, but the hook has no redirect_url"));
            }
            HookDecision::Redirect => return Ok(HookVerdict::Redirect),
        }
        let attributes = response.attributes.unwrap_or_default();
        if let Some(name) = attributes.keys().find(|name| !self.hook.attributes.contains(name)) {
            return Err(invalid(format!("the attribute {name} is not among those that the hook may set")));
        }
        if !are_valid_attributes(attributes.iter().filter_map(|(name, value)| Some((name.as_str(), value.as_deref()?))))
        {
            return Err(invalid("an attribute's value is too long, or has a control character"));
        }
        let mut claims = response.claims.unwrap_or_default();
        if !claims.is_empty() && query.point != HookPoint::Token {
            return Err(invalid("only a token hook can return claims"));
        }
        claims.keys().try_for_each(|name| validate_hook_claim(name)).map_err(|error| invalid(error.to_string()))?;
        // An audience's hook decides about another client's token, but does not shape it.
        let is_own = query.clients.first().is_none_or(|client| self.lists(client));
        claims.retain(|_, value| is_own && !value.is_null());
        let bytes = json!(claims).to_string().len();
        if bytes > MAX_CLAIM_BYTES {
            return Err(invalid(format!("the claims have {bytes} bytes, but at most {MAX_CLAIM_BYTES} are allowed")));
        }
        Ok(HookVerdict::Allow(HookAnswer { attributes, claims, ..self.admit(query) }))
    }
}

/// Loads the hooks of a query that still exist.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_endpoints(read: &dyn Read, query: &HookQuery) -> Result<Vec<HookEndpoint>, AbortError> {
    let stored = query.hooks.iter().filter_map(|name| record::get(read, &query.realm, name).transpose());
    stored.map(|hook| HookEndpoint::load(read, hook?)).collect()
}

/// Builds the request that a hook, even a disabled one, would get if this user signed in with a password. Its data has
/// the member `test`.
///
/// # Errors
/// Inner error: the hook or the user does not exist.
pub fn prepare_test(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    name: &str,
    user: UserId,
    caller: &Caller,
) -> Result<Result<(HookEndpoint, HookQuery), HookError>, AbortError> {
    access::authorize(read, &realm.key, caller, Permission::Administer)?;
    let Some(stored) = record::get(read, &realm.key, name)? else { return Ok(Err(HookError::NotFound)) };
    if user::get(read, &realm.key, user)?.is_none() {
        return Ok(Err(HookError::UserNotFound));
    }
    let point = stored.row.parse_point()?;
    let mut query = HookQuery::for_hooks(&realm.key, point, user.to_string(), vec![name.to_owned()]);
    let first_client = stored.row.clients.first().and_then(|id| ClientId::parse(id).ok());
    if let Some(client) = first_client.map(|id| client::get(read, &realm.key, &id)).transpose()?.flatten() {
        let (scopes, grant_type) = (&client.row.scopes()?, "authorization_code");
        query.clients = vec![client.key.1.clone()];
        query.add_token(&TokenRequestFacts {
            client: &client,
            audiences: &[],
            scopes,
            grant_type,
            user: None,
            subject_client: None,
        });
    }
    query.add_user(read, realm, UserAuthentication::with_password(user, false))?;
    match point {
        HookPoint::Registration => {
            query.data.retain(|name, _| ["realm", "user"].contains(&name.as_str()));
            query.data.get_mut("user").and_then(Value::as_object_mut).and_then(|user| user.remove("id"));
            let members = [
                ("method", json!("form")),
                ("fields", json!({})),
                ("email_verified", json!(false)),
                ("certificate", Value::Null),
            ];
            query.data.extend(members.map(|(name, value)| (name.to_owned(), value)));
        }
        HookPoint::SignIn => drop(query.data.insert("method".to_owned(), "password".into())),
        HookPoint::Token => {}
    }
    query.data.insert("test".to_owned(), true.into());
    Ok(Ok((HookEndpoint::load(read, stored)?, query)))
}
