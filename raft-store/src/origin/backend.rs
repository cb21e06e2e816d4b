//! The replicated [`Backend`], which runs transactions and reads on this node.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::apply::ApplyVerdict;
use raft_store_core::limits::{MAX_IN_FLIGHT, MAX_RETRIES, MAX_WAITING_WRITES};
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{
    AbortError, AttemptId, Freshness, Mutant, Revision, StoreError, StoreRequest, StoreResponse, Timestamp, Tx,
    TxDecision, View, layout, wire,
};
use tokio::sync::{OwnedMutexGuard, Semaphore, SemaphorePermit};
use tokio::time::{Instant, timeout_at};

use super::conflict_queues::ConflictQueues;
use super::freshness::FreshnessTracker;
use super::read_index::{ReadIndexClient, ReadIndexError};
use super::submit::{AttemptSubmitter, SubmitOutcome};
use crate::agreement::Quarantine;
use crate::clock::ClockSample;
use crate::env::SharedEnv;
use crate::machine::SharedState;
use crate::metrics::StoreMetrics;
use crate::net::Timeouts;
use crate::proto::RejectionKind;

/// The `Retry-After` value for a request that had no effect.
const RETRY_AFTER: Duration = Duration::from_secs(1);
/// The first backoff after a conflict. It is doubled for each retry, with jitter.
const INITIAL_BACKOFF_MS: u64 = 2;

/// Runs the transactions and reads of the requests that this node receives.
pub(crate) struct ReplicatedBackend {
    pub(super) submitter: AttemptSubmitter,
    pub(super) read_index: ReadIndexClient,
    pub(super) freshness: Arc<FreshnessTracker>,
    pub(super) shared: Arc<SharedState>,
    env: SharedEnv,
    conflict_queues: ConflictQueues,
    in_flight: Semaphore,
    waiting_slots: Semaphore,
    metrics: Arc<StoreMetrics>,
    quarantine: Arc<Quarantine>,
}

const UNAVAILABLE: StoreError = StoreError::Unavailable { retry_after: RETRY_AFTER };

fn abort_to_store_error(abort: &AbortError) -> StoreError {
    if abort.is_too_large() {
        StoreError::TooLarge
    } else if abort.is_sealed() {
        StoreError::Sealed
    } else if let Some(feature) = abort.needs_level() {
        StoreError::LevelTooLow(feature)
    } else if abort.is_backfilling() {
        UNAVAILABLE
    } else {
        tracing::error!(%abort, "a transaction or read was aborted");
        StoreError::Stopped
    }
}

/// The result of running a transaction's closure.
enum Evaluation {
    ReadOnly(Revision, ClockSample),
    Commit(wire::TxEntry, AttemptId),
}

impl ReplicatedBackend {
    #[expect(clippy::too_many_arguments, reason = "called once, where the node is assembled")]
    pub(crate) fn new(
        raft: crate::machine::Raft,
        forwarder: super::ProposalForwarder,
        read_index: ReadIndexClient,
        freshness: Arc<FreshnessTracker>,
        shared: Arc<SharedState>,
        env: SharedEnv,
        metrics: Arc<StoreMetrics>,
        quarantine: Arc<Quarantine>,
    ) -> Self {
        let submitter = AttemptSubmitter { raft, shared: Arc::clone(&shared), forwarder };
        Self {
            submitter,
            read_index,
            freshness,
            shared,
            env,
            conflict_queues: ConflictQueues::default(),
            in_flight: Semaphore::new(MAX_IN_FLIGHT),
            waiting_slots: Semaphore::new(MAX_WAITING_WRITES),
            metrics,
            quarantine,
        }
    }

    /// Runs the closure on a view at or above `min_revision`.
    fn evaluate(
        &self,
        f: &mut TxFn<'_>,
        min_revision: Revision,
        remaining: Duration,
    ) -> Result<Evaluation, StoreError> {
        let kv = self.shared.view().map_err(|_| StoreError::Stopped)?;
        let clock_sample = self.shared.clock.sample();
        let view =
            View::open(&kv, &*self.shared.sealer, clock_sample.time).map_err(|abort| abort_to_store_error(&abort))?;
        let revision = view.position().applied;
        if revision < min_revision {
            return Err(UNAVAILABLE);
        }
        // The view's time is never behind the applied state, whereas a clock that was reset may be.
        let now = raft_store_core::Read::now(&view);
        let mut tx = Tx::new(view);
        match f(&mut tx).map_err(|abort| abort_to_store_error(&abort))? {
            TxDecision::NoWrite(()) => Ok(Evaluation::ReadOnly(revision, clock_sample)),
            TxDecision::Commit(()) => {
                let attempt = AttemptId(self.env.random_id());
                let remaining = u64::try_from(remaining.as_millis()).unwrap_or(u64::MAX);
                let entry = tx.finish(attempt, now.plus_ms(remaining)).map_err(|abort| abort_to_store_error(&abort))?;
                Ok(Evaluation::Commit(entry, attempt))
            }
        }
    }

