//! What this process sends messages with, and what it is sending.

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

/// Reads and transactions that all attempts make at once. Hundreds of attempts can begin or time out together, and must not fill the
/// store's queue, which sign-ins share.
const STORE_CALLS: usize = 16;

/// See the module. There is one for all the times that a node leads.
pub struct Post {
    pub(in crate::jobs) egress: Egress,
    /// Differs from that of the node's earlier processes.
    process: u64,
    lanes: Mutex<Lanes>,
    store_calls: Semaphore,
    /// An attempt has ended.
    ended: Notify,
    attempts: TaskTracker,
    /// Nothing is begun any more.
    pub(super) stop: CancellationToken,
}

impl Post {
    /// Without a mail server, mails wait.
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

    /// Begins to send a message, if there is a place on the way to its receiver. Returns whether it has begun.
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
                    "a receiver of messages can't be reached; they wait"
                );
            }
            post.ended.notify_one();
        });
        true
    }

    /// Makes one of the [`STORE_CALLS`].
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

    /// Waits until an attempt has ended.
    pub(super) async fn changed(&self) {
        self.ended.notified().await;
    }

    /// Begins nothing more, and lets those finish that the receiver may already have. Who has not answered by then is waited
    /// for no longer: what became of it is settled as after a crash.
    pub(in crate::jobs) async fn finish(&self, within: Duration) {
        self.stop.cancel();
        self.attempts.close();
        if timeout(within, self.attempts.wait()).await.is_err() {
            tracing::warn!(attempts = self.attempts.len(), "messages are being sent while this node stops");
        }
    }
}
