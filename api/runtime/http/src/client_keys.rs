//! An in-memory cache of the keys that clients publish at their `jwks_uri`.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use http::HeaderMap;
use http::header::CACHE_CONTROL;
use parking_lot::Mutex;
use woad_identity::client::{FetchedKeys, KeySet, KeySetFault};
use woad_identity::{ClientId, RealmId};
use woad_outgoing::{FetchError, Outgoing, Purpose};

use crate::metrics::Metrics;

/// Maximum size of a key set in bytes.
pub const MAX_KEY_SET_BYTES: usize = 64 * 1024;
/// How long a key set is cached if the response has no `max-age`.
const USUAL_AGE: Duration = Duration::from_secs(300);
/// Minimum cache time, whatever the response says: a client may request a token every second.
const LEAST_AGE: Duration = Duration::from_secs(60);
/// Maximum cache time: a key that a client has revoked must eventually be forgotten.
const MOST_AGE: Duration = Duration::from_secs(86_400);
/// Minimum interval between fetches for one client that are triggered because no key matched. Anyone can send
/// assertions that match no key.
pub const PAUSE: Duration = Duration::from_secs(60);
/// How long to wait before retrying a server that returned no keys.
const REST: Duration = Duration::from_secs(10);
/// How long a client's cached keys remain valid when they cannot be refreshed: its server may be down, or an attacker
/// may prevent this node from reaching it.
pub const LAST_KEYS: Duration = Duration::from_secs(6 * 3600);
/// Maximum number of clients whose keys are cached.
const MAX_KEPT: usize = 1024;

