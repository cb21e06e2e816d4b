//! The dependencies that every handler shares.

use std::any::{Any, TypeId};
use std::collections::BTreeMap;
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use futures::future::BoxFuture;
use parking_lot::Mutex;
use raft_store_core::{Done, Freshness, Request, Store, StoreError, Stored, Tx, TxDecision, View};
use woad_admission::{Rates, Throttle};
use woad_identity::RealmId;
use woad_identity::figures::{ByClient, Figures};
use woad_identity::keys::KeyCache;
use woad_identity::opaque::TokenHash;
use woad_identity::realm::{HostName, Realms};
use woad_identity::refusal::Refusals;
use woad_identity::signin::{self, Attempt, Proof};
use woad_identity::step::{self, Stop};
use woad_identity::uses::Uses;
use woad_outgoing::Outgoing;
use zeroize::Zeroizing;

use crate::certificates::ClientCertificates;
use crate::client_keys::ClientKeys;
use crate::cluster_news::ClusterNews;
use crate::context::RequestContext;
use crate::device_flow::DeviceFlow;
use crate::error::Unavailable;
use crate::glances::Glances;
use crate::limits::FAILURES;
use crate::listings::Listings;
use crate::metrics::Metrics;
use crate::page::{PageRenderer, PlainPages};
use crate::passwords::{PasswordPool, PoolError};

/// A source of unpredictable bytes. A test gives its own.
pub trait Random: Send + Sync {
    /// Fills `out`.
    ///
    /// # Errors
    /// When the system has none to give.
    fn fill(&self, out: &mut [u8]) -> Result<(), NoRandomness>;
}

/// The system's random source failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no randomness")]
pub struct NoRandomness;

impl From<NoRandomness> for Unavailable {
    fn from(_: NoRandomness) -> Self {
        Self::NOT_NOW
    }
}

/// The cryptographic provider's generator.
#[derive(Clone, Copy, Debug)]
pub struct SystemRandom;

impl Random for SystemRandom {
    fn fill(&self, out: &mut [u8]) -> Result<(), NoRandomness> {
        aws_lc_rs::rand::fill(out).map_err(|_| NoRandomness)
    }
}

/// Returns false if the identity source of a session's user does not confirm them. The node supplies this function, because
/// the crate that queries sources depends on this one.
pub type SessionCheck =
    for<'a> fn(&'a Services, &'a RequestContext, &'a RealmId, &'a TokenHash) -> BoxFuture<'a, Result<bool, StoreError>>;

/// Shared by all protocols. Cheap to clone: a request passes it on some ten times.
#[derive(Clone)]
pub struct Services(Arc<Parts>);

/// The contents of [`Services`].
#[derive(Clone)]
pub struct Parts {
    /// The replicated state.
    pub store: Store,
    /// A cache of parsed keys.
    pub keys: Arc<KeyCache>,
    /// Randomness.
    pub random: Arc<dyn Random>,
    /// Counters.
    pub metrics: Metrics,
    /// Where passwords are hashed.
    pub passwords: PasswordPool,
    /// Limits wrong credentials by the client's address.
    pub throttle: Arc<Throttle>,
    /// Counts what clients and people ask for.
    pub rates: Arc<Rates>,
    /// Renders the pages that any protocol may have to show.
    pub pages: Arc<dyn PageRenderer>,
    /// Where refused operations are counted for the audit chains.
    pub refusals: Arc<Refusals>,
    /// Who was active, until it is written down.
    pub uses: Arc<Uses>,
    /// Sign-ins and tokens, until they are written down.
    pub figures: Arc<Figures>,
    /// The same for the tokens of each client.
    pub tokens_by_client: Arc<ByClient>,
    /// How the cluster fares; `None`: this store belongs to none.
    pub cluster: Option<Arc<dyn ClusterNews>>,
    /// The realms of the hosts that were asked for lately.
    pub(crate) hosts: Arc<Glances<HostName, Stored<Realms>>>,
    /// Whether a client's id, as it stands in a Basic header that can be read in two ways, is meant so.
    pub(crate) readings: Arc<Glances<(RealmId, String), bool>>,
    /// The lists of users and groups, in memory.
    pub listings: Arc<Listings>,
    /// How fast devices poll.
    pub device_flow: Arc<DeviceFlow>,
    /// Which client certificates are accepted; `None`: none are.
    pub certificates: Option<Arc<ClientCertificates>>,
    /// The keys that clients publish.
    pub client_keys: Arc<ClientKeys>,
    /// Sends requests to other servers; `None`: none are sent.
    pub outgoing: Option<Arc<Outgoing>>,
    /// `None`: sessions are not confirmed with identity sources.
    pub(crate) session_check: Option<SessionCheck>,
    /// See [`Services::memory`].
    memories: Arc<Mutex<BTreeMap<TypeId, Arc<dyn Any + Send + Sync>>>>,
}

impl Deref for Services {
    type Target = Parts;

    fn deref(&self) -> &Parts {
        &self.0
    }
}

/// A change applies to this copy and to copies made of it later.
impl DerefMut for Services {
    fn deref_mut(&mut self) -> &mut Parts {
        Arc::make_mut(&mut self.0)
    }
}

