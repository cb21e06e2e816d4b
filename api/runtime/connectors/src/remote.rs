//! The connector to an identity source, with the state that this node keeps for it between requests.

use std::collections::BTreeMap;
use std::sync::Arc;

use bytes::Bytes;
use http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use http::{HeaderMap, HeaderValue, Method};
use parking_lot::Mutex;
use raft_store_core::{Abort, Read};
use woad_http::{Metrics, Services};
use woad_identity::{ManagerId, RealmId, idm};
use woad_identity_sources::{Mapping, Source, setting};
use woad_outgoing::{Answer, Call, Outgoing, Purpose, Trust};

use crate::fault::Fault;
use crate::{fresh, ldap, provider, saml};

/// The maximum size of an HTTPS response.
const LONGEST_ANSWER: usize = 1024 * 1024;

/// The connectors that this node has used.
#[derive(Default)]
struct Remotes(Mutex<BTreeMap<(RealmId, ManagerId), Arc<Remote>>>);

impl Remotes {
    /// Caches `created` and returns it, or returns the connector that a concurrent request has cached for the same
    /// settings. A request that has read older settings leaves the cache unchanged.
    fn share(&self, key: (RealmId, ManagerId), created: Arc<Remote>) -> Arc<Remote> {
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
pub struct Remote {
    pub(crate) mapping: Mapping,
    outgoing: Option<Arc<Outgoing>>,
    metrics: Metrics,
    pub(crate) pool: ldap::Pool,
    pub(crate) discovered: provider::Discovered,
    pub(crate) answers: fresh::Answers,
    pub(crate) saml: saml::Kept,
}

/// An HTTPS request to an identity source.
#[derive(Default)]
pub(crate) struct Https<'a> {
    pub(crate) url: &'a str,
    /// The value of the `Authorization` header; empty for none.
    pub(crate) authorization: &'a str,
    /// The URL-encoded form to post; if empty, the request is a `GET`.
    pub(crate) form: &'a str,
    /// Our client certificate and its key in PEM; empty for none.
    pub(crate) identity: &'a str,
}

impl Remote {
    /// Creates an uncached connector, so the settings need not have been saved.
    pub(crate) fn new(services: &Services, source: &Source) -> Result<Arc<Self>, Fault> {
        Ok(Arc::new(Self {
            mapping: Mapping::of(source)?,
            outgoing: services.outgoing.clone(),
            metrics: services.metrics.clone(),
            pool: ldap::Pool::default(),
            discovered: provider::Discovered::default(),
            answers: fresh::Answers::default(),
            saml: saml::Kept::default(),
        }))
    }

    /// Returns the connector for the source's stored settings, whether or not the source is enabled.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn get(
        services: &Services,
        read: &impl Read,
        realm: &RealmId,
        id: &ManagerId,
    ) -> Result<Option<Arc<Self>>, Abort> {
        let (all, key) = (services.memory::<Remotes>(), (realm.clone(), id.clone()));
        let revision = idm::get(read, realm, id)?.map(|stored| stored.revision);
        let kept = all.0.lock().get(&key).cloned();
        if let Some(kept) = kept.filter(|kept| Some(kept.source().revision) == revision) {
            return Ok(Some(kept));
        }
        let Some(source) = Source::get(read, realm, id)? else {
            all.0.lock().remove(&key);
            return Ok(None);
        };
        let remote = Self::new(services, &source).map_err(|_| Abort::corrupt("settings of an identity source"))?;
        Ok(Some(if source.revision.is_committed() { all.share(key, remote) } else { remote }))
    }

    /// Returns the connectors of a realm's enabled sources that `wanted` accepts, sorted by ID.
    ///
    /// # Errors
    /// As [`get`](Self::get).
    pub fn enabled(
        services: &Services,
        read: &impl Read,
        realm: &RealmId,
        wanted: impl Fn(&Source) -> bool,
    ) -> Result<Vec<Arc<Self>>, Abort> {
        let all = Source::all(read, realm)?.into_iter().filter(|one| one.is_on(setting::ENABLED) && wanted(one));
        all.filter_map(|one| Self::get(services, read, realm, &one.id).transpose()).collect()
    }

    /// Returns the source's settings.
    #[must_use]
    pub const fn source(&self) -> &Source {
        self.mapping.source()
    }

    pub(crate) fn outgoing(&self) -> Result<&Outgoing, Fault> {
        self.outgoing.as_deref().ok_or(Fault::Off)
    }

    /// Sends a request and returns the response, whatever its status.
    pub(crate) async fn https(&self, request: Https<'_>) -> Result<Answer, Fault> {
        let mut headers = HeaderMap::from_iter([(ACCEPT, HeaderValue::from_static("application/json"))]);
        if !request.authorization.is_empty() {
            let unusable = |_| Fault::Answer("the credentials cannot be sent in a header".to_owned());
            headers.insert(AUTHORIZATION, HeaderValue::from_str(request.authorization).map_err(unusable)?);
        }
        let method = if request.form.is_empty() { Method::GET } else { Method::POST };
        if method == Method::POST {
            headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/x-www-form-urlencoded"));
        }
        let trust = Trust { certificates: self.source().text(setting::CERTIFICATE), identity: request.identity };
        let body = Bytes::copy_from_slice(request.form.as_bytes());
        let call = Call { method, url: request.url, headers, body, longest: LONGEST_ANSWER, trust };
        Ok(self.outgoing()?.call(Purpose::IdentityManagers, call).await?)
    }

    /// Counts an operation and its outcome in the metrics.
    pub(crate) fn count(&self, what: &'static str, outcome: &'static str) {
        let source = self.source();
        self.metrics.identity_manager((source.realm.as_str(), source.id.as_str()), what, outcome);
    }

    /// Counts and logs that the source gave no usable response.
    pub(crate) fn failed(&self, what: &'static str, fault: &Fault) {
        if fault.is_ours() || matches!(fault, Fault::Resting) {
            return;
        }
        let source = self.source();
        tracing::warn!(realm = %source.realm, manager = %source.id, asked_for = what, error = %fault, "a request to an identity source failed");
        self.count(what, "failed");
    }
}
