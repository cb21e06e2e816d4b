//! Sends one query to one hook, with its signature or bearer token.

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use bytes::Bytes;
use futures::future::try_join_all;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use http::{HeaderMap, HeaderName, HeaderValue, StatusCode};
use parking_lot::Mutex;
use raft_store_core::store::BoxFuture;
use raft_store_core::{Revision, Timestamp};
use serde::Deserialize;
use time::OffsetDateTime;
use time::format_description::well_known::Rfc3339;
use url::form_urlencoded::byte_serialize;
use woad_http::Services;
use woad_identity::RealmId;
use woad_identity::authentication::hook::{
    ExternalStep, HookCredential, HookEndpoint, HookQuery, HookVerdict, InvalidHookResponseError, MAX_RESPONSE_BYTES,
};
use woad_outgoing::{ConnectionPool, FetchError, OutgoingResponse, RequestPurpose, Requester, sign_webhook};
use zeroize::Zeroizing;

/// The reason why a hook gave no verdict.
#[derive(Debug, thiserror::Error)]
pub(super) enum HookCallError {
    /// No response arrived.
    #[error(transparent)]
    Fetch(#[from] FetchError),
    /// The response does not follow the protocol.
    #[error(transparent)]
    Response(#[from] InvalidHookResponseError),
    /// The decision service's token endpoint returned no token.
    #[error("the token endpoint responded with the status {0} and without an access token")]
    NoToken(u16),
    /// The request for a token and the evaluation together took longer than one request may.
    #[error("the token endpoint and the decision service together did not respond in time")]
    Timeout,
    /// This node sends no requests, or its random source failed.
    #[error("this node cannot send the request")]
    NotSent,
}

/// The state that a node keeps for one revision of a hook.
struct HookConnection {
    revision: Revision,
    /// The name under which the hook's DNS lookups are limited.
    name: String,
    pool: ConnectionPool,
    token_pool: ConnectionPool,
    /// A decision service's bearer token, and the time at which it is replaced.
    token: Mutex<Option<(Zeroizing<String>, Timestamp)>>,
}

#[derive(Default)]
struct HookConnections(Mutex<BTreeMap<(RealmId, String), Arc<HookConnection>>>);

#[derive(Deserialize)]
struct TokenResponse {
    access_token: String,
    /// A number, which some servers send as a string.
    #[serde(default)]
    expires_in: serde_json::Value,
}

fn to_headers<const N: usize>(pairs: [(HeaderName, &str); N]) -> Result<HeaderMap, HookCallError> {
    let present = pairs.into_iter().filter(|(_, value)| !value.is_empty());
    present.map(|(name, value)| Ok((name, HeaderValue::from_str(value).map_err(|_| HookCallError::NotSent)?))).collect()
}

impl HookConnection {
    fn get(services: &Services, realm: &RealmId, endpoint: &HookEndpoint) -> Arc<Self> {
        let all = services.extension::<HookConnections>();
        let (mut all, key) = (all.0.lock(), (realm.clone(), endpoint.name.clone()));
        if let Some(current) = all.get(&key).filter(|known| known.revision == endpoint.revision) {
            return Arc::clone(current);
        }
        let token_url =
            if let HookCredential::ClientCredentials { token_url, .. } = &endpoint.credential { token_url } else { "" };
        let connection = Arc::new(Self {
            revision: endpoint.revision,
            name: format!("{realm}/{}", endpoint.name),
            pool: ConnectionPool::new(endpoint.url()),
            token_pool: ConnectionPool::new(token_url),
            token: Mutex::default(),
        });
        all.insert(key, Arc::clone(&connection));
        connection
    }

    async fn post(
        &self,
        services: &Services,
        pool: &ConnectionPool,
        headers: HeaderMap,
        body: Bytes,
    ) -> Result<OutgoingResponse, HookCallError> {
        let client = services.outgoing.as_deref().ok_or(HookCallError::NotSent)?;
        let requester = Requester { purpose: RequestPurpose::Hooks, realm: Some(&self.name) };
        Ok(pool.post(client, requester, headers, body, MAX_RESPONSE_BYTES).await?)
    }

    /// Returns the bearer token, which is empty if the hook has none. A fetched token is used for half its lifetime.
    async fn obtain_token(
        &self,
        services: &Services,
        credential: &HookCredential,
        now: Timestamp,
    ) -> Result<Zeroizing<String>, HookCallError> {
        let (client_id, secret) = match credential {
            HookCredential::SigningKeys(_) => return Ok(Zeroizing::default()),
            HookCredential::BearerToken(token) => return Ok(String::from_utf8_lossy(token).into_owned().into()),
            HookCredential::ClientCredentials { client_id, secret, .. } => (client_id, secret),
        };
        let cached = self.token.lock().clone();
        if let Some((token, _)) = cached.filter(|(_, renewal)| now < *renewal) {
            return Ok(token);
        }
        let pair = Zeroizing::new(
            [client_id.as_bytes(), secret].map(|part| byte_serialize(part).collect::<String>()).join(":"),
        );
        let basic = Zeroizing::new(format!("Basic {}", BASE64_STANDARD.encode(&*pair)));
        let headers = to_headers([
            (AUTHORIZATION, &basic),
            (CONTENT_TYPE, "application/x-www-form-urlencoded"),
            (ACCEPT, "application/json"),
        ])?;
        let response = self
            .post(services, &self.token_pool, headers, Bytes::from_static(b"grant_type=client_credentials"))
            .await?;
        let issued =
            serde_json::from_slice::<TokenResponse>(&response.body).ok().filter(|_| response.status == StatusCode::OK);
        let issued = issued.ok_or(HookCallError::NoToken(response.status.as_u16()))?;
        let seconds =
            issued.expires_in.as_u64().or_else(|| issued.expires_in.as_str()?.parse().ok()).unwrap_or_default();
        let token = Zeroizing::new(issued.access_token);
        *self.token.lock() = Some((token.clone(), now.plus_ms(seconds.clamp(10, 3600) * 500)));
        Ok(token)
    }
}

fn build_headers(
    services: &Services,
    credential: &HookCredential,
    token: &str,
    body: &[u8],
    now: Timestamp,
) -> Result<HeaderMap, HookCallError> {
    let id = uuid::Builder::from_random_bytes(services.random().map_err(|_| HookCallError::NotSent)?)
        .into_uuid()
        .to_string();
    let json = (CONTENT_TYPE, "application/json");
    if let HookCredential::SigningKeys(keys) = credential {
        let signatures: Vec<String> = keys.iter().map(|key| sign_webhook(key, &id, now.seconds(), body)).collect();
        return to_headers([
            json,
            (HeaderName::from_static("webhook-id"), &id),
            (HeaderName::from_static("webhook-timestamp"), &now.seconds().to_string()),
            (HeaderName::from_static("webhook-signature"), &signatures.join(" ")),
        ]);
    }
    let bearer = Zeroizing::new(if token.is_empty() { String::new() } else { format!("Bearer {token}") });
    to_headers([json, (AUTHORIZATION, &bearer), (HeaderName::from_static("x-request-id"), &id)])
}

/// Asks one hook, without recording the result. `now` is the cluster's time.
///
/// # Errors
/// See [`HookCallError`].
pub(super) fn call_hook<'a>(
    services: &'a Services,
    endpoint: &'a HookEndpoint,
    query: &'a HookQuery,
    step: Option<ExternalStep<'a>>,
    now: Timestamp,
) -> BoxFuture<'a, Result<HookVerdict, HookCallError>> {
    Box::pin(async move {
        let verdict = request_verdict(services, endpoint, query, step, now);
        if matches!(endpoint.credential, HookCredential::ClientCredentials { .. }) {
            tokio::time::timeout(RequestPurpose::Hooks.timeout(), verdict).await.unwrap_or(Err(HookCallError::Timeout))
        } else {
            verdict.await
        }
    })
}

