//! Queues a message in the transaction that causes it.

use raft_store_core::{Read as _, Table as _, Timestamp, Tx, TxDecision};

use super::attempt::finish;
use super::budget::{QueueLimits, rejects};
use super::content::Content;
use super::queue::Queue;
use super::record::{LIFE, Message, MessageByTopic, MessageKey, Outbox, Priority, State};
use crate::domain_error::{Class, Refusal};
use crate::ids::{MessageId, RealmId};
use crate::{Decided, refuse};

/// Maximum size of a message's content. A transaction has room for a few such messages besides the change that causes
/// them.
pub const MAX_CONTENT_BYTES: usize = 64 * 1024;

/// A message to be sent.
#[derive(Clone, Copy, Debug)]
pub struct NewMessage<'a> {
    /// The message's purpose, as a machine-readable word such as `test`. Operators see it, so it must hold no secret.
    pub about: &'a str,
    /// The content to send.
    pub content: &'a Content,
    /// The priority within the queue.
    pub priority: Priority,
    /// If not empty, the message replaces a waiting one with the same realm and topic, as a newer reminder does.
    pub topic: &'a str,
    /// The time from which the message must not be sent, because a link in it has expired; `None` for no limit.
    pub valid_until: Option<Timestamp>,
}

/// An error from queueing a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OutboxError {
    /// The queue has reached the [budget](Priority::budget) for the message's priority.
    #[error("too many messages are waiting to be sent; woadctl mail list shows why")]
    Full,
    /// The content is larger than [`MAX_CONTENT_BYTES`].
    #[error("a message must be at most 64 KiB")]
    TooLarge,
    /// The recipient is not a valid email address.
    #[error("to must be an email address, such as ann@example.org")]
    Address,
    /// The URL is not valid for a webhook.
    #[error("to must be an https URL without a user name or password, such as https://hooks.example.org/woad")]
    Url,
    /// The subject is empty, too long, or not a single line.
    #[error("a subject must be one line of 1 to 200 characters")]
    Subject,
    /// Some nodes may still run a release that cannot send email.
    #[error("emails can be sent once the cluster's upgrade is finalised")]
    NotYet,
}

impl Refusal for OutboxError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Full => (Class::Conflict, "outbox-full"),
            Self::NotYet => (Class::Conflict, "not-yet"),
            Self::TooLarge | Self::Address | Self::Url | Self::Subject => (Class::Invalid, "invalid-message"),
        }
    }
}

/// Queues a message of a realm or, with `None`, of the cluster itself. The leader sends it soon after the commit.
/// `random` goes into its id.
///
/// # Errors
/// Inner: see [`OutboxError`]; nothing is written then.
pub fn put(
    tx: &mut Tx<'_>,
    realm: Option<&RealmId>,
    new: &NewMessage<'_>,
    random: [u8; 10],
) -> Decided<MessageId, OutboxError> {
    let to = match new.content.receiver() {
        Ok(to) => to,
        Err(error) => return refuse(error),
    };
    let now = tx.now();
    let valid_until_ms = new.valid_until.map_or(0, |until| until.0);
    let row = Message {
        kind: new.content.kind().stored().into(),
        state: State::Waiting.stored().into(),
        to,
        about: new.about.to_owned(),
        created_ms: now.0,
        next_ms: now.0,
        ends_ms: end_ms(now, valid_until_ms),
        valid_until_ms,
        since_ms: now.0,
        topic: new.topic.to_owned(),
        priority: if tx.level() < QueueLimits::SINCE { 0 } else { new.priority.stored().into() },
        ..Message::default()
    };
    let at: MessageKey = (realm.map_or_else(String::new, RealmId::to_string), MessageId::at(now, random));
    if rejects(tx, &Queue::of(&at, &row)?, new.priority)? {
        return refuse(OutboxError::Full);
    }
    if !new.topic.is_empty()
        && let Some(older) = tx.find::<MessageByTopic>(&(at.0.clone(), new.topic.to_owned()))?
    {
        finish(tx, older, State::Replaced, None)?;
    }
    new.content.write(tx, &at)?;
    // Cannot fail with `Taken`: the older message with this topic is no longer waiting.
    let _ = tx.put::<Outbox>(at.clone(), row)?;
    Ok(TxDecision::Commit(Ok(at.1)))
}

/// Returns the delivery deadline for a message that is queued now.
pub(super) fn end_ms(now: Timestamp, valid_until_ms: u64) -> u64 {
    let life = now.plus_ms(u64::try_from(LIFE.as_millis()).unwrap_or(u64::MAX)).0;
    if valid_until_ms == 0 { life } else { life.min(valid_until_ms) }
}
