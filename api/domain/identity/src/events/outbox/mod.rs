//! The outbox: emails and webhooks awaiting delivery.
//!
//! A message is written in the transaction of the change that causes it ([`enqueue`]), and sent by a job on the leader. It
//! keeps one id across all attempts. Its content is sealed, since emails contain links that are as sensitive as
//! passwords, and is deleted after delivery. Its recipient and outcome are kept for [`RETENTION`].
//!
//! Each realm has a [`Queue`] for each destination, with a [budget](Priority::budget) for each [`Priority`].
//!
//! # Delivery after a crash
//!
//! Before anything irrevocable is sent, the message is marked as [under way](MessageState::UnderWay), with the sending node
//! and process. If that process exits before it records the outcome, the message may or may not have been delivered.
//! The [kind](MessageKind) then decides. A webhook is sent again with the same id, by which its receiver can detect the
//! duplicate. An email is [held](MessageState::InDoubt) until an operator decides. So is every message that was waiting in a
//! backup from which the cluster is restored: it may have been sent since, and a copy made for testing must not send
//! anything.

mod attempt;
mod budget;
mod content;
mod operator_actions;
mod due;
mod list;
mod enqueue;
mod queue;
mod record;
mod shared_limit;

#[cfg(test)]
mod budget_test;
#[cfg(test)]
mod tests;

pub use attempt::{NotDueError, DeliveryOutcome, SenderProcess, claim, record_outcome, give_up, resolve_interrupted};
pub use budget::{
    LimitChange, MAX_WAITING, QueueLimit, QueueLimits, apply_limit_change, has_room_for_email, compute_limit_changes, is_rejecting,
};
pub use content::{MessageContent, LogoutContent, EmailContent, WebhookContent};
pub use operator_actions::{MessageActionError, discard, retry, enqueue_test_message};
pub use due::{OutboxCounts, DueMessages, count_by_kind, list_interrupted, is_email_stuck, list_due};
pub use list::{OutboxEntryView, find_key, list, load_entry};
pub use enqueue::{MAX_CONTENT_BYTES, NewMessage, OutboxError, enqueue};
pub use queue::{MessagesByQueue, Queue};
pub use record::{
    MessageContents, RETENTION, MessageKind, RETRY_PERIOD, OutboxMessage, MessageByTopic, MessageKey, MessagesByDueTime, Outbox, Priority, MessageState,
    UnsettledByState, UnsettledMessages, WaitingMessages,
};
pub use shared_limit::renew_shared_limit;
