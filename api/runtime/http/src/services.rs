//! The dependencies that every handler shares.

use std::any::{Any, TypeId};
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use futures::future::BoxFuture;
use parking_lot::Mutex;
use raft_store_core::{
    Freshness, Revision, Store, StoreError, StoreRequest, StoreResponse, StoredRecord, Tx, TxDecision, View,
};
use woad_admission::{RateLimiter, Throttle};
use woad_identity::RealmId;
use woad_identity::authentication::signin::{self, PasswordProof, SignInAttempt};
use woad_identity::clients::client::SecretUseTracker;
use woad_identity::events::rejection::RejectionCounter;
use woad_identity::events::stats::{ClientTokenCounter, UsageCounter};
use woad_identity::lifecycle::activity::ActivityTracker;
use woad_identity::opaque_token::TokenHash;
use woad_identity::query_cache::QueryCache;
use woad_identity::realms::realm::{HostName, Realms};
use woad_identity::tokens::keys::KeyCache;
use woad_identity::transaction_step::{self, HandlerError};
use woad_outgoing::OutgoingClient;
use zeroize::Zeroizing;

use crate::archive_reader::ArchiveReader;
use crate::certificates::{ClientCertValidator, ClientCertificates};
use crate::client_keys::ClientKeyCache;
use crate::cluster_health::ClusterHealthProvider;
use crate::context::RequestContext;
use crate::device_flow_limiter::DeviceFlowLimiter;
use crate::error::UnavailableError;
use crate::limits::AUTH_FAILURE_LIMITS;
use crate::listings::ListingCache;
use crate::metrics::Metrics;
use crate::page::{PageRenderer, PlainTextRenderer};
use crate::password_pool::{PasswordPool, PasswordPoolError};
use crate::staleness_hints::StalenessHints;
use crate::view_cache::ViewCache;

/// A source of cryptographically random bytes. Tests can supply their own.
pub trait RandomSource: Send + Sync {
    /// Fills `out` with random bytes.
    ///
    /// # Errors
    /// When the system's random source fails.
    fn fill(&self, out: &mut [u8]) -> Result<(), RandomError>;
}

/// The system's random source failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the random number generator failed")]
pub struct RandomError;

impl From<RandomError> for UnavailableError {
    fn from(_: RandomError) -> Self {
        Self::TEMPORARY
    }
}

/// The cryptographic provider's random number generator.
#[derive(Clone, Copy, Debug)]
pub struct SystemRandom;

impl RandomSource for SystemRandom {
    fn fill(&self, out: &mut [u8]) -> Result<(), RandomError> {
        aws_lc_rs::rand::fill(out).map_err(|_| RandomError)
    }
}

/// A function that returns false if the identity source of a session's user does not confirm that user. The node
/// supplies it, because the crate that queries sources depends on this one.
pub type SessionCheck =
    for<'a> fn(&'a Services, &'a RequestContext, &'a RealmId, &'a TokenHash) -> BoxFuture<'a, Result<bool, StoreError>>;

/// The services shared by all protocols. Cheap to clone, since a request passes it on about ten times.
#[derive(Clone)]
pub struct Services(Arc<ServicesInner>);

