//! An in-memory cache of the keys that clients publish at their `jwks_uri`, and of those of workload issuers.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http::HeaderMap;
use http::header::CACHE_CONTROL;
use parking_lot::Mutex;
use raft_store_core::DAY;
use serde_json::Value;
use woad_identity::clients::client::{FetchedKeys, KeySet, KeySetError};
use woad_identity::tokens::discovery::DISCOVERY_PATH;
use woad_identity::{ClientId, RealmId};
use woad_outgoing::{FetchError, OutgoingClient, OutgoingResponse, RequestPurpose};

use crate::metrics::Metrics;

/// Maximum size of a key set in bytes.
pub const MAX_KEY_SET_BYTES: usize = 64 * 1024;
/// How long a key set is cached if the response has no `max-age`.
const DEFAULT_TTL: Duration = Duration::from_secs(300);
/// Minimum cache time, whatever the response says: a client may request a token every second.
const MIN_TTL: Duration = Duration::from_secs(60);
/// Maximum cache time: a key that a client has revoked must eventually be forgotten.
const MAX_TTL: Duration = DAY;
/// Minimum interval between fetches for one client that are triggered because no key matched. Anyone can send
/// assertions that match no key.
pub const REFETCH_INTERVAL: Duration = Duration::from_secs(60);
/// How long to wait before retrying a server that returned no keys.
const FAILURE_BACKOFF: Duration = Duration::from_secs(10);
/// How long a client's cached keys remain valid when they cannot be refreshed: its server may be down, or an attacker
/// may prevent this node from reaching it.
pub const STALE_KEYS_GRACE: Duration = Duration::from_hours(6);
/// Maximum number of clients whose keys are cached.
const MAX_CACHED_CLIENTS: usize = 1024;

/// The failure to obtain a client's keys.
#[derive(Debug, thiserror::Error)]
pub(crate) enum KeyFetchError {
    #[error("fetching keys is disabled on this node")]
    Disabled,
    #[error(transparent)]
    Fetch(#[from] FetchError),
    #[error("the response is not a valid key set: it {0}")]
    InvalidKeySet(#[from] KeySetError),
    #[error("the discovery document must have exactly this issuer, and a jwks_uri")]
    InvalidDiscoveryDocument,
    #[error("a recent attempt to fetch the keys failed")]
    BackingOff,
}

#[derive(Clone)]
struct CachedKeys {
    keys: FetchedKeys,
    /// The time at which the keys should be fetched again.
    refresh_at: Instant,
    /// The time at which the keys become invalid if they cannot be refreshed.
    expires_at: Instant,
}

/// The times until which fetching is suspended.
#[derive(Default)]
struct FetchBackoff {
    /// Applies after a fetch in which no key matched.
    after_mismatch: Option<Instant>,
    /// Applies after a failed fetch, even if no keys are cached.
    after_failure: Option<Instant>,
}

/// The party that publishes a key set.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum KeyOwner {
    Client(RealmId, ClientId),
    /// A workload issuer, by its URL. All its clients share the entry.
    WorkloadIssuer(String),
}

/// The cache entry of one client or workload issuer.
#[derive(Default)]
struct ClientSlot {
    cached: Mutex<Option<CachedKeys>>,
    /// Held during a fetch, so that concurrent requests wait for the same response.
    fetch_lock: tokio::sync::Mutex<FetchBackoff>,
}

impl ClientSlot {
    fn fresh_keys(&self, uri: &str) -> Option<FetchedKeys> {
        self.keys_before(uri, |cached| cached.refresh_at)
    }

    /// Returns the keys that remain valid if no newer ones can be fetched.
    fn stale_keys(&self, uri: &str) -> Option<FetchedKeys> {
        self.keys_before(uri, |cached| cached.expires_at)
    }

    fn keys_before(&self, uri: &str, deadline: impl Fn(&CachedKeys) -> Instant) -> Option<FetchedKeys> {
        let cached = self.cached.lock().clone()?;
        (cached.keys.uri == uri && Instant::now() < deadline(&cached)).then_some(cached.keys)
    }
}

/// This node's cache of the keys that clients publish at their `jwks_uri`.
pub struct ClientKeyCache {
    outgoing: Option<Arc<OutgoingClient>>,
    metrics: Metrics,
    slots: Mutex<BTreeMap<KeyOwner, Arc<ClientSlot>>>,
}

impl ClientKeyCache {
    /// Creates an empty cache. Without `outgoing`, no keys are fetched.
    #[must_use]
    pub fn new(outgoing: Option<Arc<OutgoingClient>>, metrics: Metrics) -> Self {
        Self { outgoing, metrics, slots: Mutex::default() }
    }

