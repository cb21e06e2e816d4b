//! The keys that clients publish at their `jwks_uri`, kept in this node's memory.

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

/// Bytes of a key set.
pub const MAX_KEY_SET_BYTES: usize = 64 * 1024;
/// How long a set is kept whose server does not say.
const USUAL_AGE: Duration = Duration::from_secs(300);
/// The shortest time for which a set is kept, whatever its server says: a client may ask for a token each second.
const LEAST_AGE: Duration = Duration::from_secs(60);
/// The longest: a client that withdrew a key wants it to be forgotten.
const MOST_AGE: Duration = Duration::from_secs(86_400);
/// How long after keys were fetched because none fitted that is done again for the same client. Anybody can send assertions
/// that fit no key.
pub const PAUSE: Duration = Duration::from_secs(60);
/// How long a server that gave no keys is left alone.
const REST: Duration = Duration::from_secs(10);
/// For how long a client's last keys go on counting when they can't be fetched again: its server may be down, or somebody may keep
/// this node from reaching it.
pub const LAST_KEYS: Duration = Duration::from_secs(6 * 3600);
/// Clients whose keys are kept.
const MAX_KEPT: usize = 1024;

/// Why there are no keys.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NoKeys {
    #[error("this node fetches no keys")]
    Off,
    #[error(transparent)]
    Fetch(#[from] FetchError),
    #[error("the answer is no key set: it {0}")]
    Set(#[from] KeySetFault),
    #[error("keys could not be fetched a moment ago")]
    Pause,
}

#[derive(Clone)]
struct Kept {
    keys: FetchedKeys,
    /// When they are to be fetched again.
    until: Instant,
    /// When they cease to count, if they can't be.
    ends: Instant,
}

/// Until when keys are not fetched.
#[derive(Default)]
struct Pause {
    /// Although none of those that are kept fits.
    misfit: Option<Instant>,
    /// Although there are none.
    failed: Option<Instant>,
}

/// What is known of one client's keys.
#[derive(Default)]
struct Slot {
    kept: Mutex<Option<Kept>>,
    /// Held while keys are being fetched, so that others wait for the same answer.
    fetching: tokio::sync::Mutex<Pause>,
}

impl Slot {
    fn now(&self, uri: &str) -> Option<FetchedKeys> {
        self.before(uri, |kept| kept.until)
    }

    /// Those that count if there are no newer ones.
    fn last(&self, uri: &str) -> Option<FetchedKeys> {
        self.before(uri, |kept| kept.ends)
    }

    fn before(&self, uri: &str, end: impl Fn(&Kept) -> Instant) -> Option<FetchedKeys> {
        let kept = self.kept.lock().clone()?;
        (kept.keys.uri == uri && Instant::now() < end(&kept)).then_some(kept.keys)
    }
}

/// See the module's documentation.
pub struct ClientKeys {
    outgoing: Option<Arc<Outgoing>>,
    metrics: Metrics,
    slots: Mutex<BTreeMap<(RealmId, ClientId), Arc<Slot>>>,
}

impl ClientKeys {
    /// `None`: nothing is fetched.
    #[must_use]
    pub fn new(outgoing: Option<Arc<Outgoing>>, metrics: Metrics) -> Self {
        Self { outgoing, metrics, slots: Mutex::default() }
    }

    fn slot(&self, client: (RealmId, ClientId)) -> Arc<Slot> {
        let mut slots = self.slots.lock();
        if slots.len() >= MAX_KEPT && !slots.contains_key(&client) {
            // Anybody can have clients whose servers give no keys.
            slots.retain(|_, slot| slot.kept.lock().is_some());
            if slots.len() >= MAX_KEPT {
                slots.clear();
            }
        }
        Arc::clone(slots.entry(client).or_default())
    }

    /// The keys of a client among which `fits` finds one. If it finds none among those that are kept, they are fetched once
    /// more, as the client may have new ones. Those that come back may still not fit. If none come, the last ones count.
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
        // Somebody else may have fetched them meanwhile.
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
                // Nobody needs new ones soon, and each attempt makes somebody wait.
                pause.failed = Some(Instant::now() + PAUSE);
                tracing::warn!(client_id = %client.1, uri, %error, "a client's keys can't be fetched; the last ones count");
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

/// For how long an answer may be kept (RFC 9111 §5.2.2), within bounds.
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