/// The contents of [`Services`].
#[derive(Clone)]
pub struct ServicesInner {
    /// The replicated state.
    pub store: Store,
    /// A cache of parsed keys.
    pub keys: Arc<KeyCache>,
    /// The results of the queries that requests repeat most often.
    pub query_cache: Arc<QueryCache>,
    /// The source of random bytes.
    pub random: Arc<dyn RandomSource>,
    /// The HTTP metrics.
    pub metrics: Metrics,
    /// The password hashing pool.
    pub password_pool: PasswordPool,
    /// Throttles failed authentications by client IP address.
    pub throttle: Arc<Throttle>,
    /// The per-minute rate limit counters of clients and users.
    pub rate_limiter: Arc<RateLimiter>,
    /// Renders the pages that any protocol may have to show.
    pub page_renderer: Arc<dyn PageRenderer>,
    /// Counts rejected operations for the audit chains.
    pub rejections: Arc<RejectionCounter>,
    /// Recent activity, buffered until it is stored.
    pub activity: Arc<ActivityTracker>,
    /// Sign-in and token counts, buffered until they are stored.
    pub stats: Arc<UsageCounter>,
    /// Token counts per client, buffered until they are stored.
    pub tokens_by_client: Arc<ClientTokenCounter>,
    /// The last uses of client secrets, until a job writes them.
    pub secret_uses: Arc<SecretUseTracker>,
    /// The source of cluster health, or `None` if this store is not part of a cluster.
    pub cluster: Option<Arc<dyn ClusterHealthProvider>>,
    /// The reader of archived audit events. With `None`, they cannot be read.
    pub archive_reader: Option<Arc<dyn ArchiveReader>>,
    /// A cache of the realms of recently requested hosts.
    pub(crate) realms_by_host: Arc<ViewCache<HostName, Arc<StoredRecord<Realms>>>>,
    /// A cache of the revision of each realm's logo, if it has one.
    pub(crate) logo_revisions: Arc<ViewCache<RealmId, Option<Revision>>>,
    /// Caches, for each client ID from an ambiguous Basic header, whether that client omits the form encoding.
    pub(crate) basic_auth_is_undecoded: Arc<ViewCache<(RealmId, String), bool>>,
    /// The clients that were last seen to accept older state.
    pub staleness_hints: Arc<StalenessHints>,
    /// The in-memory listings of users and groups.
    pub listings: Arc<ListingCache>,
    /// The rate limits of the device flow.
    pub device_flow: Arc<DeviceFlowLimiter>,
    /// The client certificate configuration. With `None`, no certificates are accepted.
    pub certificates: Option<Arc<ClientCertificates>>,
    /// The validator of the proxy certificates that users store.
    pub(crate) proxy_validator: Option<ClientCertValidator>,
    /// A cache of the keys that clients publish.
    pub client_keys: Arc<ClientKeyCache>,
    /// Sends requests to other servers. With `None`, no requests are sent.
    pub outgoing: Option<Arc<OutgoingClient>>,
    /// Whether this node is configured with an SMTP server.
    pub has_mail_server: bool,
    /// With `None`, sessions are not confirmed with identity sources.
    pub(crate) session_check: Option<SessionCheck>,
    /// See [`Services::extension`].
    extensions: Arc<Mutex<BTreeMap<TypeId, Arc<dyn Any + Send + Sync>>>>,
}

impl Deref for Services {
    type Target = ServicesInner;

    fn deref(&self) -> &ServicesInner {
        &self.0
    }
}

/// A change applies to this copy and to clones made from it later.
impl DerefMut for Services {
    fn deref_mut(&mut self) -> &mut ServicesInner {
        Arc::make_mut(&mut self.0)
    }
}

impl Services {
    /// Creates the services for a store, with the system's random source, a default password pool and plain-text pages.
    /// They send no outgoing requests.
    #[must_use]
    pub fn new(store: Store, metrics: Metrics) -> Self {
        Self(Arc::new(ServicesInner {
            store,
            keys: Arc::new(KeyCache::default()),
            query_cache: Arc::new(QueryCache::new(metrics.query_cache_observer())),
            random: Arc::new(SystemRandom),
            password_pool: PasswordPool::with_defaults(metrics.clone()),
            throttle: Arc::new(Throttle::new(AUTH_FAILURE_LIMITS)),
            rate_limiter: Arc::default(),
            page_renderer: Arc::new(PlainTextRenderer),
            rejections: Arc::default(),
            activity: Arc::default(),
            stats: Arc::default(),
            tokens_by_client: Arc::default(),
            secret_uses: Arc::default(),
            cluster: None,
            archive_reader: None,
            realms_by_host: Arc::default(),
            logo_revisions: Arc::default(),
            basic_auth_is_undecoded: Arc::default(),
            staleness_hints: Arc::default(),
            listings: Arc::default(),
            device_flow: Arc::default(),
            certificates: None,
            proxy_validator: None,
            client_keys: Arc::new(ClientKeyCache::new(None, metrics.clone())),
            outgoing: None,
            has_mail_server: false,
            session_check: None,
            extensions: Arc::default(),
            metrics,
        }))
    }

    /// Replaces the page renderer.
    #[must_use]
    pub fn with_page_renderer(mut self, pages: Arc<dyn PageRenderer>) -> Self {
        self.page_renderer = pages;
        self
    }

    /// Replaces the password pool.
    #[must_use]
    pub fn with_password_pool(mut self, passwords: PasswordPool) -> Self {
        self.password_pool = passwords;
        self
    }

    /// Records whether this node is configured with an SMTP server.
    #[must_use]
    pub fn with_mail_server(mut self, has_mail_server: bool) -> Self {
        self.has_mail_server = has_mail_server;
        self
    }

    /// Enables outgoing requests, for fetching clients' published keys and querying identity sources.
    #[must_use]
    pub fn with_outgoing(mut self, outgoing: Arc<OutgoingClient>) -> Self {
        self.client_keys = Arc::new(ClientKeyCache::new(Some(Arc::clone(&outgoing)), self.metrics.clone()));
        self.outgoing = Some(outgoing);
        self
    }

