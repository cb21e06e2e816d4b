//! Discovers a provider's endpoints and keys. They are fetched on demand, never when a node starts.

use std::sync::Arc;
use std::time::{Duration, Instant, UNIX_EPOCH};

use http::StatusCode;
use parking_lot::Mutex;
use serde_json::Value;
use woad_identity::clients::client::KeySet;
use woad_identity::protocols::openid_federation::TrustAnchor;
use woad_identity_sources::federation::PROVIDER_ENTITY_TYPE;
use woad_identity_sources::oidc_upstream::{ProviderMetadata, discovery_url};
use woad_identity_sources::source_setting;
use woad_outgoing::RequestPurpose;

use crate::connector::{HttpsRequest, SourceConnector};
use crate::error::ConnectorError;
use crate::federation::{EntityRequirements, TrustChainResolver};

/// How long metadata and keys are cached.
const CACHE_TTL: Duration = Duration::from_secs(300);
/// How long a provider is not queried after it failed to respond.
const BACKOFF: Duration = Duration::from_secs(10);

fn unix_now() -> u64 {
    UNIX_EPOCH.elapsed().unwrap_or_default().as_secs()
}

fn has_expired(metadata: &ProviderMetadata) -> bool {
    metadata.trust_chain_expires_at.is_some_and(|expires_at| expires_at <= unix_now())
}

#[derive(Clone, Default)]
struct CachedMetadata {
    /// The most recently fetched metadata.
    metadata: Option<Arc<ProviderMetadata>>,
    /// When the provider was last queried, and whether it responded.
    last_attempt: Option<(Instant, bool)>,
}

impl CachedMetadata {
    fn is_due(&self) -> bool {
        let is_expired = self.metadata.as_deref().is_some_and(has_expired);
        self.last_attempt.is_none_or(|(attempted_at, succeeded)| {
            if succeeded {
                is_expired || attempted_at.elapsed() >= CACHE_TTL
            } else {
                attempted_at.elapsed() >= BACKOFF
            }
        })
    }
}

/// This node's cached metadata and keys for one provider.
#[derive(Default)]
pub(crate) struct DiscoveryCache {
    cached: Mutex<CachedMetadata>,
    /// Held during a fetch, so that concurrent requests share the response.
    fetch_lock: tokio::sync::Mutex<()>,
    keys: Mutex<Option<(Instant, Arc<KeySet>)>>,
}

impl SourceConnector {
    async fn fetch_document(&self, url: &str) -> Result<bytes::Bytes, ConnectorError> {
        let response = self.send_https(HttpsRequest { url, ..HttpsRequest::default() }).await?;
        if response.status == StatusCode::OK {
            Ok(response.body)
        } else {
            Err(ConnectorError::BadResponse(format!("{url} responded with {}", response.status)))
        }
    }

    /// Resolves the provider's metadata through its trust chain.
    async fn resolve_federated_metadata(&self) -> Result<ProviderMetadata, ConnectorError> {
        let source = self.source();
        let now = unix_now();
        let anchors = TrustAnchor::parse_all(source.text(source_setting::TRUST_ANCHORS)).unwrap_or_default();
        let requirements = EntityRequirements {
            anchors: &anchors,
            entity_type: PROVIDER_ENTITY_TYPE,
            trust_marks: source.text(source_setting::TRUST_MARKS),
            defaults: &serde_json::Map::new(),
        };
        let resolver = TrustChainResolver::new(
            self.outgoing()?,
            RequestPurpose::IdentitySources,
            source.text(source_setting::CERTIFICATE),
            now,
        );
        let fetched = resolver
            .resolve(source.text(source_setting::ISSUER), None, requirements)
            .await
            .map_err(ConnectorError::BadResponse)?;
        let mut metadata = ProviderMetadata::parse(source, Value::from(fetched.metadata).to_string().as_bytes())
            .map_err(ConnectorError::BadResponse)?;
        metadata.trust_chain_expires_at = Some(fetched.expires_at);
        Ok(metadata)
    }

    /// Fetches the provider's current metadata, bypassing the cache.
    pub(crate) async fn discover(&self) -> Result<ProviderMetadata, ConnectorError> {
        if self.source().is_federated() {
            return self.resolve_federated_metadata().await;
        }
        let Some(url) = discovery_url(self.source()) else { return Ok(ProviderMetadata::from_settings(self.source())) };
        ProviderMetadata::parse(self.source(), &self.fetch_document(&url).await?).map_err(ConnectorError::BadResponse)
    }

    /// Returns the provider's metadata. While the provider is unavailable, the last metadata is used, but not after its
    /// trust chain expires.
    ///
    /// # Errors
    /// When there is no metadata: none was ever fetched, or its trust chain has expired.
    pub async fn metadata(&self) -> Result<Arc<ProviderMetadata>, ConnectorError> {
        let read_cache = || self.discovery.cached.lock().clone();
        if read_cache().is_due() {
            let _fetch_guard = self.discovery.fetch_lock.lock().await;
            if read_cache().is_due() {
                let fetched = self
                    .discover()
                    .await
                    .inspect_err(|error| self.record_failure("discovery", error))
                    .ok()
                    .map(Arc::new);
                let last_attempt = Some((Instant::now(), fetched.is_some()));
                let metadata = fetched.or(read_cache().metadata);
                *self.discovery.cached.lock() = CachedMetadata { metadata, last_attempt };
            }
        }
        read_cache().metadata.filter(|metadata| !has_expired(metadata)).ok_or(ConnectorError::BackingOff)
    }

    /// Returns whether the last request to the provider failed. Never waits: if that was long ago, the provider is
    /// queried again in the background.
    #[must_use]
    pub fn is_probably_down(self: &Arc<Self>) -> bool {
        let cached = self.discovery.cached.lock().clone();
        if self.source().kind.is_oauth() && cached.is_due() && self.discovery.fetch_lock.try_lock().is_ok() {
            let connector = Arc::clone(self);
            tokio::spawn(async move { drop(connector.metadata().await) });
        }
        cached.last_attempt.is_some_and(|(_, succeeded)| !succeeded)
    }

    /// Returns the provider's keys if they were fetched recently.
    pub(super) fn cached_keys(&self) -> Option<Arc<KeySet>> {
        self.discovery
            .keys
            .lock()
            .clone()
            .filter(|(fetched_at, _)| fetched_at.elapsed() < CACHE_TTL)
            .map(|(_, keys)| keys)
    }

    /// Fetches and caches the provider's current keys.
    pub(crate) async fn fetch_keys(&self, metadata: &ProviderMetadata) -> Result<Arc<KeySet>, ConnectorError> {
        let (document, origin) = if metadata.jwks_uri.is_empty() {
            // The keys are part of the federation metadata, of which `metadata` may be an old copy.
            (Box::pin(self.discover()).await?.jwks.to_string(), "in the federation metadata".to_owned())
        } else {
            let document = self.fetch_document(&metadata.jwks_uri).await?;
            (String::from_utf8_lossy(&document).into_owned(), format!("at {}", metadata.jwks_uri))
        };
        let keys = KeySet::parse(&document)
            .map_err(|reason| ConnectorError::BadResponse(format!("the key set {origin} {reason}")));
        let keys = Arc::new(keys?);
        *self.discovery.keys.lock() = Some((Instant::now(), Arc::clone(&keys)));
        Ok(keys)
    }
}
