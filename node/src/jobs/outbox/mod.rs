//! Delivers the messages in the outbox.
//!
//! The leader selects the messages that are due and starts delivery attempts. An attempt continues even if the node
//! loses leadership, because transactions decide both whether a message may be sent and what its outcome is.

mod attempt;
mod lanes;
mod metrics;
mod pool;
mod post;
mod rotation;

use std::time::{Duration, Instant};

use raft_store_core::{Freshness, StoreError};
use tokio::time::timeout;
use woad_identity::outbox::{self, Kind, LimitChange, MessageKey, Priority, Turns};

use super::{Job, Work};
use rotation::QueueRotation;

pub use lanes::{MAIL_CONNECTIONS, MAILS_AT_ONCE, WEBHOOKS_PER_QUEUE};
pub use metrics::OutboxMetrics;
pub use post::Post;

/// The interval between counts of queued messages.
const COUNT: Duration = Duration::from_secs(5);

/// The job that starts delivery attempts for outbox messages.
#[derive(Default)]
pub(super) struct Outbox {
    counted: Option<Instant>,
    settled: Option<Instant>,
    rotation: QueueRotation,
}

impl Job for Outbox {
    const NAME: &'static str = "outbox";
    // Short, because a user may be waiting for an email.
    const EVERY: Duration = Duration::from_millis(250);

    async fn round(&mut self, work: &Work) {
        loop {
            if self.look(work).await.is_err() {
                return work.failed();
            }
            if work.is_over() || work.post.is_idle() {
                return;
            }
            // As soon as an attempt finishes, there is room for another.
            let _ = timeout(Self::EVERY, work.post.changed()).await;
        }
    }
}

impl Outbox {
    async fn look(&mut self, work: &Work) -> Result<(), StoreError> {
        let (own, request) = (work.post.sender(work.node), work.request());
        // Rate-limited, because this function runs after every attempt, and finding interrupted attempts reads all that
        // are in progress.
        let settles = self.settled.is_none_or(|settled| settled.elapsed() >= Self::EVERY);
        if settles {
            self.settled = Some(Instant::now());
        }
        let found = work.store().view(&request, Freshness::Local, |view| {
            Ok((outbox::turns(view)?, if settles { outbox::interrupted(view, &own)? } else { Vec::new() }))
        });
        let (Turns { due, over }, interrupted) = found.await?.answer;
        settle(work, &interrupted).await?;
        for at in over {
            work.store().transact(&work.request(), |tx| outbox::give_up(tx, &at)).await?;
            work.done();
        }
        self.rotation.offer(due, |message| work.post.begin(work, message));
        if self.counted.is_none_or(|counted| counted.elapsed() >= COUNT) {
            self.counted = Some(Instant::now());
            count(work).await?;
        }
        Ok(())
    }
}

/// Counts the queued messages, for the metrics and for the queue limits.
async fn count(work: &Work) -> Result<(), StoreError> {
    let request = work.request();
    let found = work.store().view(&request, Freshness::Local, |view| {
        Ok((outbox::count(view)?, outbox::is_mail_stuck(view)?, outbox::limit_changes(view)?))
    });
    let (counted, mail_stuck, changes) = found.await?.answer;
    work.metrics.outbox.count(&counted, mail_stuck);
    work.store().transact(&work.request(), |tx| outbox::renew_shared_limit(tx, &counted)).await?;
    for change in changes {
        work.store().transact(&work.request(), |tx| outbox::change_limit(tx, &change)).await?;
        let LimitChange { queue, rejects } = change;
        // Reminders reach their budget in normal operation, and logouts have none.
        if let Some(rejects) = rejects.filter(|rejects| queue.kind == Kind::Mail && *rejects < Priority::Bulk) {
            tracing::warn!(
                realm = queue.realm,
                priority = rejects.name(),
                "so many emails of this realm are queued that new ones of this priority are rejected; see \
                 woadctl mail list"
            );
        }
    }
    Ok(())
}

/// Resolves messages whose sending process exited without recording an outcome.
async fn settle(work: &Work, interrupted: &[MessageKey]) -> Result<(), StoreError> {
    let own = work.post.sender(work.node);
    for at in interrupted {
        work.store().transact(&work.request(), |tx| outbox::resolve(tx, at, &own)).await?;
        work.done();
    }
    if !interrupted.is_empty() {
        tracing::warn!(
            attempts = interrupted.len(),
            "messages were being sent when their node exited; webhooks are sent again, and emails are in \
             doubt: woadctl mail list"
        );
    }
    Ok(())
}

/// Resolves the messages that this node's previous process was sending when it exited, whether or not this node is the
/// leader. Other nodes would have to wait until that process cannot possibly be sending any more.
pub(super) async fn settle_own(work: Work) {
    const PAUSE: Duration = Duration::from_millis(200);
    let (own, request) = (work.post.sender(work.node), work.request());
    while !work.is_over() {
        let found = work.store().view(&request, Freshness::Linearizable, |view| outbox::interrupted(view, &own));
        if let Ok(found) = found.await
            && settle(&work, &found.answer).await.is_ok()
        {
            return;
        }
        drop(timeout(PAUSE, work.stop.cancelled()).await);
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Table, Timestamp, TxDecision};
    use woad_identity::outbox::{Content, Contents, Mail, State};

    use super::*;
    use crate::leadership::Leadership;

    /// Creates a store with one queued email.
    fn world() -> (Arc<MemoryStore>, Work, MessageKey) {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let work = Work::on(&memory, Outbox::NAME);
        let (to, subject, text) = ("ann@example.org".into(), "Hello".into(), "Hello".into());
        let mail = Content::Mail(Mail { to, subject, text, html: String::new() });
        let id = memory.run(|tx| outbox::test(tx, &mail, [1; 10], &work.caller())).unwrap().unwrap();
        (memory, work, (String::new(), id))
    }

    /// This happens on a node that is the leader although it lacks the cluster key.
    #[tokio::test(start_paused = true)]
    async fn a_message_that_cannot_be_read_keeps_no_processor_busy() {
        let (memory, work, at) = world();
        let spoil = memory.run(|tx| {
            let _ = tx.put::<Contents>(at.clone(), <Contents as Table>::Row::default())?;
            Ok(TxDecision::Commit(()))
        });
        spoil.unwrap();
        let _ = timeout(Duration::from_secs(10), Outbox::default().round(&work)).await;
        let failed = work.metrics.steps(Outbox::NAME, "failed");
        assert!((9..=11).contains(&failed), "{failed} attempts in ten seconds");
    }

    #[tokio::test(start_paused = true)]
    async fn a_deposed_leader_begins_no_attempt() {
        let (memory, work, at) = world();
        let work = Work { leadership: Leadership::new(work.store().clone(), || false), ..work };
        let _ = timeout(Duration::from_secs(3), Outbox::default().round(&work)).await;
        let shown = memory.look(|view| outbox::show(view, &at, &work.caller())).unwrap().unwrap();
        assert_eq!(shown.message.row.attempts, 0);
    }

    #[tokio::test]
    async fn without_a_mail_server_a_mail_waits_and_says_why() {
        let (memory, work, _) = world();
        Outbox::default().round(&work).await;
        let waiting = memory.look(|view| outbox::list(view, Kind::Mail, &[State::Waiting], 9, &work.caller())).unwrap();
        assert_eq!(waiting[0].row.answer, "node 1 has no mail server: set mail.host on every node");
    }
}
