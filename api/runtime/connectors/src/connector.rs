//! The connector to an identity source, with the state that this node keeps for it between requests.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use http::{HeaderMap, HeaderValue, Method};
use parking_lot::Mutex;
use raft_store_core::{AbortError, Read};
use woad_http::{Metrics, Services};
use woad_identity::users::identity_source;
use woad_identity::{RealmId, SourceId};
use woad_identity_sources::{SourceConfig, UserMapping, source_setting};
use woad_outgoing::{OutgoingClient, OutgoingRequest, OutgoingResponse, RequestPurpose, TlsOverrides};

use crate::error::ConnectorError;
use crate::{ldap, lookup_cache, oidc_upstream, saml_sp};

/// The maximum size of an HTTPS response.
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

/// The connectors that this node has used.
#[derive(Default)]
struct ConnectorCache(Mutex<BTreeMap<(RealmId, SourceId), Arc<SourceConnector>>>);

impl ConnectorCache {
    /// Caches `created` and returns it, or returns the connector that a concurrent request has cached for the same
    /// settings. A request that has read older settings leaves the cache unchanged.
    fn insert_or_reuse(&self, key: (RealmId, SourceId), created: Arc<SourceConnector>) -> Arc<SourceConnector> {
        let revision = created.source().revision;
        let mut cache = self.0.lock();
        match cache.get(&key) {
            Some(cached) if cached.source().revision == revision => Arc::clone(cached),
            Some(cached) if cached.source().revision > revision => created,
            _ => {
                cache.insert(key, Arc::clone(&created));
                created
            }
        }
    }
}

/// An identity source with this node's connections and caches for it. All of this state is discarded when the source's
/// settings change.
pub struct SourceConnector {
    pub(crate) mapping: UserMapping,
    outgoing: Option<Arc<OutgoingClient>>,
    metrics: Metrics,
    pub(crate) pool: ldap::ConnectionPool,
    pub(crate) discovery: oidc_upstream::DiscoveryCache,
    pub(crate) lookups: lookup_cache::LookupCache,
    pub(crate) saml: saml_sp::SamlCache,
}

/// An HTTPS request to an identity source.
#[derive(Default)]
pub(crate) struct HttpsRequest<'a> {
    pub(crate) url: &'a str,
    /// The value of the `Authorization` header; empty for none.
    pub(crate) authorization: &'a str,
    /// The URL-encoded form to post; if empty, the request is a `GET`.
    pub(crate) form: &'a str,
    /// Our client certificate and its key in PEM; empty for none.
    pub(crate) client_identity_pem: &'a str,
}

impl SourceConnector {
    /// Creates an uncached connector, so the settings need not have been saved.
    pub(crate) fn new(services: &Services, source: &SourceConfig) -> Result<Arc<Self>, ConnectorError> {
        Self::from_parts(source, services.outgoing.clone(), services.metrics.clone())
    }

    /// Returns the connector for the users of one SAML IdP, which differs from this one if rules name that IdP.
    ///
    /// # Errors
    /// When a rule is invalid. Saved rules are always valid.
    pub fn for_idp(self: &Arc<Self>, entity_id: &str) -> Result<Arc<Self>, ConnectorError> {
        self.source().with_idp_rules(entity_id).map_or_else(
            || Ok(Arc::clone(self)),
            |source| Self::from_parts(&source, self.outgoing.clone(), self.metrics.clone()),
        )
    }

    fn from_parts(
        source: &SourceConfig,
        outgoing: Option<Arc<OutgoingClient>>,
        metrics: Metrics,
    ) -> Result<Arc<Self>, ConnectorError> {
        Ok(Arc::new(Self {
            mapping: UserMapping::from_source(source)?,
            outgoing,
            metrics,
            pool: ldap::ConnectionPool::default(),
            discovery: oidc_upstream::DiscoveryCache::default(),
            lookups: lookup_cache::LookupCache::default(),
            saml: saml_sp::SamlCache::default(),
        }))
    }

