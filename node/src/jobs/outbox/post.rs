//! The dispatcher, which holds this process's delivery clients and its attempts in progress.

use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use raft_store_core::Stored;
use tokio::sync::{Notify, Semaphore};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use woad_identity::outbox::{self, MessageKey, Outcome, Queue, Sender};
use woad_outgoing::{MailServer, Outgoing, Purpose};

use super::attempt::Attempt;
use super::lanes::Lanes;
use crate::jobs::Work;
use crate::jobs::fence::Egress;

/// The maximum number of concurrent reads and transactions across all attempts. Hundreds of attempts can start or time
/// out together, and must not fill the store's queue, which sign-ins share.
const STORE_CALLS: usize = 16;

/// Starts and tracks delivery attempts. One instance serves all of a node's terms as leader.
pub struct Post {
    pub(in crate::jobs) egress: Egress,
    /// An ID that differs from those of the node's earlier processes.
    process: u64,
    lanes: Mutex<Lanes>,
    store_calls: Semaphore,
    /// Notified when an attempt finishes.
    ended: Notify,
    attempts: TaskTracker,
    /// Cancelled when no new attempts may start.
    pub(super) stop: CancellationToken,
}

impl Post {
    /// Creates a dispatcher. Without an SMTP server, emails stay queued.
    #[must_use]
    pub fn new(mail: Option<MailServer>, outgoing: Arc<Outgoing>) -> Self {
        let started = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let lanes = Mutex::new(Lanes::new(outgoing.limits(Purpose::Webhooks).connections));
        Self {
            egress: Egress::new(mail, outgoing),
            process: u64::try_from(started.as_nanos()).unwrap_or_default(),
            lanes,
            store_calls: Semaphore::new(STORE_CALLS),
            ended: Notify::new(),
            attempts: TaskTracker::new(),
            stop: CancellationToken::new(),
        }
    }

    pub(super) const fn sender(&self, node: u64) -> Sender {
        Sender { node, process: self.process }
    }

    /// Starts sending a message if a connection to its destination is available. Returns whether it started.
    pub(super) fn begin(self: &Arc<Self>, work: &Work, message: Stored<outbox::Outbox>) -> bool {
        let Ok(queue) = Queue::of(&message.key, &message.row) else { return false };
        if self.stop.is_cancelled() || !self.lanes.lock().enter(&queue, message.row.priority(), &message.key) {
            return false;
        }
        let (post, work, kind) = (Arc::clone(self), work.clone(), queue.kind);
        self.attempts.spawn(async move {
            let outcome = Attempt { post: &post, work: &work, at: &message.key, kind }.run().await;
            work.metrics.outbox.attempt(kind, &outcome);
            let why = if let Outcome::Unreachable(why) = &outcome { Some(why) } else { None };
            let reached = (!matches!(outcome, Outcome::NotTried)).then_some(why.is_none());
            let is_news = post.lanes.lock().leave(&queue, &message.key, reached);
            if let Some(why) = why.filter(|_| is_news) {
                tracing::warn!(
                    kind = kind.name(),
                    host = queue.destination,
                    reason = why,
                    "a message destination is unreachable; its messages stay queued"
                );
            }
            post.ended.notify_one();
        });
        true
    }

    /// Runs a store call within the [`STORE_CALLS`] limit.
    pub(super) async fn throttled<A>(&self, call: impl Future<Output = A>) -> A {
        // The semaphore is never closed.
        let _permit = self.store_calls.acquire().await;
        call.await
    }

    pub(super) fn reached_mail_server(&self, message: &MessageKey) {
        self.lanes.lock().reached_mail_server(message);
    }

    pub(super) fn is_idle(&self) -> bool {
        self.lanes.lock().is_empty()
    }

    /// Waits until an attempt finishes.
    pub(super) async fn changed(&self) {
        self.ended.notified().await;
    }

    /// Stops starting attempts, and waits for those whose message the destination may already have. Attempts that have
    /// not finished by the time limit are abandoned, and later resolved as after a crash.
    pub(in crate::jobs) async fn finish(&self, within: Duration) {
        self.stop.cancel();
        self.attempts.close();
        if timeout(within, self.attempts.wait()).await.is_err() {
            tracing::warn!(attempts = self.attempts.len(), "this node is stopping while messages are still being sent");
        }
    }
}
