//! Messages to people and other servers, until they are delivered: mails and webhooks.
//!
//! A message is written by the transaction of the change that causes it ([`put`]), and sent by a job of the node that
//! leads. It has one id for all attempts. What it says is sealed, since mails have links that are as good as passwords,
//! and is deleted once it is delivered; for whom it was and what became of it stays for [`KEPT`].
//!
//! Each realm has a [`Queue`] for each destination, with a [budget](Priority::budget) for each [`Priority`].
//!
//! # What a crash leaves unknown
//!
//! Before anything is sent that can't be taken back, the message is marked as [under way](State::UnderWay), by which process
//! of which node. If that process ends before it says what became of it, the message may have been delivered or not. The
//! [kind](Kind) then decides: a webhook is sent again, with the same id, by which its receiver can tell that it knows it. A mail
//! [waits](State::InDoubt) until somebody decides. So does every message that waits in a backup from which the cluster is
//! restored: it may have been sent since, and a copy that is made for a trial must send nothing to anybody.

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