    /// Returns the connector for the source's stored settings, whether or not the source is enabled.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn get(
        services: &Services,
        read: &dyn Read,
        realm: &RealmId,
        id: &SourceId,
    ) -> Result<Option<Arc<Self>>, AbortError> {
        let cache = services.extension::<ConnectorCache>();
        let key = (realm.clone(), id.clone());
        let revision = identity_source::get(read, realm, id)?.map(|stored| stored.revision);
        let cached = cache.0.lock().get(&key).cloned();
        if let Some(cached) = cached.filter(|cached| Some(cached.source().revision) == revision) {
            return Ok(Some(cached));
        }
        let Some(source) = SourceConfig::load(read, realm, id)? else {
            cache.0.lock().remove(&key);
            return Ok(None);
        };
        let connector =
            Self::new(services, &source).map_err(|_| AbortError::corrupt("settings of an identity source"))?;
        Ok(Some(if source.revision.is_committed() { cache.insert_or_reuse(key, connector) } else { connector }))
    }

    /// Returns the connectors of a realm's enabled sources that `predicate` accepts, sorted by ID.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn list_enabled(
        services: &Services,
        read: &dyn Read,
        realm: &RealmId,
        predicate: impl Fn(&SourceConfig) -> bool,
    ) -> Result<Vec<Arc<Self>>, AbortError> {
        let sources = SourceConfig::list(read, realm)?
            .into_iter()
            .filter(|source| source.is_on(source_setting::ENABLED) && predicate(source));
        sources.filter_map(|source| Self::get(services, read, realm, &source.id).transpose()).collect()
    }

    /// Returns the source's settings.
    #[must_use]
    pub const fn source(&self) -> &SourceConfig {
        self.mapping.source()
    }

    pub(crate) fn outgoing(&self) -> Result<&OutgoingClient, ConnectorError> {
        self.outgoing.as_deref().ok_or(ConnectorError::OutgoingDisabled)
    }

    /// Sends a request and returns the response, whatever its status.
    pub(crate) async fn send_https(&self, request: HttpsRequest<'_>) -> Result<OutgoingResponse, ConnectorError> {
        let mut headers = HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/json"))]);
        if !request.authorization.is_empty() {
            let invalid_credentials =
                |_| ConnectorError::BadResponse("the credentials cannot be sent in a header".to_owned());
            headers.insert(AUTHORIZATION, HeaderValue::from_str(request.authorization).map_err(invalid_credentials)?);
        }
        let method = if request.form.is_empty() { Method::GET } else { Method::POST };
        if method == Method::POST {
            headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/x-www-form-urlencoded"));
        }
        let trust = TlsOverrides {
            certificates: self.source().text(source_setting::CERTIFICATE),
            identity: request.client_identity_pem,
        };
        let body = Bytes::copy_from_slice(request.form.as_bytes());
        let call = OutgoingRequest {
            method,
            url: request.url,
            headers,
            body,
            max_response_bytes: MAX_RESPONSE_BYTES,
            tls_overrides: trust,
        };
        Ok(self.outgoing()?.request(RequestPurpose::IdentitySources, call).await?)
    }

    /// Counts an operation and its outcome in the metrics.
    pub(crate) fn record_outcome(&self, operation: &'static str, outcome: &'static str) {
        let source = self.source();
        self.metrics.record_source_request(source.realm.as_str(), source.id.as_str(), operation, outcome);
    }

    /// Counts and logs that the source gave no usable response.
    pub(crate) fn record_failure(&self, operation: &'static str, error: &ConnectorError) {
        if error.is_internal() || matches!(error, ConnectorError::BackingOff) {
            return;
        }
        let source = self.source();
        tracing::warn!(realm = %source.realm, manager = %source.id, asked_for = operation, error = %error, "a request to an identity source failed");
        self.record_outcome(operation, "failed");
    }
}
