//! Delivers the messages in the outbox.
//!
//! The leader selects the messages that are due and starts delivery attempts. An attempt continues even if the node
//! loses leadership, because transactions decide both whether a message may be sent and what its outcome is.

mod deliver;
mod dispatcher;
mod lanes;
mod metrics;
mod pool;
mod rotation;
mod send_logout;

use std::time::{Duration, Instant};

use raft_store_core::{Freshness, StoreError};
use tokio::time::timeout;
use woad_identity::events::outbox::{self, DueMessages, LimitChange, MessageKey, MessageKind, Priority};

use super::store_errors::is_store_failure;
use super::{Job, JobContext};
use rotation::QueueRotation;

pub use dispatcher::MessageDispatcher;
pub use lanes::{MAX_CONCURRENT_EMAILS, MAX_SMTP_CONNECTIONS, WEBHOOKS_PER_QUEUE};
pub use metrics::OutboxMetrics;

/// The interval between counts of queued messages.
const COUNT_INTERVAL: Duration = Duration::from_secs(5);

/// The job that starts delivery attempts for outbox messages.
#[derive(Default)]
pub(super) struct OutboxJob {
    last_counted: Option<Instant>,
    last_resolved: Option<Instant>,
    rotation: QueueRotation,
}

impl Job for OutboxJob {
    const NAME: &'static str = "outbox";
    // Short, because a user may be waiting for an email.
    const INTERVAL: Duration = Duration::from_millis(250);

    async fn run_round(&mut self, ctx: &JobContext) {
        loop {
            if self.dispatch_due(ctx).await.is_err() {
                return ctx.record_failure();
            }
            if ctx.is_cancelled() || ctx.dispatcher.is_idle() {
                return;
            }
            // As soon as an attempt finishes, there is room for another.
            let _ = timeout(Self::INTERVAL, ctx.dispatcher.wait_for_attempt()).await;
        }
    }
}

impl OutboxJob {
    async fn dispatch_due(&mut self, ctx: &JobContext) -> Result<(), StoreError> {
        let DueMessages { due, expired, unreadable_realms } = ctx.read(outbox::list_due).await?;
        self.rotation.offer(due, |message| ctx.dispatcher.try_start(ctx, message));
        for key in expired {
            let result = ctx.store().transact(&ctx.request(), |tx| outbox::mark_expired(tx, &key)).await;
            if skip_item_error(ctx, result)?.is_some() {
                ctx.record_success();
            }
        }
        // Rate-limited, because this function runs after every attempt, and finding interrupted attempts reads all that
        // are in progress.
        if self.last_resolved.is_none_or(|last| last.elapsed() >= Self::INTERVAL) {
            self.last_resolved = Some(Instant::now());
            for realm in unreadable_realms {
                tracing::warn!(%realm, "the queued messages of a realm could not be read; will retry");
                ctx.record_failure();
            }
            let sender = ctx.dispatcher.sender(ctx.node);
            let result = ctx.read(|view| outbox::list_interrupted(view, &sender)).await;
            let interrupted = skip_item_error(ctx, result)?.unwrap_or_default();
            resolve_interrupted(ctx, &interrupted).await?;
        }
        if self.last_counted.is_none_or(|counted| counted.elapsed() >= COUNT_INTERVAL) {
            self.last_counted = Some(Instant::now());
            update_counts(ctx).await?;
        }
        Ok(())
    }
}

/// Counts an error that concerns only one message or queue, and returns `None` for it, so that the others continue.
fn skip_item_error<A>(ctx: &JobContext, result: Result<A, StoreError>) -> Result<Option<A>, StoreError> {
    match result {
        Err(error) if !is_store_failure(&error) => {
            ctx.record_failure();
            Ok(None)
        }
        other => other.map(Some),
    }
}

/// Counts the queued messages, for the metrics and for the queue limits.
async fn update_counts(ctx: &JobContext) -> Result<(), StoreError> {
    let request = ctx.request();
    let result = ctx.store().view(&request, Freshness::Local, |view| {
        Ok((outbox::count_by_kind(view)?, outbox::is_email_stuck(view)?, outbox::compute_limit_changes(view)?))
    });
    let (counted, email_stuck, changes) = result.await?.value;
    ctx.metrics.outbox.set_counts(&counted, email_stuck);
    ctx.store().transact(&ctx.request(), |tx| outbox::renew_shared_limit(tx, &counted)).await?;
    for change in changes {
        let result = ctx.store().transact(&ctx.request(), |tx| outbox::apply_limit_change(tx, &change)).await;
        if skip_item_error(ctx, result)?.is_none() {
            continue;
        }
        let LimitChange { queue, rejected_priority: rejects } = change;
        // Reminders reach their budget in normal operation, and logouts have none.
        if let Some(rejects) = rejects.filter(|rejects| queue.kind == MessageKind::Mail && *rejects < Priority::Bulk) {
            tracing::warn!(
                realm = queue.realm,
                priority = rejects.name(),
                "so many emails of this realm are queued that new ones of this priority are rejected; see \
                 woadctl email list"
            );
        }
    }
    Ok(())
}

