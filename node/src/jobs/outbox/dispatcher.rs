//! The dispatcher, which holds this process's delivery clients and its attempts in progress.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use raft_store_core::StoredRecord;
use tokio::sync::{Notify, Semaphore};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use woad_identity::events::outbox::{self, DeliveryOutcome, MessageKey, Queue, SenderProcess};
use woad_outgoing::{OutgoingClient, RequestPurpose, SmtpClient};

use super::deliver::DeliveryAttempt;
use super::lanes::{ConnectionOutcome, DeliveryLanes};
use crate::jobs::JobContext;
use crate::jobs::fence::Egress;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::outbox::post";

/// The maximum number of concurrent reads and transactions across all attempts. Hundreds of attempts can start or time
/// out together, and must not fill the store's queue, which sign-ins share.
const MAX_STORE_CALLS: usize = 16;

/// Starts and tracks delivery attempts. One instance serves all of a node's terms as leader.
pub struct MessageDispatcher {
    pub(in crate::jobs) egress: Egress,
    /// An ID that differs from those of the node's earlier processes.
    process_id: u64,
    lanes: Mutex<DeliveryLanes>,
    store_calls: Semaphore,
    /// Notified when an attempt finishes.
    attempt_finished: Notify,
    attempts: TaskTracker,
    /// Cancelled when no new attempts may start.
    pub(super) stop: CancellationToken,
}

impl MessageDispatcher {
    /// Creates a dispatcher. Without an SMTP server, emails stay queued.
    #[must_use]
    pub fn new(smtp: Option<SmtpClient>, outgoing: Arc<OutgoingClient>) -> Self {
        let started = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let lanes = Mutex::new(DeliveryLanes::new(outgoing.limits(RequestPurpose::Webhooks).connections));
        Self {
            egress: Egress::new(smtp, outgoing),
            process_id: u64::try_from(started.as_nanos()).unwrap_or_default(),
            lanes,
            store_calls: Semaphore::new(MAX_STORE_CALLS),
            attempt_finished: Notify::new(),
            attempts: TaskTracker::new(),
            stop: CancellationToken::new(),
        }
    }

    pub(super) const fn sender(&self, node: u64) -> SenderProcess {
        SenderProcess { node, process: self.process_id }
    }

    /// Starts sending a message if a connection to its destination is available. Returns whether it started.
    pub(super) fn try_start(self: &Arc<Self>, ctx: &JobContext, message: StoredRecord<outbox::Outbox>) -> bool {
        let Ok(queue) = Queue::from_message(&message.key, &message.row) else { return false };
        if self.stop.is_cancelled() || !self.lanes.lock().try_acquire(&queue, message.row.priority(), &message.key) {
            return false;
        }
        let dispatcher = Arc::clone(self);
        let ctx = ctx.clone();
        let kind = queue.kind;
        self.attempts.spawn(async move {
            let outcome = DeliveryAttempt { dispatcher: &dispatcher, ctx: &ctx, key: &message.key, kind }.run().await;
            ctx.metrics.outbox.record_attempt(kind, &outcome);
            let (connection, failure) = match &outcome {
                DeliveryOutcome::NotAttempted => (ConnectionOutcome::NotAttempted, None),
                DeliveryOutcome::Unreachable(reason) => (ConnectionOutcome::Unreachable, Some(reason)),
                _ => (ConnectionOutcome::Reached, None),
            };
            let is_first_failure = dispatcher.lanes.lock().release(&queue, &message.key, connection);
            if let Some(failure) = failure.filter(|_| is_first_failure) {
                tracing::warn!(
                    target: LOG_TARGET, kind = kind.name(),
                    host = queue.destination,
                    reason = failure,
                    "a message destination is unreachable; its messages stay queued"
                );
            }
            dispatcher.attempt_finished.notify_one();
        });
        true
    }

    /// Runs a store call within the [`MAX_STORE_CALLS`] limit.
    pub(super) async fn throttled<A>(&self, call: impl Future<Output = A>) -> A {
        // The semaphore is never closed.
        let _permit = self.store_calls.acquire().await;
        call.await
    }

    pub(super) fn record_smtp_reached(&self, message: &MessageKey) {
        self.lanes.lock().record_smtp_reached(message);
    }

    pub(super) fn is_idle(&self) -> bool {
        self.lanes.lock().is_empty()
    }

    /// Waits until an attempt finishes.
    pub(super) async fn wait_for_attempt(&self) {
        self.attempt_finished.notified().await;
    }

    /// Stops starting attempts, and waits for those whose message the destination may already have. Attempts that have
    /// not finished by the time limit are abandoned, and later resolved as after a crash.
    pub(in crate::jobs) async fn drain(&self, limit: Duration) {
        self.stop.cancel();
        self.attempts.close();
        if timeout(limit, self.attempts.wait()).await.is_err() {
            tracing::warn!(target: LOG_TARGET, attempts = self.attempts.len(), "this node is stopping while messages are still being sent");
        }
    }
}