impl Services {
    /// Services over a store, with the system's randomness, a password pool for this machine, and plain pages. They fetch
    /// nothing from elsewhere.
    #[must_use]
    pub fn new(store: Store, metrics: Metrics) -> Self {
        Self(Arc::new(Parts {
            store,
            keys: Arc::new(KeyCache::default()),
            random: Arc::new(SystemRandom),
            passwords: PasswordPool::for_this_machine(metrics.clone()),
            throttle: Arc::new(Throttle::new(FAILURES)),
            rates: Arc::default(),
            pages: Arc::new(PlainPages),
            refusals: Arc::default(),
            uses: Arc::default(),
            figures: Arc::default(),
            tokens_by_client: Arc::default(),
            cluster: None,
            hosts: Arc::default(),
            readings: Arc::default(),
            listings: Arc::default(),
            device_flow: Arc::default(),
            certificates: None,
            client_keys: Arc::new(ClientKeys::new(None, metrics.clone())),
            outgoing: None,
            session_check: None,
            memories: Arc::default(),
            metrics,
        }))
    }

    /// With another renderer of pages.
    #[must_use]
    pub fn with_pages(mut self, pages: Arc<dyn PageRenderer>) -> Self {
        self.pages = pages;
        self
    }

    /// With another password pool.
    #[must_use]
    pub fn with_passwords(mut self, passwords: PasswordPool) -> Self {
        self.passwords = passwords;
        self
    }

    /// Fetches the keys that clients publish, and asks identity managers.
    #[must_use]
    pub fn with_outgoing(mut self, outgoing: Arc<Outgoing>) -> Self {
        self.client_keys = Arc::new(ClientKeys::new(Some(Arc::clone(&outgoing)), self.metrics.clone()));
        self.outgoing = Some(outgoing);
        self
    }

    /// Confirms the session of each request with its user's identity source.
    #[must_use]
    pub fn with_session_check(mut self, check: SessionCheck) -> Self {
        self.session_check = Some(check);
        self
    }

    /// The presented session, unless it fails the [`SessionCheck`].
    pub(crate) async fn confirm_session(
        &self,
        context: &RequestContext,
        realm: &RealmId,
        presented: Option<TokenHash>,
    ) -> Result<Option<TokenHash>, StoreError> {
        let (Some(check), Some(hash)) = (self.session_check, presented) else { return Ok(presented) };
        Ok(check(self, context, realm, &hash).await?.then_some(hash))
    }

    /// This node's one value of a type, for crates above this one that keep something between requests.
    #[must_use]
    pub fn memory<T: Any + Default + Send + Sync>(&self) -> Arc<T> {
        let mut all = self.memories.lock();
        let kept = all.entry(TypeId::of::<T>()).or_insert_with(|| Arc::new(T::default()));
        Arc::clone(kept).downcast().unwrap_or_default()
    }

    /// Tells pages how the cluster fares.
    #[must_use]
    pub fn with_cluster(mut self, cluster: Arc<dyn ClusterNews>) -> Self {
        self.cluster = Some(cluster);
        self
    }

    /// With another limit on wrong credentials.
    #[must_use]
    pub fn with_throttle(mut self, throttle: Arc<Throttle>) -> Self {
        self.throttle = throttle;
        self
    }

    /// Reads from a view of the given freshness.
    ///
    /// # Errors
    /// The answer with which `look` stopped, or the store's failure as the protocol's error.
    pub async fn view<T: Send, E: From<StoreError> + Send>(
        &self,
        request: &Request,
        fresh: Freshness,
        mut look: impl FnMut(&View<'_>) -> Result<T, Stop<E>> + Send,
    ) -> Result<T, E> {
        self.store.view(request, fresh, |view| step::answered(look(view))).await?.answer
    }

    /// Runs `steps` in one transaction. If one of them fails, nothing is written.
    ///
    /// # Errors
    /// The answer with which a step stopped, or the store's failure as the protocol's error.
    pub async fn transact<T: Send, E: From<StoreError> + Send>(
        &self,
        request: &Request,
        mut steps: impl FnMut(&mut Tx<'_>) -> Result<T, Stop<E>> + Send,
    ) -> Result<Done<T>, E> {
        let done = self.store.transact(request, |tx| step::all(tx, &mut steps)).await?;
        Ok(Done { answer: done.answer?, revision: done.revision, age: done.age })
    }

    /// Verifies the password of an attempt to sign in, which was counted. If that is not possible, as when the hashing pool
    /// is full, the attempt is no longer counted: otherwise, whoever keeps the pool full could lock people out.
    ///
    /// # Errors
    /// When the password was not verified.
    pub async fn prove<E: From<StoreError> + From<PoolError>>(
        &self,
        request: &Request,
        attempt: &Attempt,
        password: Zeroizing<String>,
    ) -> Result<Proof, E> {
        let verified = match self.passwords.verify(attempt.hash(), password.clone()).await {
            Ok(verified) => verified,
            Err(error) => {
                self.store.transact(request, |tx| signin::withdraw(tx, attempt).map(TxDecision::Commit)).await?;
                return Err(error.into());
            }
        };
        // If it can't be hashed anew with today's parameters, the old hash stays: that is no reason to refuse.
        let rehash = match verified.needs_rehash.then(|| self.random()) {
            Some(Ok(salt)) => self.passwords.hash(password, salt).await.ok().and_then(Result::ok),
            _ => None,
        };
        Ok(Proof { verified: verified.ok, rehash })
    }

    /// `N` unpredictable bytes.
    ///
    /// # Errors
    /// When the system has none to give.
    pub fn random<const N: usize>(&self) -> Result<[u8; N], NoRandomness> {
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