/// Resolves messages whose sending process exited without recording an outcome.
async fn resolve_interrupted(ctx: &JobContext, interrupted: &[MessageKey]) -> Result<(), StoreError> {
    let sender = ctx.dispatcher.sender(ctx.node);
    for key in interrupted {
        let result = ctx.store().transact(&ctx.request(), |tx| outbox::resolve_interrupted(tx, key, &sender)).await;
        if skip_item_error(ctx, result)?.is_some() {
            ctx.record_success();
        }
    }
    if !interrupted.is_empty() {
        tracing::warn!(
            attempts = interrupted.len(),
            "messages were being sent when their node exited; webhooks are sent again, and emails are in \
             doubt: woadctl email list"
        );
    }
    Ok(())
}

/// Resolves the messages that this node's previous process was sending when it exited, whether or not this node is the
/// leader. Other nodes would have to wait until that process cannot possibly be sending any more.
pub(super) async fn resolve_own_interrupted(ctx: JobContext) {
    const PAUSE: Duration = Duration::from_millis(200);
    let sender = ctx.dispatcher.sender(ctx.node);
    let request = ctx.request();
    while !ctx.is_cancelled() {
        let result =
            ctx.store().view(&request, Freshness::Linearizable, |view| outbox::list_interrupted(view, &sender));
        if let Ok(result) = result.await
            && resolve_interrupted(&ctx, &result.value).await.is_ok()
        {
            return;
        }
        drop(timeout(PAUSE, ctx.stop.cancelled()).await);
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Table, Timestamp, TxDecision};
    use woad_identity::events::outbox::{
        ClaimStatus, DeliveryOutcome, EmailContent, MessageContent, MessageContents, MessageState,
    };

    use super::*;
    use crate::leadership::Leadership;

    /// Creates a store with one queued email.
    fn store_with_email() -> (Arc<MemoryStore>, JobContext, MessageKey) {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let ctx = JobContext::for_test(&memory, OutboxJob::NAME);
        let to = "ann@example.org".into();
        let subject = "Hello".into();
        let text = "Hello".into();
        let email = MessageContent::Email(EmailContent { to, subject, text, html: String::new() });
        let id = memory.run(|tx| outbox::enqueue_test_message(tx, &email, [1; 10], &ctx.caller())).unwrap().unwrap();
        (memory, ctx, (String::new(), id))
    }

    /// This happens on a node that is the leader although it lacks the cluster key.
    #[tokio::test(start_paused = true)]
    async fn unreadable_message_does_not_cause_a_busy_loop() {
        let (memory, ctx, key) = store_with_email();
        let corrupt = memory.run(|tx| {
            let _ = tx.put::<MessageContents>(key.clone(), <MessageContents as Table>::Row::default())?;
            Ok(TxDecision::Commit(()))
        });
        corrupt.unwrap();
        let _ = timeout(Duration::from_secs(10), OutboxJob::default().run_round(&ctx)).await;
        let failed = ctx.metrics.steps(OutboxJob::NAME, "failed");
        assert!((9..=11).contains(&failed), "{failed} attempts in ten seconds");
    }

    #[tokio::test(start_paused = true)]
    async fn deposed_leader_starts_no_attempt() {
        let (memory, ctx, key) = store_with_email();
        let ctx = JobContext { leadership: Leadership::new(ctx.store().clone(), || false), ..ctx };
        let _ = timeout(Duration::from_secs(3), OutboxJob::default().run_round(&ctx)).await;
        let entry_view = memory.with_view(|view| outbox::load_entry(view, &key, &ctx.caller())).unwrap().unwrap();
        assert_eq!(entry_view.message.row.attempts, 0);
    }

    #[tokio::test]
    async fn email_deferred_after_its_selection_is_not_attempted_early() {
        let (memory, ctx, key) = store_with_email();
        let selected = memory.with_view(outbox::list_due).unwrap().due.pop().unwrap();
        let sender = ctx.dispatcher.sender(ctx.node);
        let deferral = DeliveryOutcome::Deferred("421 Too many messages".to_owned());
        memory.run(|tx| outbox::record_outcome(tx, &key, &sender, ClaimStatus::Unclaimed, &deferral)).unwrap();
        assert!(ctx.dispatcher.try_start(&ctx, selected));
        ctx.dispatcher.wait_for_attempt().await;
        let row = memory.with_view(|view| outbox::load_entry(view, &key, &ctx.caller())).unwrap().unwrap().message.row;
        assert_eq!((row.attempts, row.last_response.as_str()), (1, "421 Too many messages"));
    }

    #[tokio::test]
    async fn email_waits_with_a_reason_when_no_smtp_server_is_configured() {
        let (memory, ctx, _) = store_with_email();
        OutboxJob::default().run_round(&ctx).await;
        let waiting = memory
            .with_view(|view| outbox::list(view, MessageKind::Mail, &[MessageState::Waiting], 9, &ctx.caller()))
            .unwrap();
        assert_eq!(waiting[0].row.last_response, "node 1 has no mail server: set mail.host on every node");
    }
}