async fn request_verdict(
    services: &Services,
    endpoint: &HookEndpoint,
    query: &HookQuery,
    step: Option<ExternalStep<'_>>,
    now: Timestamp,
) -> Result<HookVerdict, HookCallError> {
    let connection = &HookConnection::get(services, &query.realm, endpoint);
    let token = &connection.obtain_token(services, &endpoint.credential, now).await?;
    let time = i64::try_from(now.seconds()).ok().and_then(|seconds| OffsetDateTime::from_unix_timestamp(seconds).ok());
    let timestamp = time.and_then(|time| time.format(&Rfc3339).ok()).unwrap_or_default();
    let calls = endpoint.build_requests(query, step, &timestamp).into_iter().map(|request| async move {
        let body = Bytes::from(request.to_string());
        let headers = build_headers(services, &endpoint.credential, token, &body, now)?;
        let response = connection.post(services, &connection.pool, headers, body).await?;
        if response.status == StatusCode::UNAUTHORIZED {
            *connection.token.lock() = None;
        }
        Ok::<_, HookCallError>(endpoint.parse_response(query, response.status.as_u16(), &response.body)?)
    });
    let verdicts = try_join_all(calls).await?.into_iter();
    let strictest =
        verdicts.reduce(|first, second| if matches!(first, HookVerdict::Allow(_)) { second } else { first });
    strictest.ok_or(HookCallError::NotSent)
}
