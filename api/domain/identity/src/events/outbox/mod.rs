//! The outbox: emails and webhooks awaiting delivery.
//!
//! A message is written in the transaction of the change that causes it ([`enqueue()`]), and sent by a job on the
//! leader. It keeps one ID across all attempts. Its content is sealed, since emails contain links that are as sensitive
//! as passwords, and is deleted after delivery. Its recipient and outcome are kept for [`RETENTION`].
//!
//! Each realm has a [`Queue`] for each destination, with a [budget](Priority::budget) for each [`Priority`].
//!
//! # Delivery after a crash
//!
//! Before anything irrevocable is sent, the message is marked as [in flight](MessageState::InFlight), with the sending
//! node and process. If that process exits before it records the outcome, the message may or may not have been
//! delivered. The [kind](MessageKind) then decides. A webhook is sent again with the same ID, by which its receiver can
//! detect the duplicate. An email is [held](MessageState::InDoubt) until an operator decides. So is every message that
//! was waiting in a backup from which the cluster is restored: it may have been sent since, and a copy made for testing
//! must not send anything.

mod attempt;
mod budget;
mod content;
mod deleted_realms;
mod due;
mod enqueue;
mod list;
mod operator_actions;
mod queue;
mod recent_emails;
mod record;
mod shared_limit;

#[cfg(test)]
mod budget_test;
#[cfg(test)]
mod tests;

pub(crate) use attempt::hold_if_possibly_sent;
pub use attempt::{
    ClaimStatus, DeliveryOutcome, NotDueError, SenderProcess, claim, mark_expired, record_outcome, resolve_interrupted,
};
pub use budget::{
    LimitChange, MAX_QUEUED, QueueLimit, QueueLimits, apply_limit_change, compute_limit_changes, has_room_for_email,
    is_rejecting,
};
pub use content::{EmailContent, LogoutContent, MessageContent, WebhookContent};
pub use deleted_realms::is_realm_deleted;
pub use due::{DueMessages, OutboxCounts, count_by_kind, is_email_stuck, list_due, list_interrupted};
pub use enqueue::{MAX_CONTENT_BYTES, NewMessage, OutboxError, enqueue};
pub use list::{OutboxEntryView, find_key, list, load_entry};
pub use operator_actions::{MessageActionError, discard, enqueue_test_message, retry};
pub use queue::{MessagesByQueue, Queue};
pub use recent_emails::{EmailsByRecipient, RecentEmail, list_recent_emails};
pub use record::{
    MessageByTopic, MessageContents, MessageKey, MessageKind, MessageState, MessagesByDueTime, Outbox, OutboxMessage,
    Priority, RETENTION, RETRY_PERIOD, SettledByState, UnsettledByState, UnsettledMessages, WaitingMessages,
};
pub use shared_limit::renew_shared_limit;
