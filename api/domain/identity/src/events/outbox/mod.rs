//! The outbox: emails and webhooks awaiting delivery.
//!
//! A message is written in the transaction of the change that causes it ([`put`]), and sent by a job on the leader. It
//! keeps one id across all attempts. Its content is sealed, since emails contain links that are as sensitive as
//! passwords, and is deleted after delivery. Its recipient and outcome are kept for [`KEPT`].
//!
//! Each realm has a [`Queue`] for each destination, with a [budget](Priority::budget) for each [`Priority`].
//!
//! # Delivery after a crash
//!
//! Before anything irrevocable is sent, the message is marked as [under way](State::UnderWay), with the sending node
//! and process. If that process exits before it records the outcome, the message may or may not have been delivered.
//! The [kind](Kind) then decides. A webhook is sent again with the same id, by which its receiver can detect the
//! duplicate. An email is [held](State::InDoubt) until an operator decides. So is every message that was waiting in a
//! backup from which the cluster is restored: it may have been sent since, and a copy made for testing must not send
//! anything.

mod attempt;
mod budget;
mod content;
mod decide;
mod due;
mod list;
mod put;
mod queue;
mod record;
mod shared_limit;

#[cfg(test)]
mod budget_test;
#[cfg(test)]
mod tests;

pub use attempt::{NotDue, Outcome, Sender, claim, end, give_up, resolve};
pub use budget::{
    LimitChange, MAX_WAITING, QueueLimit, QueueLimits, change_limit, has_room_for_email, limit_changes, rejects,
};
pub use content::{Content, Logout, Mail, Webhook};
pub use decide::{DecideError, discard, retry, test};
pub use due::{InOutbox, Turns, count, interrupted, is_mail_stuck, turns};
pub use list::{Shown, find, list, show};
pub use put::{MAX_CONTENT_BYTES, NewMessage, OutboxError, put};
pub use queue::{MessagesByQueue, Queue};
pub use record::{
    Contents, KEPT, Kind, LIFE, Message, MessageByTopic, MessageKey, MessagesByTurn, Outbox, Priority, State,
    UnsettledByState, UnsettledMessages, WaitingMessages,
};
pub use shared_limit::renew_shared_limit;