    /// Waits for a slot among the attempts in flight. Fails immediately if too many requests are already waiting.
    async fn acquire_permit(&self, deadline: Instant) -> Result<SemaphorePermit<'_>, StoreError> {
        if let Ok(permit) = self.in_flight.try_acquire() {
            return Ok(permit);
        }
        let Ok(_waiting) = self.waiting_slots.try_acquire() else {
            self.metrics.record_rejection("writes");
            return Err(UNAVAILABLE);
        };
        let permit = timeout_at(deadline, self.in_flight.acquire()).await;
        permit.map_err(|_| UNAVAILABLE)?.map_err(|_| StoreError::Stopped)
    }

    pub(super) async fn run_transaction(
        &self,
        cx: &StoreRequest,
        f: &mut TxFn<'_>,
    ) -> Result<StoreResponse<()>, StoreError> {
        let deadline = Instant::now() + cx.timeout;
        let _permit = self.acquire_permit(deadline).await?;
        // An index, confirmed by the leader, that covers everything acknowledged before this request arrived.
        let mut confirmed: Option<Revision> = None;
        let mut min_revision = Revision(0);
        let mut conflict_guard: Option<OwnedMutexGuard<()>> = None;
        let mut retries = 0;
        loop {
            let remaining = deadline.saturating_duration_since(Instant::now());
            if remaining.is_zero() {
                return Err(UNAVAILABLE);
            }
            let (entry, attempt) = match self.evaluate(f, min_revision, remaining)? {
                Evaluation::ReadOnly(revision, clock_sample) => match confirmed {
                    _ if Mutant::UnconfirmedAnswer.is_active() => {
                        return Ok(StoreResponse { value: (), revision, age: Duration::ZERO });
                    }
                    Some(index) if revision >= index => {
                        return Ok(StoreResponse { value: (), revision, age: Duration::ZERO });
                    }
                    _ => {
                        let index = self.confirm_linearizable(remaining).await?;
                        // A result also depends on the time: a record has expired only if the leader's clock agrees.
                        if revision >= index && !self.shared.clock.was_corrected_since(clock_sample) {
                            return Ok(StoreResponse { value: (), revision, age: Duration::ZERO });
                        }
                        confirmed = Some(index);
                        min_revision = min_revision.max(index);
                        continue;
                    }
                },
                Evaluation::Commit(entry, attempt) => (entry, attempt),
            };
            self.metrics.record_proposal(entry.guards.len(), entry.mutations.len());
            let started = Instant::now();
            let submit_result = self.submitter.submit(&entry, attempt, deadline).await;
            self.metrics.record_commit_latency(started.elapsed());
            let applied = match submit_result {
                SubmitOutcome::Applied(applied) => applied,
                SubmitOutcome::Rejected(RejectionKind::RefusalLevel, _) => {
                    self.back_off(&mut retries, None, deadline).await?;
                    continue;
                }
                SubmitOutcome::Rejected(RejectionKind::RefusalLate | RejectionKind::RefusalDeadlineTooFar, stamp) => {
                    self.shared.clock.reset(stamp);
                    self.back_off(&mut retries, None, deadline).await?;
                    continue;
                }
                SubmitOutcome::Rejected(RejectionKind::RefusalFull, _) => return Err(StoreError::Full),
                SubmitOutcome::Rejected(kind, _) => {
                    tracing::error!(?kind, "the leader rejected a proposal");
                    return Err(StoreError::Stopped);
                }
                SubmitOutcome::NotSent => return Err(UNAVAILABLE),
                SubmitOutcome::Unknown if Mutant::UnknownReevaluated.is_active() => {
                    self.back_off(&mut retries, None, deadline).await?;
                    continue;
                }
                SubmitOutcome::Unknown => {
                    self.metrics.record_unknown_outcome();
                    return Err(StoreError::OutcomeUnknown { attempt });
                }
            };
            let mut table = None;
            match applied.verdict {
                ApplyVerdict::Committed => {
                    return Ok(StoreResponse { value: (), revision: applied.index, age: Duration::ZERO });
                }
                ApplyVerdict::Conflict(key) => {
                    table = layout::parse_id(&key);
                    self.metrics.record_conflict(table);
                    // A request holds at most one conflict lock, and releases it before it waits for another.
                    drop(conflict_guard.take());
                    let waited = timeout_at(deadline, self.conflict_queues.lock_key(&key)).await;
                    conflict_guard = Some(waited.map_err(|_| StoreError::Contended)?);
                    min_revision = min_revision.max(applied.index);
                }
                ApplyVerdict::LevelChanged => min_revision = min_revision.max(applied.index),
                ApplyVerdict::Late | ApplyVerdict::TimeGuard => {
                    self.shared.clock.reset(applied.timestamp);
                    min_revision = min_revision.max(applied.index);
                }
            }
            self.back_off(&mut retries, table, deadline).await?;
        }
    }

    /// Sleeps for a random backoff before the next attempt. Fails after too many attempts, and counts that in a metric
    /// for the table of the last conflict.
    async fn back_off(&self, retries: &mut u32, table: Option<u16>, deadline: Instant) -> Result<(), StoreError> {
        *retries += 1;
        if *retries > MAX_RETRIES {
            self.metrics.record_retries_exhausted(table);
            return Err(StoreError::Contended);
        }
        let ceiling = INITIAL_BACKOFF_MS << (*retries - 1).min(6);
        let [random, ..] = self.env.random_id();
        let pause = Duration::from_micros(ceiling * 1000 * (u64::from(random) + 1) / 256);
        tokio::time::sleep_until((Instant::now() + pause).min(deadline)).await;
        Ok(())
    }

    fn timeouts(&self) -> Timeouts {
        self.read_index.timeouts.local()
    }

    /// Waits for a quorum as long as a linearizable read does, but no longer than `limit`.
    async fn confirm_linearizable(&self, limit: Duration) -> Result<Revision, StoreError> {
        self.confirm_read_index(self.timeouts().linearizable_read.min(limit)).await
    }

    async fn confirm_read_index(&self, timeout: Duration) -> Result<Revision, StoreError> {
        let started = Instant::now();
        let confirmed = self.read_index.confirm(timeout).await;
        self.metrics.record_read_index(started.elapsed(), confirmed.is_ok());
        confirmed.map_err(|reason| {
            if reason == ReadIndexError::QueueFull {
                self.metrics.record_rejection("reads");
            } else if timeout >= self.timeouts().issuing_read {
                // A short deadline shows nothing about the quorum, so only a full wait marks this replica as cut off.
                self.freshness.record_timeout();
            }
            UNAVAILABLE
        })
    }

    /// Runs the closure once, on a view at or above `min_revision`.
    fn read_local(&self, f: &mut ViewFn<'_>, min_revision: Revision) -> Result<Revision, StoreError> {
        let kv = self.shared.view().map_err(|_| StoreError::Stopped)?;
        let now: Timestamp = self.shared.clock.now();
        let view = View::open(&kv, &*self.shared.sealer, now).map_err(|abort| abort_to_store_error(&abort))?;
        let revision = view.position().applied;
        if revision < min_revision {
            return Err(UNAVAILABLE);
        }
        f(&view).map_err(|abort| abort_to_store_error(&abort))?;
        Ok(revision)
    }

    pub(super) async fn read(
        &self,
        cx: &StoreRequest,
        freshness: Freshness,
        f: &mut ViewFn<'_>,
    ) -> Result<StoreResponse<()>, StoreError> {
        match freshness {
            Freshness::Local => {
                let age = self.freshness.age().unwrap_or(Duration::MAX);
                let revision = self.read_local(f, Revision(0))?;
                Ok(StoreResponse { value: (), revision, age })
            }
            Freshness::AtLeast(min_revision) => {
                // A view shows a batch shortly before its index is published as applied, and the minimum revision may
                // come from such a view.
                if self.shared.applied_index() < min_revision && self.read_local(&mut |_| Ok(()), min_revision).is_err()
                {
                    let index = self.confirm_linearizable(cx.timeout).await?;
                    if index < min_revision {
                        // The revision is in the future, and the read must not wait until something is written.
                        return Err(UNAVAILABLE);
                    }
                }
                let revision = self.read_local(f, min_revision)?;
                Ok(StoreResponse { value: (), revision, age: self.freshness.age().unwrap_or(Duration::MAX) })
            }
            Freshness::Linearizable if Mutant::StaleIntrospection.is_active() => {
                let revision = self.read_local(f, Revision(0))?;
                Ok(StoreResponse { value: (), revision, age: Duration::ZERO })
            }
            Freshness::Linearizable if Mutant::ViewBeforeWait.is_active() => {
                let revision = self.read_local(f, Revision(0))?;
                self.confirm_linearizable(cx.timeout).await?;
                Ok(StoreResponse { value: (), revision, age: Duration::ZERO })
            }
            Freshness::Linearizable => {
                let index = self.confirm_linearizable(cx.timeout).await?;
                let revision = self.read_local(f, index)?;
                Ok(StoreResponse { value: (), revision, age: Duration::ZERO })
            }
            Freshness::Issuing { grace } => self.read_issuing(cx, grace, f).await,
            Freshness::Bounded { max_age } => self.read_bounded(cx, max_age, f).await,
        }
    }

    /// Reads with bounded staleness (docs/internals/store.md, rule 26).
    async fn read_bounded(
        &self,
        cx: &StoreRequest,
        max_age: Duration,
        f: &mut ViewFn<'_>,
    ) -> Result<StoreResponse<()>, StoreError> {
        if let Some(confirmed) = self.freshness.confirmed_within(max_age) {
            let revision = self.read_local(f, Revision(0))?;
            // The evaluation may have been paused, and the view does not include what was confirmed in the meantime.
            if let Some(age) = self.freshness.age_within(confirmed, max_age) {
                // An age of zero would mean that the read was linearizable.
                return Ok(StoreResponse { value: (), revision, age: age.max(Duration::from_nanos(1)) });
            }
        }
        let index = self.confirm_linearizable(cx.timeout).await?;
        let revision = self.read_local(f, index)?;
        Ok(StoreResponse { value: (), revision, age: Duration::ZERO })
    }

    async fn read_issuing(
        &self,
        cx: &StoreRequest,
        grace: Duration,
        f: &mut ViewFn<'_>,
    ) -> Result<StoreResponse<()>, StoreError> {
        let Timeouts { issuing_read, linearizable_read, .. } = self.timeouts();
        let skip_confirmation = self.freshness.is_cut_off() && self.freshness.confirmed_within(grace).is_some();
        if !skip_confirmation && let Ok(index) = self.confirm_read_index(issuing_read.min(cx.timeout)).await {
            let revision = self.read_local(f, index)?;
            return Ok(StoreResponse { value: (), revision, age: Duration::ZERO });
        }
        let Some(confirmed) = self.freshness.confirmed_within(grace) else {
            let index = self.confirm_read_index(linearizable_read.saturating_sub(issuing_read).min(cx.timeout)).await?;
            let revision = self.read_local(f, index)?;
            return Ok(StoreResponse { value: (), revision, age: Duration::ZERO });
        };
        let revision = self.read_local(f, Revision(0))?;
        // A pause during the evaluation may have used up the grace period.
        let age = self.freshness.age_within(confirmed, grace).ok_or(UNAVAILABLE)?;
        self.metrics.record_grace_read();
        Ok(StoreResponse { value: (), revision, age })
    }
}