/// The failure to obtain a client's keys.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NoKeys {
    #[error("fetching keys is disabled on this node")]
    Off,
    #[error(transparent)]
    Fetch(#[from] FetchError),
    #[error("the response is not a valid key set: it {0}")]
    Set(#[from] KeySetFault),
    #[error("a recent attempt to fetch the keys failed")]
    Pause,
}

#[derive(Clone)]
struct Kept {
    keys: FetchedKeys,
    /// The time at which the keys should be fetched again.
    until: Instant,
    /// The time at which the keys become invalid if they cannot be refreshed.
    ends: Instant,
}

/// The times until which fetching is suspended.
#[derive(Default)]
struct Pause {
    /// Applies after a fetch in which no key matched.
    misfit: Option<Instant>,
    /// Applies after a failed fetch, even if no keys are cached.
    failed: Option<Instant>,
}

/// The cache entry of one client.
#[derive(Default)]
struct Slot {
    kept: Mutex<Option<Kept>>,
    /// Held during a fetch, so that concurrent requests wait for the same response.
    fetching: tokio::sync::Mutex<Pause>,
}

impl Slot {
    fn now(&self, uri: &str) -> Option<FetchedKeys> {
        self.before(uri, |kept| kept.until)
    }

    /// Returns the keys that remain valid if no newer ones can be fetched.
    fn last(&self, uri: &str) -> Option<FetchedKeys> {
        self.before(uri, |kept| kept.ends)
    }

    fn before(&self, uri: &str, end: impl Fn(&Kept) -> Instant) -> Option<FetchedKeys> {
        let kept = self.kept.lock().clone()?;
        (kept.keys.uri == uri && Instant::now() < end(&kept)).then_some(kept.keys)
    }
}

/// This node's cache of the keys that clients publish at their `jwks_uri`.
pub struct ClientKeys {
    outgoing: Option<Arc<Outgoing>>,
    metrics: Metrics,
    slots: Mutex<BTreeMap<(RealmId, ClientId), Arc<Slot>>>,
}

impl ClientKeys {
    /// Creates an empty cache. Without `outgoing`, no keys are fetched.
    #[must_use]
    pub fn new(outgoing: Option<Arc<Outgoing>>, metrics: Metrics) -> Self {
        Self { outgoing, metrics, slots: Mutex::default() }
    }

    fn slot(&self, client: (RealmId, ClientId)) -> Arc<Slot> {
        let mut slots = self.slots.lock();
        if slots.len() >= MAX_KEPT && !slots.contains_key(&client) {
            // Evict empty entries first: anyone can create clients whose servers return no keys.
            slots.retain(|_, slot| slot.kept.lock().is_some());
            if slots.len() >= MAX_KEPT {
                slots.clear();
            }
        }
        Arc::clone(slots.entry(client).or_default())
    }

    /// Returns a client's keys, preferably a set that satisfies `fits`. If the cached keys do not match, they are
    /// fetched again, since the client may have new ones. The returned keys may still not match. If the fetch fails,
    /// the stale keys are used.
    pub(crate) async fn fitting(
        &self,
        client: (RealmId, ClientId),
        uri: &str,
        fits: impl Fn(&KeySet) -> bool,
    ) -> Result<FetchedKeys, NoKeys> {
        let slot = self.slot(client.clone());
        if let Some(kept) = slot.now(uri).filter(|kept| fits(&kept.keys)) {
            return Ok(kept);
        }
        let mut pause = match (slot.fetching.try_lock(), slot.last(uri).filter(|last| fits(&last.keys))) {
            (Ok(pause), _) => pause,
            (Err(_), Some(last)) => return Ok(last),
            (Err(_), None) => slot.fetching.lock().await,
        };
        let kept = slot.now(uri);
        // Another request may have fetched them in the meantime.
        if let Some(kept) = kept.clone().filter(|kept| fits(&kept.keys)) {
            return Ok(kept);
        }
        let ahead = |until: Option<Instant>| until.is_some_and(|until| Instant::now() < until);
        if ahead(pause.failed) || (kept.is_some() && ahead(pause.misfit)) {
            return kept.or_else(|| slot.last(uri)).ok_or(NoKeys::Pause);
        }
        let fetched = self.fetch(uri).await;
        self.metrics.client_keys_fetched(if fetched.is_ok() { "fetched" } else { "failed" });
        match (fetched, slot.last(uri)) {
            (Ok(kept), _) => {
                if !fits(&kept.keys.keys) {
                    pause.misfit = Some(Instant::now() + PAUSE);
                }
                *slot.kept.lock() = Some(kept.clone());
                Ok(kept.keys)
            }
            (Err(error), Some(last)) => {
                // Back off for longer: new keys are not urgently needed, and each attempt delays a request.
                pause.failed = Some(Instant::now() + PAUSE);
                tracing::warn!(client_id = %client.1, uri, %error, "cannot fetch a client's keys; using the cached ones");
                Ok(last)
            }
            (Err(error), None) => {
                pause.failed = Some(Instant::now() + REST);
                Err(error)
            }
        }
    }

    async fn fetch(&self, uri: &str) -> Result<Kept, NoKeys> {
        let outgoing = self.outgoing.as_ref().ok_or(NoKeys::Off)?;
        let answer = outgoing.get(Purpose::ClientKeys, uri, MAX_KEY_SET_BYTES).await?;
        let keys = KeySet::parse(std::str::from_utf8(&answer.body).map_err(|_| KeySetFault::Malformed)?)?;
        let keys = FetchedKeys { uri: uri.to_owned(), keys: Arc::new(keys) };
        let until = Instant::now() + age(&answer.headers);
        Ok(Kept { keys, until, ends: until + LAST_KEYS })
    }
}

/// Returns how long a response may be cached (RFC 9111 §5.2.2), clamped to our bounds.
fn age(headers: &HeaderMap) -> Duration {
    let lines = headers.get_all(CACHE_CONTROL).iter().filter_map(|line| line.to_str().ok());
    let directives: Vec<String> =
        lines.flat_map(|line| line.split(',')).map(|directive| directive.trim().to_ascii_lowercase()).collect();
    if directives.iter().any(|directive| matches!(directive.as_str(), "no-store" | "no-cache")) {
        return LEAST_AGE;
    }
    let seconds = |directive: &String| directive.strip_prefix("max-age=")?.trim_matches('"').parse().ok();
    let told = directives.iter().find_map(seconds).map(Duration::from_secs);
    told.unwrap_or(USUAL_AGE).clamp(LEAST_AGE, MOST_AGE)
}

#[cfg(test)]
mod tests {
    use http::HeaderValue;
    use prometheus::Registry;

    use super::*;
    use crate::test_server::Server;

    #[tokio::test]
    async fn the_last_keys_count_while_no_newer_ones_come() {
        let server = Server::start().await;
        let outgoing = Outgoing::new(["127.0.0.0/8".parse().unwrap()], Some(server.certificate()));
        let keys = ClientKeys::new(Some(Arc::new(outgoing)), Metrics::register(&Registry::new()).unwrap());
        let client = || (RealmId::parse("vo").unwrap(), ClientId::parse("robot").unwrap());
        let uri = server.url("localhost");
        server.answers(
            "200 OK",
            "",
            r#"{"keys": [{"kty": "OKP", "crv": "Ed25519", "x": "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}]}"#,
        );
        let first = keys.fitting(client(), &uri, |_| true).await.unwrap();
        let slot = keys.slot(client());
        slot.kept.lock().as_mut().unwrap().until = Instant::now();
        server.answers("503 Service Unavailable", "", "");
        for _ in 0..3 {
            assert_eq!(keys.fitting(client(), &uri, |_| true).await.unwrap().keys, first.keys);
        }
        assert_eq!(server.connections(), 2, "and the server is left alone for a while");
        slot.kept.lock().as_mut().unwrap().ends = Instant::now();
        assert!(matches!(keys.fitting(client(), &uri, |_| true).await, Err(NoKeys::Pause)));
    }

    #[test]
    fn keys_are_kept_as_long_as_their_server_says_within_bounds() {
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
            assert_eq!(age(&headers), Duration::from_secs(seconds), "{lines:?}");
        }
    }
}
