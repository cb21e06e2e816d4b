//! Queues a message in the transaction that causes it.

use raft_store_core::{Read as _, Table as _, Timestamp, Tx, TxDecision};

use super::attempt::finish;
use super::budget::{QueueLimits, is_rejecting};
use super::content::MessageContent;
use super::queue::Queue;
use super::record::{MessageByTopic, MessageKey, MessageState, Outbox, OutboxMessage, Priority, RETRY_PERIOD};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{MessageId, RealmId};
use crate::{TxResult, fail};

/// Maximum size of a message's content. A transaction has room for a few such messages besides the change that causes
/// them.
pub const MAX_CONTENT_BYTES: usize = 64 * 1024;

/// A message to be sent.
#[derive(Clone, Copy, Debug)]
pub struct NewMessage<'a> {
    /// The message's purpose, as a machine-readable word such as `test`. Operators see it, so it must hold no secret.
    pub purpose: &'a str,
    /// The content to send.
    pub content: &'a MessageContent,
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
    #[error("too many messages are waiting to be sent; woadctl email list shows why")]
    Full,
    /// The content is larger than [`MAX_CONTENT_BYTES`].
    #[error("a message must be at most 64 KiB")]
    TooLarge,
    /// The recipient is not a valid email address.
    #[error("the recipient must be an email address, such as ann@example.org")]
    InvalidEmailAddress,
    /// The URL is not valid for a webhook.
    #[error("the webhook URL must use https and have no user name or password, such as https://hooks.example.org/woad")]
    InvalidUrl,
    /// The subject is empty, too long, or not a single line.
    #[error("a subject must be one line of 1 to 200 characters")]
    InvalidSubject,
    /// Some nodes may still run a release that cannot send email.
    #[error("emails can be sent once the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
}

impl ClassifiedError for OutboxError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Full => (ErrorClass::Conflict, "outbox-full"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "not-yet"),
            Self::TooLarge | Self::InvalidEmailAddress | Self::InvalidUrl | Self::InvalidSubject => {
                (ErrorClass::Invalid, "invalid-message")
            }
        }
    }
}

/// Queues a message of a realm or, with `None`, of the cluster itself. The leader sends it soon after the commit.
/// `random` goes into its ID.
///
/// # Errors
/// Inner error: see [`OutboxError`]; nothing is written then.
pub fn enqueue(
    tx: &mut Tx<'_>,
    realm: Option<&RealmId>,
    new: &NewMessage<'_>,
    random: [u8; 10],
) -> TxResult<MessageId, OutboxError> {
    let to = match new.content.validated_recipient() {
        Ok(to) => to,
        Err(error) => return fail(error),
    };
    let now = tx.now();
    let valid_until_ms = new.valid_until.map_or(0, |until| until.0);
    let row = OutboxMessage {
        kind: new.content.kind().stored().into(),
        state: MessageState::Waiting.stored().into(),
        to,
        purpose: new.purpose.to_owned(),
        created_ms: now.0,
        next_ms: now.0,
        deadline_ms: deadline_ms(now, valid_until_ms),
        valid_until_ms,
        since_ms: now.0,
        topic: new.topic.to_owned(),
        priority: if tx.level() < QueueLimits::SINCE { 0 } else { new.priority.stored().into() },
        ..OutboxMessage::default()
    };
    let key: MessageKey = (realm.map_or_else(String::new, RealmId::to_string), MessageId::from_timestamp(now, random));
    if is_rejecting(tx, &Queue::from_message(&key, &row)?, new.priority)? {
        return fail(OutboxError::Full);
    }
    if !new.topic.is_empty()
        && let Some(older) = tx.find::<MessageByTopic>(&(key.0.clone(), new.topic.to_owned()))?
    {
        finish(tx, older, MessageState::Replaced, None)?;
    }
    new.content.write(tx, &key)?;
    // Cannot fail with `DuplicateKeyError`: the older message with this topic is no longer waiting.
    let _ = tx.put::<Outbox>(key.clone(), row)?;
    Ok(TxDecision::Commit(Ok(key.1)))
}

/// Returns the delivery deadline for a message that is queued now.
pub(super) fn deadline_ms(now: Timestamp, valid_until_ms: u64) -> u64 {
    let latest = now.plus_ms(u64::try_from(RETRY_PERIOD.as_millis()).unwrap_or(u64::MAX)).0;
    if valid_until_ms == 0 { latest } else { latest.min(valid_until_ms) }
}
