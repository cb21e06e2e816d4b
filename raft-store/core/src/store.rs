//! The store handle that protocol code uses.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use crate::abort::{AbortError, PermissionDenial};
use crate::ids::{AttemptId, Revision};
use crate::limits::DEFAULT_DEADLINE;
use crate::tx::{EvaluatedTx, Tx};
use crate::view::View;

/// The context of a request to the store.
#[derive(Clone, Debug)]
pub struct StoreRequest {
    /// The request ID, for this node's logs. Never sent to other nodes.
    pub id: String,
    /// The longest the caller waits, measured from the call.
    pub timeout: Duration,
}

impl StoreRequest {
    /// Creates a request with the default deadline.
    #[must_use]
    pub fn new(id: impl Into<String>) -> Self {
        Self { id: id.into(), timeout: DEFAULT_DEADLINE }
    }
}

/// Whether a transaction's closure commits its writes, together with its result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TxDecision<A> {
    /// The writes are committed. The result can still be a rejection.
    Commit(A),
    /// Nothing is written.
    NoWrite(A),
}

impl<A> TxDecision<A> {
    /// Returns the result of one step of a larger transaction. The step's writes take effect only if the whole closure
    /// commits.
    pub fn into_inner(self) -> A {
        match self {
            Self::Commit(result) | Self::NoWrite(result) => result,
        }
    }

    /// Maps the result and keeps the decision.
    pub fn map<B>(self, f: impl FnOnce(A) -> B) -> TxDecision<B> {
        match self {
            Self::Commit(result) => TxDecision::Commit(f(result)),
            Self::NoWrite(result) => TxDecision::NoWrite(f(result)),
        }
    }
}

/// How fresh a view must be (docs/internals/store.md, rules 13, 14 and 26).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Freshness {
    /// Sees everything acknowledged on any node before the call. Fails with [`StoreError::Unavailable`] without a
    /// quorum.
    Linearizable,
    /// Sees at least this revision.
    AtLeast(Revision),
    /// Sees this replica's current state.
    Local,
    /// Linearizable while a quorum responds. Without a quorum, serves local state for at most `grace` after the last
    /// contact with one.
    Issuing {
        /// The realm's grace period; zero for none.
        grace: Duration,
    },
    /// Sees everything acknowledged on any node more than `max_age` before the result is returned. Serves local state
    /// without waiting if that was confirmed recently enough, and is otherwise linearizable. The closure may run twice.
    /// The response's age is zero only if the read was linearizable.
    Bounded {
        /// The maximum age of the state; zero for a linearizable read.
        max_age: Duration,
    },
}

/// A closure's result, with the revision and age of the state it is based on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreResponse<A> {
    /// The value that the closure returned.
    pub value: A,
    /// The revision of the commit, or of the view if nothing was written.
    pub revision: Revision,
    /// How long ago the state was last known to be current; zero for linearizable reads and for commits.
    pub age: Duration,
}

/// An error from a transaction or read.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The request definitely had no effect and can be retried.
    #[error("the store is temporarily unavailable; nothing was changed")]
    Unavailable {
        /// How long to wait before retrying.
        retry_after: Duration,
    },
    /// The transaction may have been committed, or may still be. Never report it as failed.
    #[error("outcome of attempt {attempt} is unknown")]
    OutcomeUnknown {
        /// The attempt whose outcome is unknown.
        attempt: AttemptId,
    },
    /// Every attempt conflicted with other transactions; nothing was written.
    #[error("too many conflicts with concurrent transactions; nothing was changed")]
    Contended,
    /// The disk is full; nothing was written.
    #[error("storage is full; nothing was changed")]
    Full,
    /// The request needs a higher cluster level; nothing was written.
    #[error("{0} requires a higher cluster level: run `woadctl upgrade finalise`")]
    LevelTooLow(&'static str),
    /// The caller is not authorized; nothing was written.
    #[error("denied: {0}")]
    Denied(PermissionDenial),
    /// The transaction exceeds a limit; nothing was written.
    #[error("transaction too large")]
    TooLarge,
    /// This node does not hold the cluster key; nothing was written.
    #[error("node is sealed")]
    Sealed,
    /// The node is stopping or its storage failed.
    #[error("store stopped")]
    Stopped,
}