    /// Confirms the session of each request with its user's identity source.
    #[must_use]
    pub fn with_session_check(mut self, check: SessionCheck) -> Self {
        self.session_check = Some(check);
        self
    }

    /// Returns the presented session, unless it fails the [`SessionCheck`].
    pub(crate) async fn confirm_session(
        &self,
        context: &RequestContext,
        realm: &RealmId,
        presented: Option<TokenHash>,
    ) -> Result<Option<TokenHash>, StoreError> {
        let (Some(check), Some(hash)) = (self.session_check, presented) else { return Ok(presented) };
        Ok(check(self, context, realm, &hash).await?.then_some(hash))
    }

    /// Returns this node's single value of type `T`, creating it on first use. For dependent crates that keep state
    /// between requests.
    #[must_use]
    pub fn extension<T: Any + Default + Send + Sync>(&self) -> Arc<T> {
        let mut extensions = self.extensions.lock();
        let extension = extensions.entry(TypeId::of::<T>()).or_insert_with(|| Arc::new(T::default()));
        Arc::clone(extension).downcast().unwrap_or_default()
    }

    /// Makes the cluster's health available to pages.
    #[must_use]
    pub fn with_cluster(mut self, cluster: Arc<dyn ClusterHealthProvider>) -> Self {
        self.cluster = Some(cluster);
        self
    }

    /// Makes the audit archive available to handlers.
    #[must_use]
    pub fn with_archive_reader(mut self, reader: Arc<dyn ArchiveReader>) -> Self {
        self.archive_reader = Some(reader);
        self
    }

    /// Replaces the throttle for failed authentications.
    #[must_use]
    pub fn with_throttle(mut self, throttle: Arc<Throttle>) -> Self {
        self.throttle = throttle;
        self
    }

    /// Reads from a view of the given freshness.
    ///
    /// # Errors
    /// The error returned by `read`, or the store's failure converted to the protocol's error.
    pub async fn view<T: Send, E: From<StoreError> + Send>(
        &self,
        request: &StoreRequest,
        freshness: Freshness,
        mut read: impl FnMut(&View<'_>) -> Result<T, HandlerError<E>> + Send,
    ) -> Result<T, E> {
        self.store.view(request, freshness, |view| transaction_step::split_abort(read(view))).await?.value
    }

    /// Runs `steps` in one transaction. If one of them fails, nothing is written.
    ///
    /// # Errors
    /// The error returned by a step, or the store's failure converted to the protocol's error.
    pub async fn transact<T: Send, E: From<StoreError> + Send>(
        &self,
        request: &StoreRequest,
        mut steps: impl FnMut(&mut Tx<'_>) -> Result<T, HandlerError<E>> + Send,
    ) -> Result<StoreResponse<T>, E> {
        let response = self.store.transact(request, |tx| transaction_step::run_all(tx, &mut steps)).await?;
        Ok(StoreResponse { value: response.value?, revision: response.revision, age: response.age })
    }

    /// Verifies the password of a sign-in attempt that has already been counted. If that is impossible, for example
    /// because the hashing pool is full, the attempt is taken off the count. Otherwise an attacker who keeps the pool
    /// full could lock users out.
    ///
    /// # Errors
    /// When the password could not be checked.
    pub async fn verify_password<E: From<StoreError> + From<PasswordPoolError>>(
        &self,
        request: &StoreRequest,
        attempt: &SignInAttempt,
        password: Zeroizing<String>,
    ) -> Result<PasswordProof, E> {
        let verified = match self.password_pool.verify(attempt.hash(), password.clone()).await {
            Ok(verified) => verified,
            Err(error) => {
                self.store.transact(request, |tx| signin::cancel_attempt(tx, attempt).map(TxDecision::Commit)).await?;
                return Err(error.into());
            }
        };
        // If rehashing with the current parameters fails, keep the old hash. That is no reason to reject the sign-in.
        let rehash = match verified.needs_rehash.then(|| self.random()) {
            Some(Ok(salt)) => self.password_pool.hash(password, salt).await.ok().and_then(Result::ok),
            _ => None,
        };
        Ok(PasswordProof { verified: verified.matches, rehash })
    }

    /// Returns `N` cryptographically random bytes.
    ///
    /// # Errors
    /// When the system's random source fails.
    pub fn random<const N: usize>(&self) -> Result<[u8; N], RandomError> {
        let mut out = [0; N];
        self.random.fill(&mut out)?;
        Ok(out)
    }
}

impl AsRef<Self> for Services {
    fn as_ref(&self) -> &Self {
        self
    }
}