    fn slot(&self, owner: KeyOwner) -> Arc<ClientSlot> {
        let mut slots = self.slots.lock();
        if slots.len() >= MAX_CACHED_CLIENTS && !slots.contains_key(&owner) {
            // Evict empty entries first: anyone can create clients whose servers return no keys.
            slots.retain(|_, slot| slot.cached.lock().is_some());
            if slots.len() >= MAX_CACHED_CLIENTS {
                slots.clear();
            }
        }
        Arc::clone(slots.entry(owner).or_default())
    }

    /// Returns a client's keys, preferably a set that satisfies `is_match`. If the cached keys do not match, they are
    /// fetched again, since the client may have new ones. The returned keys may still not match. If the fetch fails,
    /// the stale keys are used.
    pub(crate) async fn find_matching(
        &self,
        (realm, client): (RealmId, ClientId),
        uri: &str,
        is_match: impl Fn(&KeySet) -> bool,
    ) -> Result<FetchedKeys, KeyFetchError> {
        self.find(KeyOwner::Client(realm, client), uri, is_match).await
    }

    /// Returns a workload issuer's keys in the same way. They are located by OpenID Connect discovery.
    pub(crate) async fn find_issuer_keys(
        &self,
        issuer: &str,
        is_match: impl Fn(&KeySet) -> bool,
    ) -> Result<FetchedKeys, KeyFetchError> {
        self.find(KeyOwner::WorkloadIssuer(issuer.to_owned()), issuer, is_match).await
    }

    async fn find(
        &self,
        owner: KeyOwner,
        uri: &str,
        is_match: impl Fn(&KeySet) -> bool,
    ) -> Result<FetchedKeys, KeyFetchError> {
        let slot = self.slot(owner.clone());
        if let Some(cached) = slot.fresh_keys(uri).filter(|cached| is_match(&cached.keys)) {
            return Ok(cached);
        }
        let mut backoff = match (slot.fetch_lock.try_lock(), slot.stale_keys(uri).filter(|stale| is_match(&stale.keys)))
        {
            (Ok(backoff), _) => backoff,
            (Err(_), Some(stale)) => return Ok(stale),
            (Err(_), None) => slot.fetch_lock.lock().await,
        };
        let cached = slot.fresh_keys(uri);
        // Another request may have fetched them in the meantime.
        if let Some(cached) = cached.clone().filter(|cached| is_match(&cached.keys)) {
            return Ok(cached);
        }
        let is_pending = |until: Option<Instant>| until.is_some_and(|until| Instant::now() < until);
        if is_pending(backoff.after_failure) || (cached.is_some() && is_pending(backoff.after_mismatch)) {
            return cached.or_else(|| slot.stale_keys(uri)).ok_or(KeyFetchError::BackingOff);
        }
        let fetched = self.fetch(&owner, uri).await;
        self.metrics.record_client_key_fetch(if fetched.is_ok() { "fetched" } else { "failed" });
        match (fetched, slot.stale_keys(uri)) {
            (Ok(cached), _) => {
                if !is_match(&cached.keys.keys) {
                    backoff.after_mismatch = Some(Instant::now() + REFETCH_INTERVAL);
                }
                *slot.cached.lock() = Some(cached.clone());
                Ok(cached.keys)
            }
            (Err(error), Some(stale)) => {
                // Back off for longer: new keys are not urgently needed, and each attempt delays a request.
                backoff.after_failure = Some(Instant::now() + REFETCH_INTERVAL);
                let client_id = if let KeyOwner::Client(_, id) = &owner { Some(id.as_str()) } else { None };
                tracing::warn!(client_id, uri, %error, "cannot fetch a client's keys; using the cached ones");
                Ok(stale)
            }
            (Err(error), None) => {
                backoff.after_failure = Some(Instant::now() + FAILURE_BACKOFF);
                Err(error)
            }
        }
    }

