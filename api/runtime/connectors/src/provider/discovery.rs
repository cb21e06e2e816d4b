//! Discovers a provider's endpoints and keys. They are fetched on demand, never when a node starts.

use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};

use http::StatusCode;
use parking_lot::Mutex;
use serde_json::Value;
use woad_identity::client::KeySet;
use woad_identity::federation::Anchor;
use woad_identity_sources::federation::{PROVIDER, own};
use woad_identity_sources::provider::{Metadata, discovery_url};
use woad_identity_sources::setting;
use woad_outgoing::Purpose;

use crate::fault::Fault;
use crate::federation::{Resolver, Wanted};
use crate::remote::{Https, Remote};

/// How long metadata and keys are cached.
const KEPT: Duration = Duration::from_secs(300);
/// How long a provider is not queried after it failed to respond.
const REST: Duration = Duration::from_secs(10);

fn now() -> u64 {
    UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
}

fn has_ended(metadata: &Metadata) -> bool {
    metadata.ends.is_some_and(|ends| ends <= now())
}

#[derive(Clone, Default)]
struct Known {
    /// The most recently fetched metadata.
    metadata: Option<Arc<Metadata>>,
    /// When the provider was last queried, and whether it responded.
    asked: Option<(Instant, bool)>,
}

impl Known {
    fn is_due(&self) -> bool {
        let is_over = self.metadata.as_deref().is_some_and(has_ended);
        self.asked
            .is_none_or(|(at, answered)| if answered { is_over || at.elapsed() >= KEPT } else { at.elapsed() >= REST })
    }
}

/// This node's cached metadata and keys for one provider.
#[derive(Default)]
pub(crate) struct Discovered {
    known: Mutex<Known>,
    /// Held during a fetch, so that concurrent requests share the response.
    asking: tokio::sync::Mutex<()>,
    keys: Mutex<Option<(Instant, Arc<KeySet>)>>,
}

impl Remote {
    async fn document(&self, url: &str) -> Result<bytes::Bytes, Fault> {
        let answer = self.https(Https { url, ..Https::default() }).await?;
        if answer.status == StatusCode::OK {
            Ok(answer.body)
        } else {
            Err(Fault::Answer(format!("{url} responded with {}", answer.status)))
        }
    }

    /// Resolves the provider's metadata through its trust chain.
    async fn resolve(&self) -> Result<Metadata, Fault> {
        let (source, now) = (self.source(), now());
        let anchors = Anchor::parse_all(source.text(setting::TRUST_ANCHORS)).unwrap_or_default();
        let wanted = Wanted { anchors: &anchors, kind: PROVIDER, marks: source.text(setting::TRUST_MARKS) };
        let resolver =
            Resolver::new(self.outgoing()?, Purpose::IdentityManagers, source.text(setting::CERTIFICATE), now);
        let found = resolver.resolve(source.text(setting::ISSUER), None, wanted).await.map_err(Fault::Answer)?;
        let mut metadata =
            Metadata::parse(source, Value::from(found.metadata).to_string().as_bytes()).map_err(Fault::Answer)?;
        metadata.ends = Some(found.ends);
        Ok(metadata)
    }

    /// Fetches the provider's current metadata, bypassing the cache.
    pub(crate) async fn discover(&self) -> Result<Metadata, Fault> {
        if own::is_federated(self.source()) {
            return self.resolve().await;
        }
        let Some(url) = discovery_url(self.source()) else { return Ok(Metadata::of_settings(self.source())) };
        Metadata::parse(self.source(), &self.document(&url).await?).map_err(Fault::Answer)
    }

    /// Returns the provider's metadata. While the provider is unavailable, the last metadata is used, but not after its
    /// trust chain expires.
    ///
    /// # Errors
    /// When there is no metadata: none was ever fetched, or its trust chain has expired.
    pub async fn metadata(&self) -> Result<Arc<Metadata>, Fault> {
        let known = || self.discovered.known.lock().clone();
        if known().is_due() {
            let _asking = self.discovered.asking.lock().await;
            if known().is_due() {
                let found =
                    self.discover().await.inspect_err(|fault| self.failed("discovery", fault)).ok().map(Arc::new);
                let asked = Some((Instant::now(), found.is_some()));
                let metadata = found.or(known().metadata);
                *self.discovered.known.lock() = Known { metadata, asked };
            }
        }
        known().metadata.filter(|metadata| !has_ended(metadata)).ok_or(Fault::Resting)
    }

    /// Returns whether the last request to the provider failed. Never waits: if that was long ago, the provider is
    /// queried again in the background.
    #[must_use]
    pub fn seems_down(self: &Arc<Self>) -> bool {
        let known = self.discovered.known.lock().clone();
        if self.source().kind.is_oauth() && known.is_due() && self.discovered.asking.try_lock().is_ok() {
            let remote = Arc::clone(self);
            tokio::spawn(async move { drop(remote.metadata().await) });
        }
        known.asked.is_some_and(|(_, answered)| !answered)
    }

    /// Returns the provider's keys if they were fetched recently.
    pub(super) fn kept_keys(&self) -> Option<Arc<KeySet>> {
        self.discovered.keys.lock().clone().filter(|(at, _)| at.elapsed() < KEPT).map(|(_, keys)| keys)
    }

    /// Fetches and caches the provider's current keys.
    pub(crate) async fn keys(&self, metadata: &Metadata) -> Result<Arc<KeySet>, Fault> {
        let keys = KeySet::parse(&String::from_utf8_lossy(&self.document(&metadata.jwks_uri).await?));
        let keys = Arc::new(keys.map_err(|why| Fault::Answer(format!("the key set at {} {why}", metadata.jwks_uri)))?);
        *self.discovered.keys.lock() = Some((Instant::now(), Arc::clone(&keys)));
        Ok(keys)
    }
}