/// A boxed future, for methods of trait objects.
pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;
/// A transaction's closure. [`Store`] keeps its result, so that [`Backend`] needs no type parameter for it.
pub type TxFn<'a> = dyn FnMut(&mut Tx<'_>) -> Result<TxDecision<()>, AbortError> + Send + 'a;
/// A view's closure. As with [`TxFn`], its result is kept separately.
pub type ViewFn<'a> = dyn FnMut(&View<'_>) -> Result<(), AbortError> + Send + 'a;

/// The implementation behind a [`Store`]: replicated or in-memory.
pub trait Backend: Send + Sync {
    /// See [`Store::transact`].
    fn transact<'a>(
        &'a self,
        cx: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>>;
    /// See [`Store::view`].
    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        freshness: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>>;
    /// See [`Store::applied`].
    fn applied(&self) -> Option<Revision> {
        None
    }
}

/// Called once the commit of a transaction's audit events is known, with the commit's revision.
pub type AfterCommit = Box<dyn FnOnce(Revision) + Send>;
/// Inspects a transaction that would add audit events, after each evaluation. Only the last callback returned is run,
/// and only once the commit is known: never for an attempt that failed or whose outcome remains unknown. The
/// transaction's caller waits for both the observer and the callback, so neither may block.
pub type AuditObserver = dyn Fn(EvaluatedTx<'_, '_>) -> AfterCommit + Send + Sync;

/// A handle on the replicated state. Cheap to clone.
#[derive(Clone)]
pub struct Store {
    backend: Arc<dyn Backend>,
    observer: Option<Arc<AuditObserver>>,
}

impl Store {
    /// Creates a handle for a backend.
    #[must_use]
    pub fn new(backend: Arc<dyn Backend>) -> Self {
        Self { backend, observer: None }
    }

    /// Sets an observer for the audit events committed through this handle and its clones.
    #[must_use]
    pub fn with_observer(self, observer: Option<Arc<AuditObserver>>) -> Self {
        Self { observer, ..self }
    }

    /// Returns the revision up to which this replica has applied the log; `None` if only a view can determine it.
    /// Anything read from a view at or above this revision is what a [`Freshness::Local`] view would show now, as long
    /// as no record has expired.
    #[must_use]
    pub fn applied(&self) -> Option<Revision> {
        self.backend.applied()
    }

    /// Runs a transaction. The closure may run several times and must have no side effects.
    ///
    /// When this returns, a commit is durable on a quorum and applied on this replica. A result without a commit is
    /// linearizable.
    ///
    /// # Errors
    /// [`StoreError::OutcomeUnknown`] when the outcome could not be determined in time. After any other error, nothing
    /// was written.
    pub async fn transact<A: Send>(
        &self,
        cx: &StoreRequest,
        mut f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, AbortError> + Send,
    ) -> Result<StoreResponse<A>, StoreError> {
        let mut result = Err(StoreError::Stopped);
        let mut after_commit = None;
        let mut run = |tx: &mut Tx<'_>| {
            let (value, commits) = match denial_to_result(f(tx))? {
                Ok(TxDecision::Commit(value)) => (Ok(value), true),
                Ok(TxDecision::NoWrite(value)) => (Ok(value), false),
                Err(denied) => (Err(denied), false),
            };
            result = value;
            let evaluated = EvaluatedTx::new(tx);
            let observer = self.observer.as_ref().filter(|_| commits && evaluated.events().next().is_some());
            after_commit = observer.map(|observer| observer(evaluated));
            Ok(if commits { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
        };
        let response = self.backend.transact(cx, &mut run).await?;
        if let Some(after_commit) = after_commit {
            after_commit(response.revision);
        }
        Ok(StoreResponse { value: result?, revision: response.revision, age: response.age })
    }

    /// Reads with the given freshness.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`] when the freshness cannot be achieved in time.
    pub async fn view<A: Send>(
        &self,
        cx: &StoreRequest,
        freshness: Freshness,
        mut f: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<StoreResponse<A>, StoreError> {
        let mut result = Err(StoreError::Stopped);
        let mut run = |view: &View<'_>| {
            result = denial_to_result(f(view))?;
            Ok(())
        };
        let response = self.backend.view(cx, freshness, &mut run).await?;
        Ok(StoreResponse { value: result?, revision: response.revision, age: response.age })
    }
}

/// Turns a denial from a failure into a result, so that it meets the same freshness requirement as any other result.
fn denial_to_result<T>(evaluated: Result<T, AbortError>) -> Result<Result<T, StoreError>, AbortError> {
    match evaluated {
        Ok(value) => Ok(Ok(value)),
        Err(abort) => abort.denial().map(|denial| Err(StoreError::Denied(denial))).ok_or(abort),
    }
}