impl Backend for ReplicatedBackend {
    fn transact<'a>(
        &'a self,
        cx: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        if self.quarantine.is_active() {
            return Box::pin(std::future::ready(Err(UNAVAILABLE)));
        }
        Box::pin(self.run_transaction(cx, f))
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        freshness: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        if self.quarantine.is_active() {
            return Box::pin(std::future::ready(Err(UNAVAILABLE)));
        }
        Box::pin(self.read(cx, freshness, f))
    }

    fn applied(&self) -> Option<Revision> {
        (!self.quarantine.is_active()).then(|| self.shared.applied_index())
    }
}

impl ReplicatedBackend {
    /// Sends a `ReadIndex` to update this replica's freshness. A rejection because too many reads are waiting does not
    /// indicate a lost quorum.
    pub(crate) async fn probe(&self) -> Result<(), ReadIndexError> {
        match self.read_index.confirm(self.timeouts().probe).await {
            Err(ReadIndexError::QueueFull) | Ok(_) => Ok(()),
            failed => failed.map(drop),
        }
    }

    /// Submits one step of the expiry sweep, and returns whether it was committed.
    pub(crate) async fn sweep(&self, entry: &wire::TxEntry, attempt: AttemptId) -> bool {
        let deadline = Instant::now() + raft_store_core::limits::DEFAULT_DEADLINE;
        let submit_result = self.submitter.submit(entry, attempt, deadline).await;
        matches!(submit_result, SubmitOutcome::Applied(applied) if applied.verdict == ApplyVerdict::Committed)
    }
}
