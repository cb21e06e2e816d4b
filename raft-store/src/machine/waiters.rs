//! Tracks this node's attempts that are waiting for their outcome.

use std::collections::BTreeMap;

use parking_lot::Mutex;
use raft_store_core::AttemptId;
use raft_store_core::apply::AppliedEntry;
use tokio::sync::oneshot;

/// The waiters that the state machine notifies. The map is ordered, like everything whose order is observable, so that
/// the simulation is deterministic.
#[derive(Default)]
pub(crate) struct OutcomeWaiters(Mutex<BTreeMap<AttemptId, oneshot::Sender<AppliedEntry>>>);

impl OutcomeWaiters {
    /// Registers an attempt before it is first sent.
    pub(crate) fn register(&self, attempt: AttemptId) -> oneshot::Receiver<AppliedEntry> {
        let (sender, receiver) = oneshot::channel();
        self.0.lock().insert(attempt, sender);
        receiver
    }

    /// Removes the waiter of an attempt that is no longer awaited.
    pub(crate) fn unregister(&self, attempt: AttemptId) {
        self.0.lock().remove(&attempt);
    }

    pub(crate) fn notify(&self, applied: AppliedEntry) {
        let sender = self.0.lock().remove(&applied.attempt);
        if let Some(sender) = sender {
            drop(sender.send(applied));
        }
    }

    pub(crate) fn pending(&self) -> Vec<AttemptId> {
        self.0.lock().keys().copied().collect()
    }
}