    async fn fetch(&self, owner: &KeyOwner, uri: &str) -> Result<CachedKeys, KeyFetchError> {
        let outgoing = self.outgoing.as_ref().ok_or(KeyFetchError::Disabled)?;
        let response = match owner {
            KeyOwner::Client(..) => outgoing.get(RequestPurpose::ClientKeys, uri, MAX_KEY_SET_BYTES).await?,
            KeyOwner::WorkloadIssuer(_) => Box::pin(fetch_by_discovery(outgoing, uri)).await?,
        };
        let keys = KeySet::parse(std::str::from_utf8(&response.body).map_err(|_| KeySetError::Malformed)?)?;
        let keys = FetchedKeys { uri: uri.to_owned(), keys: Arc::new(keys) };
        let until = Instant::now() + cache_ttl(&response.headers);
        Ok(CachedKeys { keys, refresh_at: until, expires_at: until + STALE_KEYS_GRACE })
    }
}

/// Fetches an issuer's key set (OpenID Connect Discovery §4), with connection slots that self-registered clients cannot
/// exhaust.
async fn fetch_by_discovery(outgoing: &OutgoingClient, issuer: &str) -> Result<OutgoingResponse, KeyFetchError> {
    let url = format!("{}{DISCOVERY_PATH}", issuer.trim_end_matches('/'));
    let response = outgoing.get(RequestPurpose::IdentitySources, &url, MAX_KEY_SET_BYTES).await?;
    let document: Value = serde_json::from_slice(&response.body).unwrap_or_default();
    let member = |name| document.get(name).and_then(Value::as_str);
    let jwks_uri = member("jwks_uri")
        .filter(|_| member("issuer") == Some(issuer))
        .ok_or(KeyFetchError::InvalidDiscoveryDocument)?;
    Ok(outgoing.get(RequestPurpose::IdentitySources, jwks_uri, MAX_KEY_SET_BYTES).await?)
}

/// Returns how long a response may be cached (RFC 9111 §5.2.2), clamped to our bounds.
#[must_use]
pub fn cache_ttl(headers: &HeaderMap) -> Duration {
    let lines = headers.get_all(CACHE_CONTROL).iter().filter_map(|line| line.to_str().ok());
    let directives: Vec<String> =
        lines.flat_map(|line| line.split(',')).map(|directive| directive.trim().to_ascii_lowercase()).collect();
    if directives.iter().any(|directive| matches!(directive.as_str(), "no-store" | "no-cache")) {
        return MIN_TTL;
    }
    let parse_max_age = |directive: &String| directive.strip_prefix("max-age=")?.trim_matches('"').parse().ok();
    let max_age = directives.iter().find_map(parse_max_age).map(Duration::from_secs);
    max_age.unwrap_or(DEFAULT_TTL).clamp(MIN_TTL, MAX_TTL)
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;
    use prometheus::Registry;

    use super::*;
    use crate::test_server::Server;

    #[tokio::test]
    async fn stale_keys_are_used_while_fetching_fails() {
        let server = Server::start().await;
        let outgoing = OutgoingClient::new(["127.0.0.0/8".parse().unwrap()], Some(server.certificate()));
        let keys = ClientKeyCache::new(Some(Arc::new(outgoing)), Metrics::register(&Registry::new()).unwrap());
        let client_ref = || (RealmId::parse("vo").unwrap(), ClientId::parse("robot").unwrap());
        let uri = server.url("localhost");
        server.set_response(
            "200 OK",
            "",
            r#"{"keys": [{"kty": "OKP", "crv": "Ed25519", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}"#,
        );
        let first = keys.find_matching(client_ref(), &uri, |_| true).await.unwrap();
        let (realm, client) = client_ref();
        let slot = keys.slot(KeyOwner::Client(realm, client));
        slot.cached.lock().as_mut().unwrap().refresh_at = Instant::now();
        server.set_response("503 Service Unavailable", "", "");
        for _ in 0..3 {
            assert_eq!(keys.find_matching(client_ref(), &uri, |_| true).await.unwrap().keys, first.keys);
        }
        assert_eq!(server.connections(), 2, "a failed fetch is not retried immediately");
        slot.cached.lock().as_mut().unwrap().expires_at = Instant::now();
        assert!(matches!(keys.find_matching(client_ref(), &uri, |_| true).await, Err(KeyFetchError::BackingOff)));
    }

    #[test]
    fn cache_ttl_follows_cache_control_within_bounds() {
        for (lines, seconds) in [
            (&[][..], 300),
            (&["max-age=600"], 600),
            (&["public, Max-Age=\"600\", must-revalidate"], 600),
            (&["public", "max-age=700"], 700),
            (&["max-age=1"], 60),
            (&["no-cache"], 60),
            (&["no-store, max-age=600"], 60),
            (&["max-age=31536000"], 86_400),
            (&["max-age=-1"], 300),
            (&["max-age=99999999999999999999"], 300),
        ] {
            let mut headers = HeaderMap::new();
            for line in lines {
                headers.append(CACHE_CONTROL, HeaderValue::from_static(line));
            }
            assert_eq!(cache_ttl(&headers), Duration::from_secs(seconds), "{lines:?}");
        }
    }
}
